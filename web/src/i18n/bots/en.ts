// English texts with which admins look after bots. This table defines the keys of all languages.

import type { CommandMistake } from "../../bots/commands.ts";
import type { BotEventKind, BotTroubleKind } from "../../generated/api.ts";

export const en = {
  variables: "For a bot that was written for Slack",
  variablesHint: "Start it with these environment variables, in Socket Mode.",
  copyVariables: "Copy the lines",
  socketOpened: (when: string) => `Socket Mode: last connected ${when}`,
  neverConnected: "Socket Mode: never connected",

  troubles: {
    floods:
      "It wrote faster than its limit allows, and some of its calls were refused. Have it write less often, or wait as long as Retry-After says.",
    unacknowledged:
      "It didn't acknowledge 100 events in a row, or stopped reading them. Check whether it hangs, and switch off the events that it doesn't need.",
    answers_itself:
      "It posted 50 messages in a row in one room, so it didn't get its own ones back for a while. If it answers itself, have it ignore its own messages.",
    ambiguous_name:
      "It used a name that matches several rooms or people, so its calls were rejected and messages may be missing. Configure it with the ID instead of the name.",
    missed_events:
      "It was away for more than 7 days and missed the older events. If it needs them, have it read the history of its rooms.",
  } satisfies Record<BotTroubleKind, string>,
  lastSeen: (when: string) => `Last seen ${when}`,
  unknownMethods:
    "It called methods of Slack that this chat doesn't have. Switch off the features of the bot that need them:",
  clear: "Clear reports",
  clearOf: (bot: string) => `Clear reports about ${bot}`,
  cleared: "Reports cleared",

  settings: "Settings",
  settingsOf: (bot: string) => `Settings of ${bot}`,
  commands: "Slash commands",
  commandsHint: "The bot gets them through Socket Mode, in the rooms that it is in.",
  add: "Add command",
  remove: (command: string) => `Remove the command ${command}`.trim(),
  mistakes: {
    missing: "Enter the command's name.",
    invalid: "Use up to 32 letters from a to z, digits, - and _.",
    built_in: "The chat needs this command itself. Choose another name.",
    twice: "This command is in the list already.",
  } satisfies Record<CommandMistake, string>,
  taken: "Another bot or program has one of these commands. Remove it there, or choose another name.",
  gone: "This bot has been deactivated.",
  events: "Events that it gets",
  kinds: {
    message: "All messages, with edits and deletions",
    mention: "Mentions of the bot",
    reaction: "Reactions",
    member: "People who join or leave",
  } satisfies Record<BotEventKind, string>,
};

export type BotWords = typeof en;
