// Turns a message into a quote that mentions no one. Tests: test/features/composer/quote.test.ts

import { mentions, type Names } from "../../core/markdown/mentions.ts";

/** No mention has white space behind its `@`, and readers hardly see this one. */
const HAIR_SPACE = "\u200a";

export function quoteOf(author: string, body: string, names: Names): string {
  const silent = mentions(`**${author}:**\n${body}`, names)
    .map(({ kind, text }) => (kind === "person" ? `@${HAIR_SPACE}${text.slice(1)}` : text))
    .join("");
  return silent
    .split(/\r\n?|\n/)
    .map((line) => (line === "" ? ">" : `> ${line}`))
    .join("\n");
}

/** Ends in a new line for the answer. The blank line keeps two quotes apart. */
export function withQuote(draft: string, quote: string): string {
  return draft.trim() === "" ? `${quote}\n` : `${draft.trimEnd()}\n\n${quote}\n`;
}
