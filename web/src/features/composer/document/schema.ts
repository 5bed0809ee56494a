// The document of the message field. Markdown stays the stored form: see from-markdown.ts and to-markdown.ts.
//
// - A paragraph is one line, and an empty paragraph is a blank line. There are no hard breaks, and paragraphs need no
//   margins.
// - Readers see what the field shows. `toMarkdown` escapes text such as `**a**` or `- a` if it would format, so the
//   field must turn typed, dictated or pasted Markdown into marks and nodes (`fromMarkdown` applies the readers' rules).
// - Text that would not format is stored as typed: `snake_case`, `2 * 3`, `C:\path`, `:emoji_name:`, `/commands`.
// - Mentions, emoji names, URLs and email addresses are plain text. The link mark is for a link with a label.
// - Headings, tables, rules and a task's `[ ]` are source text in paragraphs, and are not escaped. A forward is a quote
//   and a URL.
// - A list of one line that could be a date, a negative number or a footnote ("24. December", "- 5 °C",
//   "* without VAT") is stored as that text.

import { type Node, Schema } from "prosemirror-model";

import { safeAddress } from "../../../core/markdown/address.ts";

/** The URL that a link may have: a safe one, or the relative link to a room that an import writes. */
export function linkTarget(href: string): string | undefined {
  return /^#\/rooms\/\d+(?:\/\d+)?$/.test(href) ? href : safeAddress(href);
}

export const schema = new Schema({
  nodes: {
    doc: { content: "block+" },
    paragraph: {
      group: "block",
      content: "text*",
      // `literal`: the line only looks like the source of a heading, table or rule, such as a pasted "# of users".
      attrs: { literal: { default: false } },
      parseDOM: [{ tag: "p" }],
      toDOM: () => ["p", 0],
    },
    blockquote: {
      group: "block",
      content: "block+",
      defining: true,
      parseDOM: [{ tag: "blockquote" }],
      toDOM: () => ["blockquote", 0],
    },
    bullet_list: {
      group: "block",
      content: "list_item+",
      // `starred`: the user began the list with "* ".
      attrs: { starred: { default: false } },
      parseDOM: [{ tag: "ul", getAttrs: (list) => ({ starred: list.classList.contains("starred") }) }],
      toDOM: ({ attrs }) => ["ul", { class: attrs["starred"] ? "starred" : null }, 0],
    },
    ordered_list: {
      group: "block",
      content: "list_item+",
      // `order` is the first number. `bracketed` lists count "1)" instead of "1.".
      attrs: { order: { default: 1 }, bracketed: { default: false } },
      parseDOM: [
        {
          tag: "ol",
          getAttrs: (list) => ({
            order: Number(list.getAttribute("start") ?? 1),
            bracketed: list.classList.contains("bracketed"),
          }),
        },
      ],
      toDOM: ({ attrs }) => [
        "ol",
        { start: attrs["order"], class: attrs["bracketed"] ? "bracketed" : null },
        0,
      ],
    },
    list_item: {
      content: "paragraph block*",
      defining: true,
      parseDOM: [{ tag: "li" }],
      toDOM: () => ["li", 0],
    },
    code_block: {
      group: "block",
      content: "text*",
      marks: "",
      code: true,
      defining: true,
      attrs: { language: { default: "" } },
      parseDOM: [
        {
          tag: "pre",
          preserveWhitespace: "full",
          getAttrs: (pre) => ({ language: pre.getAttribute("data-language") ?? "" }),
        },
      ],
      toDOM: ({ attrs }) => ["pre", { "data-language": attrs["language"] || null }, ["code", 0]],
    },
    text: {},
  },
  marks: {
    link: {
      attrs: { href: {} },
      inclusive: false,
      parseDOM: [
        {
          tag: "a[href]",
          getAttrs: (link) => {
            const href = linkTarget(link.getAttribute("href") ?? "");
            return href !== undefined && { href };
          },
        },
      ],
      toDOM: ({ attrs }) => [
        "a",
        { href: attrs["href"], title: attrs["href"], rel: "noopener noreferrer" },
        0,
      ],
    },
    strike: { parseDOM: [{ tag: "del" }, { tag: "s" }, { tag: "strike" }], toDOM: () => ["del", 0] },
    strong: { parseDOM: [{ tag: "strong" }, { tag: "b" }], toDOM: () => ["strong", 0] },
    em: { parseDOM: [{ tag: "em" }, { tag: "i" }], toDOM: () => ["em", 0] },
    code: { code: true, parseDOM: [{ tag: "code" }], toDOM: () => ["code", 0] },
  },
});

export function isList(node: Node | undefined): boolean {
  return node?.type === schema.nodes.bullet_list || node?.type === schema.nodes.ordered_list;
}
