// Tells texts that may be meant as a slash command from messages. This is all that the first load
// knows of commands. Tests: test/features/slash-commands/commands.test.ts

/** Also behind a space or before a colon, but not a path such as `/etc/hosts` or `/index.html`. */
export const COMMAND_START = /^\s*\/([\p{L}\d_-]{1,32})(?![^\s@:,?!])/u;
