// English texts with which admins look after bots. This table defines the keys of all languages.

import type { CommandMistake } from "../bot-commands.ts";
import type { BotEventKind, BotTroubleKind } from "../../../generated/api.ts";

export const en = {
  variables: "For Slack bots",
  variablesHint: "Run the bot in Socket Mode with these environment variables.",
  copyVariables: "Copy variables",
  socketOpened: (when: string) => `Socket Mode: last connected ${when}`,
  neverConnected: "Socket Mode: never connected",

  troubles: {
    floods:
      "The bot exceeded its rate limit, so some API calls were rejected. Make it post less often or respect the Retry-After header.",
    unacknowledged:
      "The bot failed to acknowledge 100 events in a row, or stopped reading events. Check whether it's stuck, and turn off events it doesn't need.",
    answers_itself:
      "The bot posted 50 messages in a row in one room, so it temporarily stopped receiving its own messages. If it's replying to itself, make it ignore its own messages.",
    ambiguous_name:
      "The bot used a name that matches several rooms or people. Those API calls were rejected, so messages may be missing. Configure it with the ID instead of the name.",
    missed_events:
      "The bot was offline for more than 7 days and missed older events. It can catch up by reading the room history.",
  } satisfies Record<BotTroubleKind, string>,
  lastSeen: (when: string) => `Last seen ${when}`,
  unknownMethods:
    "The bot called Slack API methods that Chatterbox doesn't support. Turn off the bot features that use them:",
  clear: "Clear reports",
  clearOf: (bot: string) => `Clear reports about ${bot}`,
  cleared: "Reports cleared",

  settings: "Settings",
  settingsOf: (bot: string) => `Settings for ${bot}`,
  commands: "Slash commands",
  commandsHint: "Commands work in rooms the bot has joined, and are delivered over Socket Mode.",
  add: "Add command",
  remove: (command: string) => `Remove the command ${command}`.trim(),
  mistakes: {
    missing: "Enter a command name.",
    invalid: "Use up to 32 characters: a to z, digits, - and _.",
    built_in: "This is a built-in command. Choose another name.",
    twice: "This command is already in the list.",
  } satisfies Record<CommandMistake, string>,
  taken:
    "Another bot or integration already uses one of these commands. Remove it there, or choose another name.",
  gone: "This bot has been deactivated.",
  events: "Event subscriptions",
  kinds: {
    message: "All messages, including edits and deletions",
    mention: "Mentions of the bot",
    reaction: "Reactions",
    member: "People joining or leaving",
  } satisfies Record<BotEventKind, string>,
};

export type BotWords = typeof en;
