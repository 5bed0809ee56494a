// The text of a message without its formatting: for quotes, lists, notifications and screen
// readers. Tests: test/core/markdown/plain-text.test.ts

import type { Inline } from "./inline.ts";
import { type Block, parse } from "./parse.ts";

/**
 * The text as it is read: `**new** page` is "new page". With `length_max`, one line of at most this
 * length, which never ends within an emoji or a letter with its accents.
 */
export function plainText(body: string, length_max?: number): string {
  const text = textOf(parse(body));
  if (length_max === undefined) return text;
  const line = text.replace(/\s+/g, " ").trim();
  return line.length > length_max ? `${line.slice(0, endBefore(line, length_max))}…` : line;
}

/** The last place up to `at` that does not split a character as people see it. */
function endBefore(text: string, at: number): number {
  // Firefox has it since version 125. Without it, the worst case is a broken emoji.
  const segmenter: typeof Intl.Segmenter | undefined = Intl.Segmenter;
  if (segmenter === undefined) return at;
  return new segmenter().segment(text).containing(at)?.index ?? at;
}

export function textOf(blocks: readonly Block[]): string {
  return blocks.map(blockText).join("\n");
}

function blockText(block: Block): string {
  switch (block.kind) {
    case "paragraph":
    case "heading":
      return inlineText(block.children);
    case "code":
      return block.text;
    case "quote":
      return textOf(block.children);
    case "list":
      return block.items
        .map(({ checked, children }, index) => {
          const end = block.is_bracketed ? ")" : ".";
          const sign = block.start === undefined ? "-" : `${block.start + index}${end}`;
          const box = checked === undefined ? sign : checked ? "☑" : "☐";
          return `${box} ${textOf(children)}`;
        })
        .join("\n");
    case "table":
      return [...(block.head === undefined ? [] : [block.head]), ...block.rows]
        .map((row) => row.map(inlineText).join("\t"))
        .join("\n");
    case "rule":
    case "gap":
      return "";
  }
}

function inlineText(parts: readonly Inline[]): string {
  return parts.map((part) => ("text" in part ? part.text : inlineText(part.children))).join("");
}
