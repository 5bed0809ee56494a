// Text and formatting survive the way between the field's document and Markdown. Set SEED and RUNS for other or more cases.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";
import type { Node } from "prosemirror-model";

import type { Inline } from "../../../../src/core/markdown/inline.ts";
import { BOUNDARY, LITERAL } from "../../../../src/core/markdown/marks.ts";
import { type Block, parse } from "../../../../src/core/markdown/parse.ts";
import { fromMarkdown } from "../../../../src/features/composer/document/from-markdown.ts";
import { looksLikeSource } from "../../../../src/features/composer/document/lines.ts";
import { schema } from "../../../../src/features/composer/document/schema.ts";
import { toMarkdown } from "../../../../src/features/composer/document/to-markdown.ts";
import "../../../fakes/seed.ts";

const { RUNS = "1000" } = process.env;
const options = { numRuns: Number(RUNS) };

const WORDS = [
  ...[
    "a",
    "Word",
    "größe",
    "42",
    "snake_case",
    "@Ann",
    ":tada:",
    "C:\\dir",
    "https://b.example/_c_",
    "d@e.example",
  ],
  ...[
    "重要",
    "これは",
    "サーバー",
    "𠮷",
    "한국어",
    "ไทย",
    "مرحبا",
    "و",
    "שלום",
    "🎉",
    "👩‍👩‍👧",
    "❤️",
    "e\u0301",
  ],
];
const PUNCTUATION = [...".,:!?\"'()/「」（）。、：“”،؟…", "\u200f"];
const SPACES = [" ", " ", " ", "  ", "\u00a0", "\u3000", "\t"];
const SIGNS = [
  ..."*_~`[]\\|#>-+",
  "**",
  "__",
  "~~",
  "```",
  "](",
  "![",
  "- ",
  "+ ",
  "* ",
  "1. ",
  "2) ",
  "> ",
  "## ",
  "---",
];

const piece = fc.oneof(...[WORDS, WORDS, PUNCTUATION, SPACES, SIGNS].map((some) => fc.constantFrom(...some)));
const text = fc.array(piece, { minLength: 1, maxLength: 4 }).map((pieces) => pieces.join(""));
const LINKS = ["https://a.example/", "https://a.example/b_(c)?d=*e*", "mailto:f@a.example", "#/rooms/1/2"];
const marks = fc
  .tuple(fc.subarray(["strong", "em", "strike", "code"]), fc.option(fc.constantFrom(...LINKS), { freq: 2 }))
  .map(([names, href]) => [
    ...names.map((name) => schema.mark(name)),
    ...(href ? [schema.mark("link", { href })] : []),
  ]);
const span = fc
  .tuple(text, fc.oneof(fc.constant([]), marks))
  .map(([content, set]) => schema.text(content, set));

/** The field shows headings and tables as source, so a line that only looks like one says so. */
function paragraphOf(spans: readonly Node[]): Node {
  return schema.node(
    "paragraph",
    { literal: looksLikeSource(spans.map((node) => node.text).join("")) },
    spans,
  );
}

const paragraph = fc.array(span, { maxLength: 4 }).map(paragraphOf);
const filled = paragraph.filter((node) => node.textContent.trim() !== "");
const codeBlock = fc
  .tuple(fc.constantFrom("", "js", "c++"), fc.array(fc.oneof(text, fc.constant("")), { maxLength: 2 }))
  .map(([language, lines]) =>
    schema.node("code_block", { language }, schema.text([...lines, "x"].join("\n"))),
  );

function blocks(depth: number): fc.Arbitrary<Node[]> {
  if (depth === 0) return fc.array(paragraph, { maxLength: 2 });
  const content = fc.tuple(filled, blocks(depth - 1)).map(([first, rest]) => [first, ...rest]);
  // One item alone may be stored as text, as schema.ts explains.
  const items = fc.array(
    content.map((nodes) => schema.node("list_item", null, nodes)),
    { minLength: 2, maxLength: 3 },
  );
  const block = fc.oneof(
    { weight: 6, arbitrary: paragraph },
    codeBlock,
    content.map((nodes) => schema.node("blockquote", null, nodes)),
    items.map((nodes) => schema.node("bullet_list", null, nodes)),
    fc
      .tuple(items, fc.constantFrom(1, 9, 99), fc.boolean())
      .map(([nodes, order, bracketed]) => schema.node("ordered_list", { order, bracketed }, nodes)),
  );
  return fc.array(block, { maxLength: 3 });
}

/** One character with its formatting. Formatting is invisible on white space. */
function styled(content: string, styles: readonly string[]): string {
  const style = [...styles].sort().join();
  return style === "" ? content : content.replace(/\S/gu, (char) => `${char}{${style}}`);
}

/** Each line that has text, with the blocks around it. */
function linesOf(node: Node, path = ""): string[] {
  if (node.type.name === "code_block") return [`${path}code ${node.attrs["language"]}: ${node.textContent}`];
  if (node.type.name === "paragraph") {
    const spans = node.children.map((one) =>
      styled(
        one.textContent,
        // The other links are URLs in the text.
        one.marks
          .map((mark) => mark.attrs["href"] ?? mark.type.name)
          .filter((style) => style in schema.marks || LINKS.includes(style)),
      ),
    );
    // An item's text starts after the spaces that follow its sign.
    const line = path.includes("item") ? spans.join("").trim() : spans.join("").trimEnd();
    return line === "" ? [] : [`${path}: ${line}`];
  }
  return node.children.flatMap((child, index) => {
    const number =
      node.type.name === "ordered_list" ? `${node.attrs["order"] + index} ${node.attrs["bracketed"]}` : "";
    const lines = linesOf(child, `${path}${child.type.name}${number}/`);
    return child.type.name === "list_item" ? ["item", ...lines] : lines;
  });
}

const shown = (markdown: string) =>
  JSON.stringify(markdown.replaceAll(LITERAL, "␛").replaceAll(BOUNDARY, "¦"));

test("property: a document keeps its text and formatting when it is stored and edited again", () => {
  fc.assert(
    fc.property(fc.tuple(blocks(2), filled, blocks(1)), (parts) => {
      const doc = schema.node("doc", null, parts.flat());
      const markdown = toMarkdown(doc);
      const back = fromMarkdown(markdown);
      back.check();
      assert.deepEqual(linesOf(back), linesOf(doc), shown(markdown));
    }),
    options,
  );
});

function inlineLook(parts: readonly Inline[], styles: readonly string[] = []): string {
  return parts
    .map((part) => {
      if (part.kind === "text") return styled(part.text, styles);
      if (part.kind === "code") return styled(part.text, [...styles, "code"]);
      // Whether an email address becomes a link depends on the signs before it, and `_` is saved as `*`.
      if (part.kind === "link" && part.address.startsWith("mailto:"))
        return inlineLook(part.children, styles);
      return inlineLook(part.children, [
        ...new Set([...styles, part.kind === "link" ? part.address : part.kind]),
      ]);
    })
    .join("");
}

/** What readers see, without the number of blank lines. */
function look(all: readonly Block[]): unknown[] {
  return all.flatMap((block): unknown[] => {
    switch (block.kind) {
      case "paragraph":
        return inlineLook(block.children)
          .split("\n")
          .map((line) => line.trimEnd())
          .filter(Boolean);
      case "heading":
        return [{ heading: inlineLook(block.children) }];
      case "quote":
        return [{ quote: look(block.children) }];
      case "list":
        return [{ ...block, items: block.items.map(({ checked, children }) => [checked, look(children)]) }];
      case "table": {
        const rows = [block.head ?? [], ...block.rows].map((row) => row.map((cell) => inlineLook(cell)));
        return [{ rows, align: block.align }];
      }
      case "rule":
        return ["rule"];
      case "gap":
        return [];
      default:
        return [block];
    }
  });
}

/** Tabs would make tables out of unrelated lines. */
const prose = text.map((content) => content.replaceAll("\t", " "));
const formatted = fc
  .tuple(fc.constantFrom("*", "**", "***", "_", "__", "~", "~~", "`"), prose)
  .map(([sign, inner]) => sign + inner + sign);
const link = prose.map((label) => `[${label}x](https://a.example/)`);
const line = fc.array(fc.oneof(prose, formatted, link), { maxLength: 3 }).map((parts) => parts.join(""));
const START = ["", "", "", "- ", "* ", "1. ", "2. ", "  - ", "  ", "> ", "> - ", "### ", "- [x] "];
const source = fc
  .array(
    fc.oneof(
      { weight: 8, arbitrary: fc.tuple(fc.constantFrom(...START), line).map((parts) => parts.join("")) },
      fc.tuple(line, line).map(([a, b]) => `| ${a} | b |\n|:-:|--:|\n| c | ${b} |\n`),
      line.map((cell) => `a\tb\nc\t${cell}\n`),
      line.map((code) => `\`\`\`js\n${code}\n\`\`\``),
    ),
    { maxLength: 5 },
  )
  .map((lines) => `${lines.join("\n")}\nEnd`);

test("property: a message looks the same after it is opened in the field and saved", () => {
  fc.assert(
    fc.property(source, (markdown) => {
      const doc = fromMarkdown(markdown);
      doc.check();
      const saved = toMarkdown(doc);
      assert.deepEqual(
        look(parse(saved)),
        look(parse(markdown)),
        `${shown(markdown)} became ${shown(saved)}`,
      );
    }),
    options,
  );
});
