// Parses clipboard HTML into plain objects, so that nothing in it can run or load.
//
// The browser's parser is not an option: Trusted Types block it, and each inline style would violate the CSP. A full
// parser library would add 22 kB to the first visit. Programs write the clipboard's HTML, so it is mostly well formed.

export interface HtmlElement {
  tag: string;
  attributes: ReadonlyMap<string, string>;
  children: HtmlNode[];
}

export type HtmlNode = HtmlElement | string;

/** Far more than the longest message needs. */
const TOKENS_MAX = 100_000;
/** Deeper elements are ignored, and their text goes to the deepest one. */
const DEPTH_MAX = 100;

/** A comment, a declaration or one of Word's conditions, the start of a tag, or text. */
const TOKEN = /<!--.*?(?:-->|$)|<[!?][^>]*>?|<(\/?)([a-z][^\s/>]*)|(<?[^<]*)/isy;
const ATTRIBUTE = /[\s/]*(?:(>|$)|([^\s/>][^\s/>=]*)(?:\s*=\s*(?:"([^"]*)"?|'([^']*)'?|([^\s>]*)))?)/y;

const VOID = /^(?:area|base|br|col|embed|hr|img|input|link|meta|source|track|wbr)$/;
/** Elements whose content is not HTML. */
const RAW = /^(?:script|style|textarea|title|iframe|noscript|noembed|noframes|xml)$/;

/** End tags that may be left out: a `start` tag ends an `open` element, unless a `scope` element lies between them. */
const IMPLIED_ENDS = [
  { start: /^(?:p|div|[uod]l|h[1-6]|pre|table|blockquote|hr)$/, open: /^p$/, scope: /^(?:t[dh]|li)$/ },
  { start: /^li$/, open: /^li$/, scope: /^[uo]l$/ },
  { start: /^t[dh]$/, open: /^t[dh]$/, scope: /^table$/ },
  { start: /^tr$/, open: /^tr$/, scope: /^table$/ },
];

/** Returns undefined if the HTML is too large. `css` is the content of its style sheets. */
export function parseHtml(html: string): { root: HtmlElement; css: string } | undefined {
  const root: HtmlElement = { tag: "", attributes: new Map(), children: [] };
  const open = [root];
  const append = (element: HtmlElement) => {
    open.at(-1)?.children.push(element);
    if (!VOID.test(element.tag) && open.length < DEPTH_MAX) open.push(element);
  };
  let css = "";
  for (let at = 0, count = 0; at < html.length; count += 1) {
    if (count === TOKENS_MAX) return undefined;
    TOKEN.lastIndex = at;
    const [token = "", slash, name, text] = TOKEN.exec(html) ?? [];
    at += token.length;
    if (text !== undefined) open.at(-1)?.children.push(decode(text.replace(/\r\n?/g, "\n")));
    if (name === undefined) continue;
    const tag = name.toLowerCase();
    const { attributes, end } = readAttributes(html, at);
    at = end;
    if (slash === "/") {
      const index = open.findLastIndex((element) => element.tag === tag);
      if (index > 0) open.length = index;
    } else if (RAW.test(tag)) {
      const endTag = new RegExp(`</${tag}|$`, "gi");
      endTag.lastIndex = at;
      at = endTag.exec(html)?.index ?? html.length;
      if (tag === "style") css += html.slice(end, at);
    } else {
      closeImplied(open, tag);
      // Excel's fragment starts inside the table.
      if (tag === "tr" && !open.some((element) => element.tag === "table"))
        append({ tag: "table", attributes: new Map(), children: [] });
      append({ tag, attributes, children: [] });
    }
  }
  return { root, css };
}

function readAttributes(html: string, start: number): { attributes: Map<string, string>; end: number } {
  const attributes = new Map<string, string>();
  ATTRIBUTE.lastIndex = start;
  for (let found = ATTRIBUTE.exec(html); found?.[2] !== undefined; found = ATTRIBUTE.exec(html))
    attributes.set(found[2].toLowerCase(), decode(found[3] ?? found[4] ?? found[5] ?? ""));
  return { attributes, end: ATTRIBUTE.lastIndex };
}

function closeImplied(open: HtmlElement[], tag: string): void {
  const rule = IMPLIED_ENDS.find(({ start }) => start.test(tag));
  if (rule === undefined) return;
  const index = open.findLastIndex((element) => rule.open.test(element.tag) || rule.scope.test(element.tag));
  if (rule.open.test(open[index]?.tag ?? "")) open.length = index;
}

/** Browsers write only the first six. The others come from office programs and web apps. */
const ENTITIES = new Map(
  (
    "amp& lt< gt> quot\" apos' nbsp\u00a0 shy\u00ad ensp\u2002 emsp\u2003 thinsp\u2009 zwnj\u200c zwj\u200d lrm\u200e " +
    "rlm\u200f ndash– mdash— lsquo‘ rsquo’ sbquo‚ ldquo“ rdquo” bdquo„ laquo« raquo» hellip… bull• middot· euro€ pound£ " +
    "yen¥ cent¢ copy© reg® trade™ deg° plusmn± times× divide÷ minus− ne≠ le≤ ge≥ larr← rarr→ sect§ para¶ microµ " +
    "iexcl¡ iquest¿ szligß aeligæ AEligÆ oeligœ OEligŒ oslashø OslashØ"
  )
    .split(" ")
    .map((entry) => [entry.slice(0, -1), entry.slice(-1)]),
);
/** `&eacute;` is a letter and the name of its accent. */
const ACCENTS = new Map(
  Object.entries({
    grave: 0x300,
    acute: 0x301,
    circ: 0x302,
    tilde: 0x303,
    uml: 0x308,
    ring: 0x30a,
    cedil: 0x327,
  }),
);

function decode(text: string): string {
  return text.replace(
    /&(?:#(\d{1,7}|x[\da-f]{1,6})|([a-z]{2,8}));/gi,
    (entity, number?: string, name = "") => {
      const code = Number(`0${number}`);
      if (number !== undefined) return code > 0 && code <= 0x10ffff ? String.fromCodePoint(code) : "\ufffd";
      const accent = ACCENTS.get(name.slice(1));
      return ENTITIES.get(name) ?? (accent ? (name[0] + String.fromCharCode(accent)).normalize() : entity);
    },
  );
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
