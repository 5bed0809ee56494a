// Parses the text of a line into bold, italic, struck, code and links.
//
// A sign that can be read in two ways stays as typed: `5*4`, `Kolleg*innen`, `snake_case`, `~20`,
// `\\server\_new`. So a sign formats only around whole words, and a backslash is only a backslash.
// Chinese, Japanese and Korean have no spaces around words, and Arabic and Hebrew attach "and" or "the" to
// them, so there a sign may touch the text around it.
// A sign without its counterpart is text. The time is linear in the length of the text.
//
// Tests: test/core/markdown/grammar.test.ts, test/core/markdown/scripts.test.ts

import { UNSPACED } from "../text/separators.ts";
import { addressAt, emailAround, safeAddress, URL_START } from "./address.ts";
import { RIGHT_TO_LEFT } from "./direction.ts";
import { BOUNDARY, FORCED_SIGN, LITERAL, withoutMarks } from "./marks.ts";

export type Inline =
  | { kind: "text"; text: string }
  | { kind: "code"; text: string }
  | { kind: "emphasis" | "strong" | "strike"; children: readonly Inline[] }
  | { kind: "link"; address: string; children: readonly Inline[] };

/**
 * A UTF-16 unit of a script without spaces, or of its punctuation. U+D840 to U+D8BF start rare Han characters. Before a
 * sign, their second half counts as an emoji.
 */
const SPACELESS = new RegExp(`${UNSPACED}|[\u3001-\u3004\ufe00-\ufe0e\ufe30-\ufe4f\uff01-\uff65\\ud840-\\ud8bf]`, "u");
const OPENING = /[\p{Ps}\p{Pi}]/u;
/** Punctuation that never starts formatted text. */
const CLOSING = /[\p{Pe}\p{Pf},.;:!?、。，．；：！？،؛؟]/u;
/** Before a sign that opens: brackets, quotation marks, other signs, CJK punctuation, emoji. */
const BEFORE = /[([{"'„“”‚‘«»‹›¿¡…،؛؟־\u200e\u200f*_~–—\-\u2600-\u27bf\u3000-\u303f\ufe0f\uff00-\uff0f\uff1a-\uff20\ud800-\udfff]/u;
/** After a sign that follows one of them, so that `"*.ts"` and `-_-` stay as typed. */
const BEGINS = /[\p{L}\p{M}\p{N}\p{Sc}\p{So}@#＠＃*_~`[「『（【《〈〔［“\ud800-\udfff]/u;
/** After a sign that closes. In `__init__.py` and `*.png,*.jpg` the point belongs to a name. */
const AFTER =
  /$|\.(?![\p{L}\p{N}_])|[\s)\]}"'„“”‚‘’«»‹›,;:!?…،؛؟۔।॥־\u200e\u200f|*_~–—\-\u2600-\u27bf\u3000-\u303f\uff00-\uff0f\uff1a-\uff20]|\p{Extended_Pictographic}/uy;
const AFTER_SLASH = /\/(?=[\p{L}*])/uy;
/** What a sign formats has more than signs: `*.*` and `(*_*)` do not. */
const HAS_CONTENT = /[\p{L}\p{N}\p{Extended_Pictographic}]/u;
/** Within a word only bold, and only letters: `**A**ge`, `**new**er`, but not `2**n**2`. */
const BOLD_LETTERS = /(?:(?<![\p{L}\p{N}_*])\*\*[\p{L}\p{M}]+|(?<=\p{L})\*\*[\p{L}\p{M}]{2,})\*\*(?!\*)/uy;
const BLANK_LINE = /(\n[^\S\n]*\n)/;

const TOKEN = new RegExp(
  [
    `${LITERAL}[*_~\`[\\]]`,
    FORCED_SIGN.source,
    "`+",
    "\\*+|_+|~+",
    "(?<!\\S)!\\[|\\[|\\]",
    URL_START,
    "@",
  ].join("|"),
  "giu",
);

const KINDS: Readonly<Record<string, "emphasis" | "strong" | "strike">> = {
  "*": "emphasis",
  _: "emphasis",
  "**": "strong",
  __: "strong",
  "~": "strike",
  "~~": "strike",
};

export function inlines(text: string): readonly Inline[] {
  // Nothing spans a blank line.
  return merged(
    text
      .split(BLANK_LINE)
      .flatMap((part, index) => (index % 2 === 0 ? new Line(part).parse() : [textOf(part)])),
  );
}

/** A sign that may open something. Its text node is replaced when the counterpart is found. */
interface Opener {
  index: number;
  node: Inline;
  end: number;
}

class Line {
  private readonly nodes: Inline[] = [];
  /** Where the text begins that is not in `nodes` yet. */
  private start = 0;
  /** The last opener of each sign, so that nothing is nested in its own kind. */
  private readonly openers = new Map<string, Opener>();
  private brackets: Opener[] = [];
  /** Lengths of backticks that do not occur again. */
  private readonly unpaired = new Set<number>();
  private hasOddTildes: boolean | undefined;

  constructor(private readonly text: string) {}

  parse(): readonly Inline[] {
    for (const { 0: token, index } of this.text.matchAll(TOKEN)) {
      // Within code or an address.
      if (index < this.start) continue;
      const first = token[0] ?? "";
      if (first === LITERAL) continue;
      if (first === BOUNDARY) this.forced(token, index);
      else if (first === "`") this.code(token, index);
      else if ("*_~".includes(first)) this.sign(token, index);
      else if (token.endsWith("[")) this.brackets.push(this.open(token, index));
      else if (first === "]") this.link(index);
      else if (first === "@") this.email(index);
      else this.address(index);
    }
    this.flush(this.text.length);
    return this.nodes;
  }

  private flush(end: number): void {
    if (end > this.start) this.nodes.push(textOf(this.text.slice(this.start, end)));
    this.start = end;
  }

  private push(node: Inline, index: number, length: number): void {
    this.flush(index);
    this.nodes.push(node);
    this.start = index + length;
  }

  private open(sign: string, index: number): Opener {
    const node = textOf(sign);
    this.push(node, index, sign.length);
    return { index: this.nodes.length - 1, node, end: this.start };
  }

  private isOpen(opener: Opener | undefined): opener is Opener {
    return opener !== undefined && this.nodes[opener.index] === opener.node;
  }

  /** The nodes since the opener, which are removed together with it. */
  private take({ index }: Opener): readonly Inline[] {
    return merged(this.nodes.splice(index).slice(1));
  }

  private code(ticks: string, index: number): void {
    const { length } = ticks;
    if (length === 1 && isApostrophe(this.text[index - 1] ?? "", this.text[index + 1] ?? "")) return;
    if (this.unpaired.has(length)) return;
    const runs = /`+/g;
    runs.lastIndex = index + length;
    let run = runs.exec(this.text);
    while (run !== null && run[0].length !== length) run = runs.exec(this.text);
    if (run === null) {
      this.unpaired.add(length);
      return;
    }
    let code = this.text.slice(index + length, run.index);
    if (code.trim() === "") return;
    // The spaces of `` `a` `` only keep the backticks apart.
    if (length > 1 && code.startsWith(" ") && code.endsWith(" ")) code = code.slice(1, -1);
    this.push({ kind: "code", text: code }, index, run.index + length - index);
  }

  /** Opens and closes in turn, whatever is around it. */
  private forced(token: string, index: number): void {
    const opener = this.openers.get(token);
    const kind = KINDS[withoutMarks(token)];
    if (kind !== undefined && this.isOpen(opener)) {
      this.flush(index);
      this.push({ kind, children: this.take(opener) }, index, token.length);
    } else this.openers.set(token, this.open(token, index));
  }

  private sign(run: string, index: number): void {
    const char = run[0] ?? "";
    if (run.length > (char === "~" ? 2 : 3)) return;
    if (run === "**" && this.boldLetters(index)) return;
    const signs = run.length === 3 ? [char + char, char] : [run];
    // In `**a *b***`, the sign that was opened last closes first.
    const of = (sign: string) => this.openers.get(sign)?.end ?? 0;
    signs.sort((a, b) => of(b) - of(a));
    let at = index;
    const rest: string[] = [];
    for (const sign of signs) {
      if (this.canClose(run, index) && this.close(sign, index, at)) at += sign.length;
      else rest.push(sign);
    }
    if (!this.canOpen(run, index)) return;
    // In `***a***`, bold is opened first.
    for (const sign of rest.sort((a, b) => b.length - a.length)) {
      this.openers.set(sign, this.open(sign, at));
      at += sign.length;
    }
  }

  /** Not if the sign ends bold text: in `**1章**と**2章**`, "と" is not bold. */
  private boldLetters(index: number): boolean {
    if (this.isOpen(this.openers.get("**")) && this.canClose("**", index)) return false;
    BOLD_LETTERS.lastIndex = index;
    const [found] = BOLD_LETTERS.exec(this.text) ?? [];
    if (found === undefined) return false;
    this.push({ kind: "strong", children: [textOf(found.slice(2, -2))] }, index, found.length);
    return true;
  }

  private canOpen(run: string, index: number): boolean {
    const before = this.text[index - 1] ?? " ";
    const next = this.text[index + run.length] ?? " ";
    if (/\s/.test(next)) return false;
    // `*.txt`, `~/bin`
    if (run.length === 1 && /[./]/.test(next)) return false;
    if (/[\s*_~]/.test(before)) return true;
    const touchesWord = SPACELESS.test(before) || (run.length > 1 && RIGHT_TO_LEFT.test(before));
    if (run === "**" && (touchesWord || SPACELESS.test(next))) return !CLOSING.test(next);
    if (!BEGINS.test(next)) return false;
    if (BEFORE.test(before)) return true;
    return run.startsWith("*") ? touchesWord || before === "/" : run === "~~" && touchesWord;
  }

  private canClose(run: string, index: number): boolean {
    const last = this.text[index - 1] ?? " ";
    // `**/node_modules/**`
    if (/[\s/,]/.test(last)) return false;
    const end = index + run.length;
    // `~~5~~6`, `**Name:**Ann`
    if (run === "~~" || (run === "**" && /[:.!?]/.test(last) && /\p{L}/u.test(this.text[end] ?? "")))
      return true;
    if (run === "**" && SPACELESS.test(last) && !OPENING.test(last)) return true;
    if (matchesAt(AFTER, this.text, end)) return true;
    return (
      run.startsWith("*") &&
      (SPACELESS.test(this.text[end] ?? "") || matchesAt(AFTER_SLASH, this.text, end))
    );
  }

  /** `from`: where the sign begins, after others of the same run. */
  private close(sign: string, index: number, from: number): boolean {
    if (sign.length === 2) this.swap(sign);
    const opener = this.openers.get(sign);
    this.openers.delete(sign);
    const kind = KINDS[sign];
    if (kind === undefined || !this.isOpen(opener)) return false;
    const content = this.text.slice(opener.end, index);
    // `__init__` is a name.
    if (!HAS_CONTENT.test(content) || (sign === "__" && /^\w+$/.test(content))) return false;
    if (sign === "~~" && this.isDrawl(opener, index)) return false;
    this.flush(from);
    this.nodes.push({ kind, children: this.take(opener) });
    this.start = from + sign.length;
    return true;
  }

  /** Tildes after a word also lengthen it, as in `好的~~谢谢~~`. Then the last ones end the phrase, or have no partner. */
  private isDrawl(opener: Opener, index: number): boolean {
    const isLetter = (char = "") => /\p{L}/u.test(char) && SPACELESS.test(char);
    if (!isLetter(this.text[opener.end - 3]) || !isLetter(this.text[index - 1])) return false;
    this.hasOddTildes ??= this.text.split(/~{2,}/).length % 2 === 0;
    return this.hasOddTildes || !/[\p{L}\p{N}\p{Ps}、。，]/u.test(this.text[index + 2] ?? "");
  }

  /** In `***a** b*`, the first of the three signs is the single one. */
  private swap(sign: string): void {
    const outer = this.openers.get(sign);
    const inner = this.openers.get(sign.slice(1));
    if (!this.isOpen(outer) || !this.isOpen(inner) || inner.index !== outer.index + 1) return;
    [this.nodes[outer.index], this.nodes[inner.index]] = [inner.node, outer.node];
    this.openers.set(sign, { ...inner, node: outer.node });
    this.openers.set(sign.slice(1), { ...outer, node: inner.node });
  }

  /** `[text](address)`. Other brackets are text. */
  private link(index: number): void {
    const opener = this.brackets.pop();
    if (!this.isOpen(opener) || opener.end === index) return;
    LINK.lastIndex = index + 1;
    const [target, typed, own] = LINK.exec(this.text) ?? [];
    const address = typed === undefined ? own : safeAddress(typed);
    if (target === undefined || address === undefined) return;
    this.flush(index);
    this.nodes.push({ kind: "link", address, children: withoutLinks(this.take(opener)) });
    this.start = index + 1 + target.length;
    // No link contains a link.
    this.brackets = [];
  }

  private address(index: number): void {
    const { typed, address } = addressAt(this.text, index);
    const text = textOf(typed);
    this.push(
      address === undefined ? text : { kind: "link", address, children: [text] },
      index,
      typed.length,
    );
  }

  private email(index: number): void {
    const found = emailAround(this.text, index, this.start);
    if (found === undefined) return;
    const children = [textOf(found.typed)];
    this.push({ kind: "link", address: found.address, children }, found.index, found.typed.length);
  }
}

/** An address in parentheses, which may contain pairs of them. Imports link to a room or message without a host. */
const LINK = /\(((?:https?:|mailto:)[^\s()<>]*(?:\([^\s()<>]*\)[^\s()<>]*)*)\)|\((#\/rooms\/\d+(?:\/\d+)?)\)/iy;

/** A backtick that is typed as an apostrophe or a Hebrew geresh: "How`s it going, what`s up?" */
function isApostrophe(before: string, next: string): boolean {
  if (!/\p{L}/u.test(before) || SPACELESS.test(before)) return false;
  return !RIGHT_TO_LEFT.test(before) || !/[!-~]/.test(next) || CLOSING.test(next);
}

function matchesAt(pattern: RegExp, text: string, at: number): boolean {
  pattern.lastIndex = at;
  return pattern.test(text);
}

function textOf(text: string): Inline {
  return { kind: "text", text: withoutMarks(text) };
}

function withoutLinks(parts: readonly Inline[]): readonly Inline[] {
  return merged(
    parts.flatMap((part): readonly Inline[] => {
      if (part.kind === "link") return part.children;
      return "children" in part ? [{ ...part, children: withoutLinks(part.children) }] : [part];
    }),
  );
}

/** Joins neighbouring texts: an unused sign may be a part of a name. */
function merged(parts: readonly Inline[]): readonly Inline[] {
  const result: Inline[] = [];
  for (const part of parts) {
    const last = result.at(-1);
    if (part.kind === "text" && last?.kind === "text")
      result[result.length - 1] = { kind: "text", text: last.text + part.text };
    else result.push(part);
  }
  return result;
}
