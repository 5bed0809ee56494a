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

/** `hasUrls`: the label of a link is followed by its URL. */
export function textOf(blocks: readonly Block[], hasUrls = false): string {
  return blocks.map((block) => blockText(block, hasUrls)).join("\n");
}

function blockText(block: Block, hasUrls: boolean): string {
  switch (block.kind) {
    case "paragraph":
    case "heading":
      return inlineText(block.children, hasUrls);
    case "code":
      return block.text;
    case "quote":
      return textOf(block.children, hasUrls);
    case "list":
      return block.items
        .map(({ checked, children }, index) => {
          const end = block.is_bracketed ? ")" : ".";
          const sign = block.start === undefined ? "-" : `${block.start + index}${end}`;
          const box = checked === undefined ? sign : checked ? "☑" : "☐";
          return `${box} ${textOf(children, hasUrls)}`;
        })
        .join("\n");
    case "table":
      return [...(block.head === undefined ? [] : [block.head]), ...block.rows]
        .map((row) => row.map((cell) => inlineText(cell, hasUrls)).join("\t"))
        .join("\n");
    case "rule":
    case "gap":
      return "";
  }
}

function inlineText(parts: readonly Inline[], hasUrls: boolean): string {
  const partText = (part: Inline) => {
    if ("text" in part) return part.text;
    const text = inlineText(part.children, hasUrls);
    if (!hasUrls || part.kind !== "link") return text;
    const isUrl = text.includes(".") && part.address.includes(text);
    return isUrl ? text : `${text} (${part.address})`;
  };
  return parts.map(partText).join("");
}
