// Reads the formatting of a pasted element from its tag and its CSS.

import type { Mark, MarkType } from "prosemirror-model";

import { safeAddress } from "../../../core/markdown/address.ts";
import { type HtmlElement, textOf } from "./html-tree.ts";
import { schema } from "./schema.ts";

const { strong, em, strike, code, link } = schema.marks;

/** Returns the value of a CSS property in lower case, or "". */
export type Style = (property: string) => string;

/** Real rules are a few hundred characters long. */
const CSS_CHARS_MAX = 4_000;
const MONOSPACE = /monospace|\bmono\b|courier|consolas|menlo|monaco/i;

/** The declarations for each class name. Excel and macOS format with rules such as `.xl65 {…}` and `span.s1 {…}`. */
export function classRules(css: string): Map<string, string> {
  const rules = new Map<string, string>();
  for (const rule of css.split("}")) {
    const [selectors = "", declarations = ""] = rule.slice(0, CSS_CHARS_MAX).split("{");
    for (const selector of selectors.replace("<!--", "").split(",")) {
      const name = /^\w*\.([\w-]+)$/.exec(selector.trim())?.[1];
      if (name !== undefined) rules.set(name, declarations);
    }
  }
  return rules;
}

export function styleOf({ attributes }: HtmlElement, rules: ReadonlyMap<string, string>): Style {
  const classes = (attributes.get("class") ?? "").split(/\s+/, 4).map((name) => rules.get(name) ?? "");
  const values = new Map<string, string>();
  for (const declaration of [...classes, attributes.get("style") ?? ""].join(";").toLowerCase().split(";")) {
    const [property = "", value] = declaration.split(":");
    if (value !== undefined) values.set(property.trim(), value.trim());
  }
  return (property) => values.get(property) ?? "";
}

export function isHidden({ tag, attributes }: HtmlElement, style: Style): boolean {
  return (
    // `rt` and `rp` are the reading aids above Japanese and Chinese characters.
    /^(?:template|svg|object|video|audio|select|annotation|rt|rp)$/.test(tag) ||
    attributes.has("hidden") ||
    style("display") === "none" ||
    style("mso-hide") === "all"
  );
}

export function isMonospace(style: Style): boolean {
  return MONOSPACE.test(style("font-family") + style("font"));
}

/** CSS wins over the tag: Google Docs wraps everything in `<b style="font-weight:normal">`. */
export function marksOf(element: HtmlElement, style: Style, outer: readonly Mark[]): readonly Mark[] {
  const { tag } = element;
  let marks = outer;
  const apply = (type: MarkType, isOn: boolean, isOff = false) => {
    if (isOff) marks = type.removeFromSet(marks);
    else if (isOn) marks = type.create().addToSet(marks);
  };
  const weight = style("font-weight");
  const isBold =
    /^(?:b|strong)$/.test(tag) || /^(?:bold|[6-9]\d\d)/.test(weight) || /\bbold\b/.test(style("font"));
  apply(strong, isBold, /^(?:normal|lighter|[1-4]\d\d)/.test(weight));
  const slant = style("font-style");
  apply(em, /^(?:i|em)$/.test(tag) || /italic|oblique/.test(slant + style("font")), slant === "normal");
  const decoration = style("text-decoration") + style("text-decoration-line");
  apply(strike, /^(?:s|strike|del)$/.test(tag) || decoration.includes("line-through"));
  const hasCodeFont =
    tag === "span" ? isMonospace(style) : MONOSPACE.test(element.attributes.get("face") ?? "");
  apply(code, /^(?:code|kbd|samp|tt)$/.test(tag) || hasCodeFont);
  const href =
    tag === "a" && !isMention(element) ? safeAddress(element.attributes.get("href") ?? "") : undefined;
  return href === undefined ? marks : link.create({ href }).addToSet(marks);
}

/** Slack's mentions and our own `#room` are links on the page, and plain text in a message. */
function isMention(anchor: HtmlElement): boolean {
  const isSlack = /\bc-(?:member_slug|mrkdwn__(?:channel|subteam))/.test(
    anchor.attributes.get("class") ?? "",
  );
  return (
    isSlack || (/#\/rooms\/\d+$/.test(anchor.attributes.get("href") ?? "") && textOf(anchor).startsWith("#"))
  );
}

/** Markdown has no superscript or subscript, and 10² must not become 102. */
export function scriptDigits({ tag }: HtmlElement, style: Style): string | undefined {
  const position = style("vertical-align");
  if (tag === "sup" || position === "super") return "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻";
  return tag === "sub" || position === "sub" ? "₀₁₂₃₄₅₆₇₈₉₊₋₋" : undefined;
}

export function withScriptDigits(text: string, digits: string | undefined): string {
  if (digits === undefined || !/^[\d+−-]+$/.test(text)) return text;
  return text.replace(/./g, (char) => digits.charAt("0123456789+−-".indexOf(char)));
}
