// Generates messages full of Markdown's signs, each with what its source would show.

import { picker } from "../../bench/team/pacing.mjs";

/** @typedef {Record<string, any>} Json */
/** @typedef {{text: string, styles: string[], url?: string}} Run */
/** @typedef {{fields: Json, runs: Run[]}} Sample */

const WORDS = "a bc Def 7 é 日本 🔥 www.a.example http://a.example/ a@b.example".split(" ");
const PUNCTUATION = [..."#>-+|[]()!.,/\\\"'$%&<=•", "&amp;", "](", "](https://a.example)", "](#/rooms/1)"];
const SIGNS = "* * ** *** _ _ __ ~ ~~ ` `` ```".split(" ");
const LINE_STARTS = ["# ", "## ", "- ", "+ ", "• ", "1. ", "2. ", "1) ", "---", "-|-", "[x] ", "  "];
const SPACES = [" ", " ", " ", " ", " ", "\t", "\u00a0"];
const BREAKS = ["\n", "\n", "\n\n", "\n> ", "\n* ", ...LINE_STARTS.map((start) => `\n${start}`)];
const INLINE = [...WORDS, ...WORDS, ...PUNCTUATION, ...SIGNS, ...SIGNS, ...SPACES, ...SPACES];
const ANY = [...INLINE, ...BREAKS];
/** Slack shows these as typed, even inside formatting. */
const AS_TYPED = ["$_.Name", "a_b_c", "2*3*4", "**a**", "__a__", "~~a~~", "a * b", "it`s"];
const URLS = ["", "_a_", "a(b)", "a)", "?a=1&b=*", "日本", "a."].map((path) => `https://c.example/${path}`);
const MRKDWN_SIGNS = { strike: "~", italic: "_", bold: "*" };

/** @type {(text: string) => string} */
const escaped = (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
/** @type {(text: string) => Run} */
const plain = (text) => ({ text, styles: [] });

export class RandomTexts {
  /** @param {number} seed */
  constructor(seed) {
    this.pick = picker(seed);
  }

  /** @type {<T>(make: (index: number) => T) => T[]} */
  #some(make) {
    return Array.from({ length: this.pick([1, 1, 2, 3, 4]) }, (_, index) => make(index));
  }

  /** @type {(pieces: string[]) => string} */
  #text(pieces) {
    return this.#some(() => this.#some(() => this.pick(pieces)))
      .flat()
      .join("");
  }

  /** @type {(names: string[]) => string[]} */
  #styles(names) {
    return names.filter(() => this.pick([true, false, false, false, false]));
  }

  /** Adds what the elements show to `runs`. @type {(runs: Run[]) => Json[]} */
  #elements(runs) {
    const elements = this.#some(() => {
      const styles = this.#styles(["bold", "code", "italic", "strike"]);
      const style = Object.fromEntries(styles.map((name) => [name, true]));
      const url = this.pick([undefined, undefined, undefined, this.pick(URLS)]);
      const text = url ? this.pick([undefined, `${this.#text(INLINE)}a`]) : this.#text(ANY);
      runs.push({ text: text ?? url, styles, url });
      return { type: url ? "link" : "text", text, url, style };
    });
    runs.push(plain("\n"));
    return elements;
  }

  /** @returns {Sample} */
  richText() {
    const runs = [];
    const elements = this.#some(() => {
      const kind = this.pick(["section", "section", "section", "quote", "list", "preformatted"]);
      const type = `rich_text_${kind}`;
      if (kind === "preformatted") {
        const text = this.#text(ANY);
        runs.push({ text, styles: ["block"] }, plain("\n"));
        return { type, border: this.pick([0, 0, 1]), elements: [{ type: "text", text }] };
      }
      if (kind !== "list") return { type, elements: this.#elements(runs) };
      const [style, offset] = [this.pick(["bullet", "ordered"]), this.pick([0, 0, 2, 98])];
      const items = this.#some((index) => {
        runs.push(plain(style === "bullet" ? "- " : `${offset + index + 1}. `));
        return { type: "rich_text_section", elements: this.#elements(runs) };
      });
      return { type, style, offset, indent: this.pick([0, 0, 1, 2]), elements: items };
    });
    return { fields: { text: "fallback", blocks: [{ type: "rich_text", elements }] }, runs };
  }

  /** Slack does not specify its grammar, so formatting here always has white space around it. @returns {Sample} */
  mrkdwn() {
    const runs = [];
    const parts = this.#some(() => {
      const before = this.pick([" ", "\t", `\n${this.pick(LINE_STARTS)} `]);
      const text = this.pick([this.#text([...WORDS, ...PUNCTUATION]), `a ${this.pick(AS_TYPED)} b`]);
      const url = this.pick([undefined, undefined, this.pick(URLS)]);
      const styles = /^[a-z]/.test(text) ? this.#styles(Object.keys(MRKDWN_SIGNS)) : this.#styles(["bold"]);
      runs.push(plain(before), { text, styles, url });
      const content = url ? `<${escaped(url)}|${escaped(text)}>` : escaped(text);
      return (
        before + styles.reduce((inner, name) => MRKDWN_SIGNS[name] + inner + MRKDWN_SIGNS[name], content)
      );
    });
    return { fields: { text: parts.join("") }, runs };
  }

  /** Each block is converted by itself, but their signs end up in one message. @returns {Sample} */
  plainBlocks() {
    const texts = this.#some(() => `${this.#text(ANY)} a`);
    const section = (text) => ({ type: "section", text: { type: "plain_text", text: escaped(text) } });
    return { fields: { blocks: texts.map(section) }, runs: [plain(texts.join("\n"))] };
  }

  /** CommonMark in which all punctuation is escaped. @returns {Sample} */
  commonMark() {
    const text = this.#text(ANY.filter((piece) => !/[\t•]/.test(piece))).replace(/^ +/gm, "");
    const message = text.replace(/[!-/:-@[-`{-~]/g, (sign) =>
      this.pick([`\\${sign}`, `&#${sign.charCodeAt(0)};`]),
    );
    return { fields: { message }, runs: [plain(text)] };
  }
}
