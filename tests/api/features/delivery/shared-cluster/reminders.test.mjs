// Reminders arrive once, on time, as direct messages from a bot.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DAY_MS, HOUR_MS } from "../../../../support/moved-clock.mjs";
import { assertLacks, column, expectStatus } from "../../src/checks.mjs";
import { bodies, changeAccount, createToken } from "../../src/steps.mjs";
import { directRoom, waitForMessage, waitForRemindersRoom } from "../src/arrivals.mjs";
import { Scene } from "../src/scene.mjs";
import { team } from "./team.mjs";

const { owner, clock, cluster } = team;

const add = (user, at_ms, text) => expectStatus(user, 204, "POST /reminders", { at_ms, text });
const waiting = async (user) => (await user.ok("GET", "/reminders")).reminders;

/**
 * Waits for a reminder, and returns the texts of all that the user has received. The gateway sends them in
 * the order of their times, so no earlier one can still follow.
 */
async function receivedUpTo(user, text) {
  const room = await waitForRemindersRoom(user);
  assert.equal((await waitForMessage(user, room, text)).shown_name, "Reminders");
  return bodies(user, room);
}

test("sends a reminder for tomorrow not today, and once despite crashes", async (t) => {
  const scene = await Scene.on(t, team);
  const ann = await scene.member("Ann");
  const start = clock.now();
  await add(ann, start + DAY_MS, "tomorrow");
  await add(ann, start + HOUR_MS, "today");
  await add(ann, start + 2 * DAY_MS, "later");
  assert.deepEqual(column(await waiting(ann), "text"), ["today", "tomorrow", "later"]);

  clock.advance(24 * 60 - 10);
  assert.deepEqual(await receivedUpTo(ann, "⏰ today"), ["⏰ today"]);
  await cluster.crash();
  assert.deepEqual(column(await waiting(ann), "text"), ["tomorrow", "later"]);

  clock.advance(10);
  await receivedUpTo(ann, "⏰ tomorrow");
  await cluster.crash();
  clock.advance(24 * 60);
  assert.deepEqual(await receivedUpTo(ann, "⏰ later"), ["⏰ today", "⏰ tomorrow", "⏰ later"]);
  assert.deepEqual(await waiting(ann), []);
});

test("keeps reminders private, and drops deleted ones and those of deactivated users", async (t) => {
  const scene = await Scene.on(t, team);
  const [guest, dan] = [await scene.member("Gus", "guest"), await scene.member("Dan")];
  const at_ms = clock.now() + HOUR_MS;
  await add(dan, at_ms, "deactivated");
  await add(guest, at_ms + 1, "deleted");
  await add(await createToken(team, guest, "write"), at_ms + 2, "kept");

  await expectStatus(guest, 400, "POST /reminders", { at_ms, text: " " });
  await expectStatus(await createToken(team, guest, "read"), 403, "POST /reminders", { at_ms, text: "x" });
  await changeAccount(team, dan, { active: false });
  await expectStatus(dan, 401, "POST /reminders", { at_ms, text: "x" });

  const list = await waiting(guest);
  assert.deepEqual(column(list, "at_ms"), [at_ms + 1, at_ms + 2]);
  assert.deepEqual(await waiting(owner), []);
  const [deleted, kept] = column(list, "id");
  await expectStatus(guest, 204, `DELETE /reminders/${deleted}`);
  // Whatever the response is, not even the owner can delete another user's reminder.
  assert.ok((await owner.send("DELETE", `/reminders/${kept}`)).status < 500);

  clock.advance(2 * 60);
  assert.deepEqual(await receivedUpTo(guest, "⏰ kept"), ["⏰ kept"]);
  assert.equal(await directRoom(owner, "Reminders"), undefined);
  await changeAccount(team, dan, { active: true });
  const danAgain = await scene.signIn(dan);
  assert.equal(await directRoom(danAgain, "Reminders"), undefined);
  assert.deepEqual(await waiting(danAgain), []);
});

// A replica scrubs its events as soon as it starts, and requires a stored response for each message. A
// reminder's message is unusual: the bot is its author, but a gateway sent the command.
test("finds no damage in the state when it restarts after a reminder", async (t) => {
  const scene = await Scene.on(t, team);
  const ann = await scene.member("Ann");
  await add(ann, clock.now(), "before");
  await receivedUpTo(ann, "⏰ before");

  await cluster.restart();
  await scene.post("the chat goes on", { as: ann });
  await add(ann, clock.now(), "after");
  assert.deepEqual(await receivedUpTo(ann, "⏰ after"), ["⏰ before", "⏰ after"]);
  assert.deepEqual(await bodies(ann, scene.room), ["the chat goes on"]);

  // The log is complete only after the replica has stopped.
  await cluster.restart();
  assertLacks(scene.log("r1"), "damaged");
});
