// Finds words after `@` that are nobody's full name, such as `@Maya` for Maya Chen, and who may be meant.
// Tests: test/features/mentions/unknown-names.test.ts

import { mentions, type Names, START } from "../../core/markdown/mentions.ts";
import { UNSPACED } from "../../core/text/separators.ts";
import { foldForSearch } from "../../core/text/fold.ts";
import type { UserId } from "../../generated/api.ts";
import { CODE } from "./mentioned.ts";

/** A time such as `@5pm` is no name. */
const WORD = /^[@＠]\p{L}[\p{L}\p{M}\p{N}]*(?:[-._][\p{L}\p{M}\p{N}]+)*/u;
/** Code, including a block that is not closed, and quotes. */
const NOT_PROSE = new RegExp(`${CODE.source}|^\`\`\`.*|^>[^\\n]*`, "gmsu");
const UNSPACED_START = new RegExp(`^${UNSPACED}{2}`, "u");

/** `text` includes the `@` or `＠`. */
export function unknownNames(body: string, names: Names): { text: string; index: number }[] {
  const skipped = [...body.matchAll(NOT_PROSE)];
  return [...body.matchAll(START)].flatMap(({ index }) => {
    const rest = body.slice(index, index + 130);
    const text = WORD.exec(rest)?.[0];
    if (text === undefined || mentions(rest, names)[0]?.kind === "person") return [];
    // A package (`@types/node`), an account elsewhere (`@ann@social.example`) or a decorator.
    if (/^(?:[/@]\w|\()/.test(rest.slice(text.length))) return [];
    if (skipped.some((span) => span.index <= index && index < span.index + span[0].length)) return [];
    return [{ text, index }];
  });
}

/** Whether `@maya`, `@chen`, `@may` or `@maya.chen` may mean the person with this name. */
export function mayMean(mention: string, name: string): boolean {
  const wordsOf = (text: string) => foldForSearch(text).split(/[-._ ]/);
  const typed = wordsOf(mention.slice(1)).join("");
  // In `@田中さん`, nothing marks the end of the name.
  const start = UNSPACED_START.exec(typed)?.[0] ?? typed;
  return wordsOf(name).some((_, index, words) => words.slice(index).join("").startsWith(start));
}

/** Replaces each first name that exactly one of the room's `members` has by that member's full name. */
export function completeFirstNames(
  body: string,
  names: Names,
  members: readonly { id: UserId; name: string; active?: boolean }[],
  writer: UserId,
): { text: string; completed: string[] } {
  let text = body;
  const completed = new Set<string>();
  for (const { text: typed, index } of unknownNames(body, names).reverse()) {
    const start = `${foldForSearch(typed.slice(1))} `;
    const [person, other] = members.filter(({ name }) => foldForSearch(name).startsWith(start));
    if (person === undefined || other !== undefined || person.id === writer || person.active === false)
      continue;
    const rest = text.slice(index + typed.length);
    // `@Maya Lopez` may be someone else.
    if (/^ (?!I\b)\p{Lu}/u.test(rest)) continue;
    text = `${text.slice(0, index)}@${person.name}${rest}`;
    completed.add(`@${person.name}`);
  }
  return { text, completed: [...completed].reverse() };
}
