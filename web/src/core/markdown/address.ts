// Finds addresses in a text, and decides which links can be clicked.
// Tests: test/core/markdown/address.test.ts

import { UNSPACED } from "../text/separators.ts";

const SCHEMES = new Set(["http:", "https:", "mailto:"]);

/** The normalized URL, or nothing if it is invalid or has another scheme. */
export function safeAddress(text: string): string | undefined {
  try {
    // Without a base, relative URLs are invalid: they would lead into this page.
    const address = new URL(text);
    if (!SCHEMES.has(address.protocol)) return undefined;
    // `https://good.example@evil.example` looks like a link to good.example.
    if (address.username !== "" || address.password !== "") return undefined;
    return address.href;
  } catch {
    return undefined;
  }
}

/**
 * The characters of an address. Typographic quotation marks and the punctuation of Chinese, Japanese
 * and Arabic end it: users do not type them into one, and no space separates them from it. So do marks
 * of the direction of text, and those of marks.ts.
 */
const ADDRESS =
  /[^\s<>"`\\„“”‚‘’«»‹›…،؛؟۔\u200b\u200e\u200f\u202a-\u202e\u2066-\u206b\u3000-\u3004\u3008-\u303f\uff00-\uff0f\uff1a-\uff20\uff3b-\uff40\uff5b-\uff65]+/uy;
/**
 * The part of a URL before a sentence continues without a space: after the host name, as in `a.example에서`, or after a
 * formatting sign. A path may contain any script.
 */
const BEFORE_SENTENCE = new RegExp(
  `^(?:https?://)?[a-z\\d.-]+(?:\\.[a-z]{2,}|:\\d+)(?=${UNSPACED}(?![^./]*\\.[a-z]))|^.*?(?=(?:\\*{1,3}|~~)${UNSPACED})`,
  "iu",
);
/** At the end they belong to the sentence. */
const PUNCTUATION = ".,;:!?'*_~|([{";
const PAIRS: Readonly<Record<string, string>> = { "(": ")", "[": "]", "{": "}" };

/** The address that begins there with `https://`, `http://` or `www.`, undefined if it is unsafe. */
export function addressAt(text: string, index: number): { typed: string; address: string | undefined } {
  ADDRESS.lastIndex = index;
  const [word = ""] = ADDRESS.exec(text) ?? [];
  const found = BEFORE_SENTENCE.exec(word)?.[0] ?? word;
  let end = balanced(found);
  while (PUNCTUATION.includes(found[end - 1] ?? " ")) end -= 1;
  const typed = found.slice(0, end);
  return { typed, address: safeAddress(/^www/i.test(typed) ? `http://${typed}` : typed) };
}

/** The length up to the first closing bracket that was not opened, as in "(see https://a.example)". */
function balanced(address: string): number {
  const expected: (string | undefined)[] = [];
  for (const { 0: char, index } of address.matchAll(/[()[\]{}]/g)) {
    if (char in PAIRS) expected.push(PAIRS[char]);
    else if (expected.pop() !== char) return index;
  }
  return address.length;
}

// Latin, Greek and Cyrillic: an address in a Chinese sentence has no space around it.
const LOCAL = /[a-z0-9\u00c0-\u052f][a-z0-9\u00c0-\u052f_.+-]*$/i;
const LOCAL_MAX = 64;
/** The last part begins with letters: `react@18.2.0` is a version, and `icon@2x.png` a file. */
const DOMAIN =
  /(?!\dx\.)(?:[a-z0-9\u00c0-\u052f-]+\.)+[a-z\u00c0-\u052f]{2,}(?![a-z0-9\u00c0-\u052f_-]|[:/]\S)/iy;

/** The e-mail address around the `@` at `at`. Not `git@host.example:path`, `@ann@social.example`. */
export function emailAround(
  text: string,
  at: number,
  from: number,
): AutoLink | undefined {
  const local = LOCAL.exec(text.slice(Math.max(from, at - LOCAL_MAX), at))?.[0];
  DOMAIN.lastIndex = at + 1;
  const domain = local === undefined ? undefined : DOMAIN.exec(text)?.[0];
  if (local === undefined || domain === undefined) return undefined;
  const index = at - local.length;
  if (text[index - 1] === "@") return undefined;
  const typed = `${local}@${domain}`;
  const address = safeAddress(`mailto:${typed}`);
  return address === undefined ? undefined : { index, typed, address };
}

/** The source of a pattern, with the flags `iu`, for the start of a URL in a text. */
export const URL_START = "(?<![a-z0-9])(?:https?://|www\\.)(?=[\\p{L}\\p{N}[])";
const URL_OR_EMAIL = new RegExp(`${URL_START}|@`, "giu");

export interface AutoLink {
  index: number;
  typed: string;
  address: string;
}

/** The URLs and email addresses that become links in a text without formatting. */
export function autoLinks(text: string): AutoLink[] {
  const links: AutoLink[] = [];
  let end = 0;
  for (const { 0: start, index } of text.matchAll(URL_OR_EMAIL)) {
    if (index < end) continue;
    const found = start === "@" ? emailAround(text, index, end) : { index, ...addressAt(text, index) };
    if (found === undefined) continue;
    if (found.address !== undefined) links.push({ ...found, address: found.address });
    end = found.index + found.typed.length;
  }
  return links;
}
