// A short notation of the tree, such as `p(a em(b))`, and the text of its nodes.

import type { Inline } from "../../../src/core/markdown/inline.ts";
import { type Block, parse } from "../../../src/core/markdown/parse.ts";

export function outline(text: string): string {
  return ofBlocks(parse(text));
}

function ofBlocks(blocks: readonly Block[]): string {
  return blocks.map(ofBlock).join(" ");
}

function ofBlock(block: Block): string {
  switch (block.kind) {
    case "paragraph":
      return `p(${ofInlines(block.children)})`;
    case "heading":
      return `h(${ofInlines(block.children)})`;
    case "code":
      return `pre:${block.language ?? ""}(${block.text})`;
    case "quote":
      return `quote(${ofBlocks(block.children)})`;
    case "list": {
      const box = { undefined: "", true: "[x]", false: "[ ]" };
      const items = block.items.map(
        (item) => `${box[`${item.checked}`]}${ofBlocks(item.children)}`,
      );
      const sign = block.start === undefined ? "ul" : `ol${block.start}`;
      return `${sign}${block.is_bracketed ? ")" : ""}(${items.join("; ")})`;
    }
    case "table": {
      const rows = [...(block.head === undefined ? [] : [block.head]), ...block.rows];
      const name = block.head === undefined ? "cells" : "table";
      return `${name}(${rows.map((row) => row.map(ofInlines).join("|")).join(" / ")})`;
    }
    case "rule":
    case "gap":
      return block.kind;
  }
}

function ofInlines(parts: readonly Inline[]): string {
  return parts
    .map((part) => {
      if (part.kind === "text") return part.text;
      if (part.kind === "code") return `code(${part.text})`;
      if (part.kind === "link") return `a:${part.address}(${ofInlines(part.children)})`;
      return `${part.kind}(${ofInlines(part.children)})`;
    })
    .join("");
}

/** All texts of the tree, in their order. */
export function textsOf(blocks: readonly Block[]): string {
  return blocks
    .map((block) => {
      switch (block.kind) {
        case "paragraph":
        case "heading":
          return inlineTexts(block.children);
        case "code":
          return (block.language ?? "") + block.text;
        case "quote":
          return textsOf(block.children);
        case "list":
          return block.items.map((item) => textsOf(item.children)).join("");
        case "table":
          return [...(block.head ?? []), ...block.rows.flat()].map(inlineTexts).join("");
        case "rule":
        case "gap":
          return "";
      }
    })
    .join("");
}

function inlineTexts(parts: readonly Inline[]): string {
  return parts.map((part) => ("text" in part ? part.text : inlineTexts(part.children))).join("");
}
