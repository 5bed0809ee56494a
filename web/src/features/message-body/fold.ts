// Decides which messages are collapsed. Tests: test/core/markdown/markdown.test.ts

import type { Block } from "../../core/markdown/parse.ts";
import { textOf } from "../../core/markdown/plain-text.ts";

const LINES_MAX = 24;
/** About 24 lines of 80 characters. */
const CHARS_MAX = 2_000;

/** Counts what is shown: the address of a link may be long. */
export function isLong(blocks: readonly Block[]): boolean {
  const text = textOf(blocks);
  if (text.length > CHARS_MAX) return true;
  let lines = 1;
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) lines += 1;
  return lines > LINES_MAX;
}
