// Recognises a reminder of a text that the bot "Reminders" has sent. Tests: test/features/later/sent-reminder.test.ts

import type { PersonEntry, UserId } from "../../generated/api.ts";

/** The server numbers the bot's name if the plain one is taken. */
const BOT_NAME = /^Reminders( \d+)?$/;
const PREFIX = "⏰ ";

interface Message {
  author: { id: UserId };
  body: string;
}

/**
 * The text of the reminder, if the message is one. `partner`: the other member of its direct room.
 *
 * The account decides, because any program can show the bot's name on a message. The protocol does not mark
 * that account, so it is taken to be the oldest bot with such a name.
 */
export function sentReminder(
  { author, body }: Message,
  partner: UserId | undefined,
  people: readonly Pick<PersonEntry, "id" | "name" | "role">[],
): string | undefined {
  if (author.id !== partner || !body.startsWith(PREFIX)) return undefined;
  const bots = people.filter(({ name, role }) => role === "bot" && BOT_NAME.test(name));
  return author.id === Math.min(...bots.map(({ id }) => id)) ? body.slice(PREFIX.length) : undefined;
}
