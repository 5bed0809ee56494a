// English texts of slash commands. This table defines the keys of all languages.

export const en = {
  uses: {
    away: { arguments: "", meaning: "Show that you're away" },
    back: { arguments: "", meaning: "Show that you're back" },
    dm: { arguments: "@name text", meaning: "Same as /msg" },
    help: { arguments: "", meaning: "Open the help" },
    msg: { arguments: "@name text", meaning: "Send a direct message" },
    invite: { arguments: "@name", meaning: "Add people" },
    me: { arguments: "text", meaning: "Say what you're doing" },
    remind: { arguments: "text at 15:30", meaning: "Set a reminder" },
    shrug: { arguments: "text", meaning: "Add ¯\\_(ツ)_/¯" },
    status: { arguments: ":emoji: text", meaning: "Set your status" },
    topic: { arguments: "text", meaning: "Set the topic" },
  },
  incomplete: (example: string) => `Something is missing. Use ${example}`,
  hasFiles: "This command can't be sent with files. Remove them first.",
  noTopic: "Direct messages have no topic.",
  topicInThread: "Threads have no topic. Set it in the room.",
  unknownPerson: (name: string) => `There is no one called “${name}”.`,
  ambiguousPerson: (one: string, other: string) =>
    `This could mean two people. Put a colon after the name: “${one}:” or “${other}:”.`,
  isMember: (names: readonly string[]) =>
    `${names.join(", ")} ${names.length === 1 ? "is" : "are"} already in this room`,
  statusSet: (status: string) => `Status set: ${status}`,
  statusRemoved: "Status removed",

  title: "Commands",
  question: "Question about your text",
  unknown: (name: string) => `/${name} isn't a command.`,
  unchecked: (name: string) => `Your team's commands can't be loaded, so /${name} wasn't run.`,
  misplaced: (name: string) =>
    `This looks like the command /${name}. To run it, put it at the very start, followed by a space.`,
  oneLine: (name: string) => `/${name} must be on a single line.`,
  noText: (name: string) => `Send /${name} without any other text.`,
  instead: (name: string) => `Change to /${name}`,
  runOwn: (name: string) => `Use the built-in /${name}`,
  sendAsMessage: "Send as message",
  seeCommands: "See commands",
  deactivated: (name: string) => `${name}'s account is deactivated. No one will read what you write there.`,
  nobodyReads: (name: string) => `${name}'s account is deactivated. No one will read what you write here.`,
  toYourself: "You can't message yourself. Choose someone else.",
  noConversation: (name: string) =>
    `Can't start a conversation with ${name} right now. Try again in a moment.`,
  written: (name: string) => `Your message is in your conversation with ${name}.`,
  openConversation: "Open it",
  noSubject: "What should we remind you of?",
  forOthers: "You can only remind yourself, not other people or rooms. Use /remind me …",
  noRepeats: "Reminders can't repeat. Choose a single day.",
};

export type CommandWords = typeof en;
