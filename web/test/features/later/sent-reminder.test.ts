// Which messages are reminders that can be set again.

import assert from "node:assert/strict";
import test from "node:test";

import { sentReminder } from "../../../src/features/later/sent-reminder.ts";

const PEOPLE = [
  { id: 2, name: "Reminders", role: "member" },
  { id: 3, name: "Alarms", role: "bot" },
  { id: 4, name: "Reminders 2", role: "bot" },
  { id: 5, name: "Reminders 3", role: "bot" },
] as const;

const from = (id: number, body = "⏰ tea") => ({ author: { id }, body });

test("finds the text of a reminder, also if a user had the bot's name first", () => {
  assert.equal(sentReminder(from(4), 4, PEOPLE), "tea");
});

test("ignores users and other bots that look like the bot, other rooms and other texts", () => {
  for (const id of [2, 3, 5]) assert.equal(sentReminder(from(id), id, PEOPLE), undefined);
  assert.equal(sentReminder(from(4), undefined, PEOPLE), undefined);
  assert.equal(sentReminder(from(4, "tea"), 4, PEOPLE), undefined);
});
