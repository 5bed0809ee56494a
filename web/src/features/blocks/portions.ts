// Splits the blocks of a bot's message or view into portions that a slow phone renders without freezing.

import type { Block } from "../../generated/api.ts";
import { elementsOfText } from "../message-body/fold.ts";

/** About as many elements as a collapsed text has. A block is never split. */
const PORTION_ELEMENTS = 400;
/** A control or a picture takes as long to render as this many plain elements. */
const CONTROL_ELEMENTS = 12;

/** The number of blocks up to the end of each portion. */
export function portionEnds(blocks: readonly Block[]): number[] {
  const ends: number[] = [];
  let left = PORTION_ELEMENTS;
  for (const [index, block] of blocks.entries()) {
    const elements = elementsIn(block, "");
    if (index > 0 && elements > left) {
      ends.push(index);
      left = PORTION_ELEMENTS;
    }
    left -= elements;
  }
  return [...ends, blocks.length];
}

function elementsIn(value: unknown, key: string): number {
  if (typeof value === "string") {
    if (key === "type") return /^(?:button|field|input|select|image)$/.test(value) ? CONTROL_ELEMENTS : 0;
    return /^(?:text|fields|markdown|description)$/.test(key) ? elementsOfText(value) : 0;
  }
  if (typeof value !== "object" || value === null) return 0;
  const parts = Object.entries(value).map(([name, part]) =>
    elementsIn(part, Array.isArray(value) ? key : name),
  );
  return parts.reduce((sum, part) => sum + part, 1);
}
