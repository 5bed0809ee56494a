// Slash commands: which texts are one, and what `/me` and `/shrug` send.
//
// A text that only looks like one (looks-like-command.ts) is not sent without a question, because a
// mistyped command may contain a secret. Tests: test/features/slash-commands/commands.test.ts

import { inlines } from "../../core/markdown/inline.ts";

/** In the order in which they are offered. */
export const COMMANDS = [
  "away",
  "back",
  "dm",
  "help",
  "invite",
  "me",
  "msg",
  "poll",
  "remind",
  "shrug",
  "status",
  "topic",
] as const;

export type CommandName = (typeof COMMANDS)[number];

/** The gateway lets a team give these names to commands of its own, which then take their place. */
export const REPLACEABLE: readonly CommandName[] = ["away", "back", "dm", "help", "msg", "poll"];

export interface Command {
  name: CommandName;
  /** What follows the name. */
  text: string;
}

/** The keyboard of a phone begins a text with a capital letter: `/Me`. */
const COMMAND = new RegExp(`^/(${COMMANDS.join("|")})(?:\\s([^]*))?$`, "i");
/** A reminder with several lines is private as well, and must not end up in the room. */
const TAKES_LINES: readonly CommandName[] = ["dm", "msg", "remind", "shrug"];

/** `typed`: all that is in the field, with the white space before it. */
export function commandIn(typed: string): Command | undefined {
  const [, typed_name, rest = ""] = COMMAND.exec(typed) ?? [];
  if (typed_name === undefined) return undefined;
  const name = typed_name.toLowerCase() as CommandName;
  const text = rest.trim();
  return text.includes("\n") && !TAKES_LINES.includes(name) ? undefined : { name, text };
}

/** The name that `typed` is a slip of the keys away from, or the only one that begins with it. */
export function nearest(typed: string, names: readonly string[]): string | undefined {
  const begun = names.filter((name) => name.startsWith(typed));
  if (typed.length >= 3 && begun.length === 1) return begun[0];
  const slips = typed.length > 5 ? [0, 1, 2] : typed.length > 2 ? [0, 1] : [0];
  return slips.flatMap((count) => names.filter((name) => isWithin(typed, name, count)))[0];
}

/** A slip is a letter that is added, missing, wrong, or swapped with the next. */
function isWithin(a: string, b: string, slips: number): boolean {
  if (a === b) return true;
  if (a[0] === b[0]) return isWithin(a.slice(1), b.slice(1), slips);
  const rest = (inA: number, inB: number) => isWithin(a.slice(inA), b.slice(inB), slips - 1);
  return slips > 0 && (rest(1, 0) || rest(0, 1) || rest(1, 1) || (a[0] === b[1] && a[1] === b[0] && rest(2, 2)));
}

/** The message that the command sends; undefined if it does something else. */
export function messageOf({ name, text }: Command): string | undefined {
  if (name === "shrug") {
    // A line of its own, because the last one may end a block of code.
    const space = text === "" ? "" : text.includes("\n") ? "\n" : " ";
    return `${text}${space}¯\\_(ツ)_/¯`;
  }
  if (name !== "me" || text === "") return undefined;
  // Without italics if the text contains signs that would end them too early.
  return [`*${text}*`, `_${text}_`].find(isItalic) ?? text;
}

function isItalic(text: string): boolean {
  const [first, ...others] = inlines(text);
  return first?.kind === "emphasis" && others.length === 0;
}
