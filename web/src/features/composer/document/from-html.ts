// Builds the field's document from pasted HTML: web pages, Google Docs, Word, spreadsheets, code editors, Slack and our
// own messages. Tests: test/features/composer/document/from-html.test.ts

import type { Mark, Node } from "prosemirror-model";

import { BlockBuilder, type ItemPlace } from "./block-builder.ts";
import {
  classRules,
  isHidden,
  isMonospace,
  marksOf,
  type Style,
  scriptDigits,
  styleOf,
  withScriptDigits,
} from "./html-style.ts";
import { findAll, type HtmlElement, type HtmlNode, isElement, parseHtml, textOf } from "./html-tree.ts";
import { schema } from "./schema.ts";
import { tableSource } from "./table-source.ts";

const { doc, paragraph, blockquote, code_block } = schema.nodes;
const { strong, code } = schema.marks;

const HEADING = /^h[1-6]$/;
const BLOCK =
  /^(?:p|div|h[1-6]|d[ltd]|t[rdh]|table|caption|section|article|aside|header|footer|main|nav|address|center|figure|figcaption|details|summary|form|fieldset)$/;
const EMOJI = /^:[^\s:]+:$|^(?=.*[^\0-\x7f])[\p{Emoji}\p{Emoji_Component}]+$/u;
/** Readers get deeper quotes and lists as plain text. */
const NESTING_MAX = 10;

/** What an element inherits from the elements around it. */
interface Context {
  rules: ReadonlyMap<string, string>;
  /** The HTML comes from a field like ours, in which a paragraph is a line. */
  isFromField: boolean;
  marks: readonly Mark[];
  keepsSpaces: boolean;
  isHeading: boolean;
  scriptDigits: string | undefined;
  /** How many quotes and list items enclose the element. */
  nesting: number;
  /** How many lists enclose it within the innermost of those. */
  lists: number;
}

/** The document is empty if the HTML has no text or is too large. The caller then pastes the plain text. */
export function fromHtml(html: string): Node {
  const parsed = parseHtml(html);
  if (parsed === undefined) return doc.create(null, paragraph.create());
  const isFromField = html.includes(" data-pm-slice=");
  const blocks = blocksOf(parsed.root.children, {
    rules: classRules(parsed.css),
    isFromField,
    marks: [],
    keepsSpaces: isFromField,
    isHeading: false,
    scriptDigits: undefined,
    nesting: 0,
    lists: 0,
  });
  const [first = paragraph.create(), ...rest] = blocks;
  // A name that was copied from a code editor belongs in the sentence.
  const isSnippet = rest.length === 0 && first.type === code_block && !first.attrs["language"];
  if (isSnippet && !isFromField && !first.textContent.includes("\n"))
    return doc.create(null, paragraph.create(null, schema.text(first.textContent.trim(), [code.create()])));
  return doc.create(null, [first, ...rest]);
}

function blocksOf(nodes: readonly HtmlNode[], context: Context): Node[] {
  const out = new BlockBuilder(context.isFromField);
  for (const node of nodes) add(node, context, out);
  return out.finish();
}

function add(node: HtmlNode, outer: Context, out: BlockBuilder): void {
  if (!isElement(node)) {
    const text = withScriptDigits(node, outer.scriptDigits);
    const marks = outer.isHeading ? strong.create().addToSet(outer.marks) : outer.marks;
    if (outer.keepsSpaces) out.addVerbatim(text, marks);
    else out.addText(text, marks);
    return;
  }
  const style = styleOf(node, outer.rules);
  if (isHidden(node, style)) return;
  const context = inherit(node, style, outer);
  const { tag, attributes } = node;
  const canNest = context.nesting < NESTING_MAX;
  if (tag === "br") out.breakLine();
  else if (attributes.get("data-stringify-type") === "paragraph-break") out.addGap();
  else if (tag === "hr") out.addBlocks([paragraph.create(null, schema.text("---"))]);
  else if (tag === "img") add(emojiOf(node), context, out);
  else if (tag === "input" && attributes.get("type") === "checkbox")
    out.addText(checkbox(attributes.has("checked")), []);
  else if (tag === "pre" || (tag === "div" && isMonospace(style) && style("white-space") === "pre"))
    out.addBlocks(codeBlock(node, context));
  else if (tag === "blockquote" && canNest) {
    const blocks = blocksOf(node.children, nested(context));
    if (blocks.length > 0) out.addBlocks([blockquote.create(null, blocks)]);
  } else if (/^[uo]l$/.test(tag) && canNest) addList(node, context, out);
  else if (tag === "li" && canNest)
    addItem(node, { level: 0, number: undefined, bracketed: false }, context, out);
  else if (tag === "p" && /level\d/.test(style("mso-list")) && canNest)
    addWordItem(node, style, context, out);
  else if (tag === "table" && isDataTable(node)) addTable(node, context, out);
  else addContent(node, style, context, out);
}

function inherit(element: HtmlElement, style: Style, outer: Context): Context {
  const spaces = style("white-space") || style("white-space-collapse");
  return {
    ...outer,
    marks: marksOf(element, style, outer.marks),
    keepsSpaces: spaces === "" ? outer.keepsSpaces : /^(?:pre|break-spaces)/.test(spaces),
    isHeading: outer.isHeading || HEADING.test(element.tag),
    scriptDigits: scriptDigits(element, style) ?? outer.scriptDigits,
  };
}

function nested(context: Context): Context {
  return { ...context, nesting: context.nesting + 1, lists: 0 };
}

function addContent(element: HtmlElement, style: Style, context: Context, out: BlockBuilder): void {
  const { tag, children } = element;
  const isBlock =
    (BLOCK.test(tag) || /^(?:li|blockquote)$/.test(tag)) && !style("display").startsWith("inline");
  // Paragraphs on a web page are spaced apart. In a word processor, users add blank lines themselves.
  const isTight =
    context.isFromField ||
    /^0(?![.\d]*[1-9])/.test(style("margin-bottom") || style("margin").split(/\s+/).at(2) || style("margin"));
  const isSpaced =
    (tag === "p" || HEADING.test(tag)) && !isTight && !element.attributes.get("class")?.startsWith("Mso");
  if (isSpaced) out.addGap();
  else if (isBlock) out.endLine();
  for (const child of tag === "q" ? ["“", ...children, "”"] : children) add(child, context, out);
  if (tag === "p" && context.isFromField && children.length === 0) out.breakLine();
  else if (isSpaced && tag === "p") out.addGap();
  else if (isBlock) out.endLine();
}

/** Other images are left out. */
function emojiOf({ attributes }: HtmlElement): string {
  const text = attributes.get("data-stringify-emoji") ?? attributes.get("alt") ?? "";
  return EMOJI.test(text) ? text : "";
}

function checkbox(isChecked: boolean): string {
  return isChecked ? "[x] " : "[ ] ";
}

function codeBlock(element: HtmlElement, { rules }: Context): Node[] {
  const lines = new BlockBuilder(true);
  const addCode = (node: HtmlNode): void => {
    if (!isElement(node)) lines.addVerbatim(node.replaceAll("\u00a0", " "), []);
    else if (node.tag === "br") lines.breakLine();
    else if (node.tag !== "button" && !isHidden(node, styleOf(node, rules))) {
      if (BLOCK.test(node.tag)) lines.endLine();
      node.children.forEach(addCode);
      if (BLOCK.test(node.tag)) lines.endLine();
    }
  };
  addCode(element);
  const text = lines
    .finish()
    .map((line) => line.textContent)
    .join("\n");
  const classes = [element, ...findAll(element, /^code$/)]
    .map(({ attributes }) => attributes.get("class"))
    .join(" ");
  const language =
    element.attributes.get("data-language") ?? /\blang(?:uage)?-([\w+#.-]+)/.exec(classes)?.[1] ?? "";
  return text === "" ? [] : [code_block.create({ language }, schema.text(text))];
}

function addList(list: HtmlElement, context: Context, out: BlockBuilder): void {
  const bracketed = list.attributes.get("class") === "bracketed";
  let number = integer(list.attributes.get("start")) ?? 1;
  for (const child of list.children) {
    if (!isElement(child) || child.tag !== "li") {
      add(child, { ...context, lists: context.lists + 1, keepsSpaces: false }, out);
      continue;
    }
    const style = styleOf(child, context.rules);
    if (isHidden(child, style)) continue;
    const { attributes } = child;
    const level = integer(attributes.get("data-aria-level") ?? attributes.get("aria-level"));
    const indent = integer(attributes.get("data-stringify-indent"));
    number = integer(attributes.get("value")) ?? number;
    const place = {
      level: level ?? (indent ?? context.lists) + 1,
      number: list.tag === "ol" ? number : undefined,
      bracketed,
    };
    addItem(child, place, inherit(child, style, context), out);
    number += 1;
  }
}

function addItem(item: HtmlElement, place: ItemPlace, context: Context, out: BlockBuilder): void {
  const [first = paragraph.create(), ...rest] = blocksOf(item.children, nested(context));
  // Google Docs marks a task with an attribute, and our own messages with a symbol.
  const symbol = /^[☐☑] /.exec(first.textContent)?.[0] ?? "";
  const checked =
    item.attributes.get("aria-checked") ?? (symbol === "" ? undefined : String(symbol === "☑ "));
  const line =
    checked === undefined || first.type !== paragraph
      ? first
      : first.copy(first.content.cut(symbol.length).addToStart(schema.text(checkbox(checked === "true"))));
  out.addItem({ ...place, level: Math.min(place.level, NESTING_MAX) }, [line, ...rest]);
}

/** Word writes an item as a paragraph that starts with its bullet or number as text. */
function addWordItem(item: HtmlElement, style: Style, context: Context, out: BlockBuilder): void {
  let marker = "";
  const withoutMarker = (element: HtmlElement): HtmlElement => {
    const isMarker = styleOf(element, context.rules)("mso-list") === "ignore";
    if (isMarker) marker = textOf(element).trim().slice(-20);
    const children = element.children.map((child) => (isElement(child) ? withoutMarker(child) : child));
    return { ...element, children: isMarker ? [] : children };
  };
  const content = withoutMarker(item);
  const level = integer(/level(\d)/.exec(style("mso-list"))?.[1]) ?? 1;
  const number = integer(/(\d+)[.)]?$/.exec(marker)?.[1]);
  // Our lists count only with digits, so "a." and "iv." stay as the start of a bullet's text.
  if (number === undefined && /[.)]$/.test(marker)) content.children.unshift(`${marker} `);
  addItem(content, { level, number, bracketed: marker.endsWith(")") }, context, out);
}

/** Not a single cell or column, and not the layout of an email. */
function isDataTable(table: HtmlElement): boolean {
  return (
    table.attributes.get("role") !== "presentation" &&
    findAll(table, /^table$/).length === 0 &&
    findAll(table, /^tr$/).some((row) => findAll(row, /^t[dh]$/).length > 1)
  );
}

function addTable(table: HtmlElement, context: Context, out: BlockBuilder): void {
  const visible = (elements: readonly HtmlElement[], outer: Context) =>
    elements.flatMap((element) => {
      const style = styleOf(element, context.rules);
      return isHidden(element, style) ? [] : { element, style, inner: inherit(element, style, outer) };
    });
  const rows = visible(findAll(table, /^tr$/), context).map((row) =>
    visible(findAll(row.element, /^t[dh]$/), row.inner).map(
      ({ element: { attributes, children }, style, inner }) => ({
        blocks: blocksOf(children, inner),
        columns: integer(attributes.get("colspan")) ?? 1,
        rows: integer(attributes.get("rowspan")) ?? 1,
        isRightAligned: (style("text-align") || attributes.get("align")) === "right",
      }),
    ),
  );
  for (const caption of findAll(table, /^caption$/)) add(caption, context, out);
  out.addGap();
  out.addBlocks(tableSource(rows));
  out.addGap();
}

function integer(text: string | undefined): number | undefined {
  return /^\d{1,4}$/.test(text ?? "") ? Number(text) : undefined;
}
