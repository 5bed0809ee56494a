// What follows the name of a slash command: people, an addressee, or a status. Tests: test/features/slash-commands/commands.test.ts

import type { UserId } from "../../generated/api.ts";
import { indexNames, mentions } from "../../core/markdown/mentions.ts";

const NO_ROOMS = new Map<string, undefined>();
/** Between two names. */
const SEPARATOR = /^(?:[\s,;、，；،&+]|\b(?:and|und)\b)*$/i;

/** The people of `@Ann @Bob`, `@Ann, @Bob` or `Ann, Bob`; or the first part that is no name. */
export function peopleIn(
  text: string,
  known: Iterable<{ id: UserId; name: string }>,
): { people: UserId[] } | { unknown: string } {
  const marked = /[@＠]/.test(text) ? text : text.replace(/(^|[,;、，；])\s*(?=[^\s,;、，；])/g, "$1 @");
  const found = mentions(marked.trim(), { people: indexNames(known), rooms: NO_ROOMS });
  const people = new Set<UserId>();
  for (const part of found) {
    if (part.kind === "person" && part.user !== undefined) people.add(part.user);
    else if (!SEPARATOR.test(part.text)) return { unknown: part.text.trim() };
  }
  return { people: [...people] };
}

/**
 * The person with whom `@Ann text` or `Ann Lee: text` begins, and the text; or the word that is no name.
 * `@Ann Lee text` is ambiguous if both Ann and Ann Lee exist.
 */
export function addresseeIn(
  typed: string,
  known: Iterable<{ id: UserId; name: string }>,
): { user: UserId; text: string } | { unknown: string } | { ambiguous: [string, string] } {
  const marked = /^[@＠]/.test(typed) ? typed : `@${typed}`;
  const names = { people: indexNames(known), rooms: NO_ROOMS };
  const [first] = mentions(marked, names);
  const rest = marked.slice(first?.text.length);
  // `@Ann-Marie` is not Ann, although a mention would end there.
  if (first?.kind !== "person" || first.user === undefined || /^[-.'’]\S/.test(rest))
    return { unknown: /^[@＠](\S*)/.exec(marked)?.[1] ?? "" };
  if (!/^([,:](\s|$)|\s*$)/.test(rest)) {
    for (const { index } of first.text.matchAll(/[\s,:]/g)) {
      const start = first.text.slice(0, index);
      const [other] = mentions(start, names);
      if (other?.kind === "person" && other.user !== undefined && other.text === start)
        return { ambiguous: [start, first.text] };
    }
  }
  return { user: first.user, text: rest.replace(/^[,:](?=\s|$)/, "").trim() };
}

/** A flag, a key such as 1️⃣, or signs that are joined to one, such as 👩‍💻. */
const EMOJI =
  /^(?:\p{RI}{2}|[#*\d]\ufe0f?\u20e3|\p{ExtPict}[\ufe0f\p{EMod}\u{e0020}-\u{e007f}]*(?:\u200d\p{ExtPict}[\ufe0f\p{EMod}]*)*)/u;

/** The emoji is optional, and so is the text. */
export function statusIn(text: string): { emoji: string; text: string } {
  const emoji = EMOJI.exec(text)?.[0] ?? "";
  return { emoji, text: text.slice(emoji.length).trim() };
}
