// Parses clipboard HTML into plain objects, so that nothing in it can run or load. The browser's parser is not an
// option: Trusted Types block it, and each inline style would violate the CSP.

import { Parser } from "htmlparser2";

export interface HtmlElement {
  tag: string;
  attributes: ReadonlyMap<string, string>;
  children: HtmlNode[];
}

export type HtmlNode = HtmlElement | string;

/** More than the longest message needs. Of larger HTML, only the text is pasted. */
const ELEMENTS_MAX = 10_000;
/** With the elements that are ignored, which cost only their parsing. */
const TAGS_MAX = 50_000;
/** Deeper elements are ignored, and their text goes to the deepest one. */
const DEPTH_MAX = 100;
/** Elements whose content readers never see. */
const HIDDEN = /^(?:script|style|textarea|title|iframe|noscript|noembed|noframes|xml)$/;

/** Returns undefined if the HTML is too large. `css` is the content of its style sheets. */
export function parseHtml(html: string): { root: HtmlElement; css: string } | undefined {
  const newElement = (tag: string, attributes = {}): HtmlElement => ({
    tag,
    attributes: new Map(Object.entries(attributes)),
    children: [],
  });
  const root = newElement("");
  /** For each open tag, the element that takes its content. */
  const open: HtmlElement[] = [];
  let css = "";
  let [tags, elements] = [0, 0];
  const isTooLarge = () => tags > TAGS_MAX || elements > ELEMENTS_MAX;
  const parser = new Parser({
    onopentag(tag, attributes) {
      tags += 1;
      if (isTooLarge()) return parser.pause();
      const parent = open.at(-1) ?? root;
      const element = newElement(tag, attributes);
      const isTooDeep = open.length >= DEPTH_MAX;
      if (!HIDDEN.test(tag) && !isTooDeep) {
        parent.children.push(element);
        elements += 1;
      }
      open.push(isTooDeep && !HIDDEN.test(tag) ? parent : element);
    },
    ontext(text) {
      const { tag, children } = open.at(-1) ?? root;
      if (tag === "style") css += text;
      // The parser reports each entity as a text of its own.
      else children.push(typeof children.at(-1) === "string" ? children.pop() + text : text);
    },
    onclosetag: () => open.pop(),
  });
  // Excel's fragment starts inside the table.
  const isInTable = /<(tr|table)\b/i.exec(html)?.[1]?.toLowerCase() === "tr";
  // LibreOffice ends its HTML with a NUL.
  const cleaned = html.replace(/\r\n?/g, "\n").replaceAll("\0", "");
  parser.end(isInTable ? cleaned.replace(/<tr\b/i, "<table>$&") : cleaned);
  return isTooLarge() ? undefined : { root, css };
}

export function isElement(node: HtmlNode | undefined): node is HtmlElement {
  return typeof node === "object";
}

/** The outermost elements below `element` whose tag matches. */
export function findAll(element: HtmlElement, tag: RegExp): HtmlElement[] {
  return element.children
    .filter(isElement)
    .flatMap((child) => (tag.test(child.tag) ? child : findAll(child, tag)));
}

export function textOf(node: HtmlNode): string {
  return isElement(node) ? node.children.map(textOf).join("") : node;
}
