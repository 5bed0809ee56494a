// What a paste inserts into the plain field, and the rules that the editor shares.
// Tests: test/features/composer/pasted-text.test.ts

import { safeAddress } from "../../core/markdown/address.ts";
import { inlines } from "../../core/markdown/inline.ts";
import { endsInCodeBlock } from "../../core/markdown/open-code.ts";
import { COMMAND_START } from "../slash-commands/looks-like-command.ts";
import { FIELD_CHARS_MAX } from "./text-size.ts";

export interface Clipboard {
  text: string;
  /** In the editor, browsers leave it out for Ctrl+Shift+V. */
  html: string;
}

export function clipboardOf(data: DataTransfer): Clipboard {
  const text = data.getData("text/plain").replace(/\r\n?/g, "\n");
  return { text, html: text.length > FIELD_CHARS_MAX ? "" : data.getData("text/html") };
}

/** The URL, if the text is nothing else. */
export function urlIn(text: string): string | undefined {
  return /^https?:\/\/\S+$/i.test(text.trim()) ? safeAddress(text) : undefined;
}

/** The URL that a paste gives to the selected words. A URL that is pasted over another one corrects it. */
export function linkFor(selected: string, pasted: string): string | undefined {
  return selected.trim() === "" || /:\/\/|\bwww\./.test(selected) ? undefined : urlIn(pasted);
}

/**
 * The text that replaces the selection. `before`: the field's text up to there. `markdown` converts the
 * clipboard's HTML.
 */
export function pastedText(text: string, before: string, selected: string, markdown: () => string): string {
  const line = before.slice(before.lastIndexOf("\n") + 1);
  const isCode = endsInCodeBlock(before) || /(?<!\p{L})`/u.test(line.replace(/`+[^`]+`+/g, ""));
  const isInLink = /\[[^\]]*$|\]\([^)]*$|:\/\/\S*$/.test(line);
  if (isCode || isInLink || COMMAND_START.test(before)) return text;
  const url = linkFor(selected, text);
  if (url !== undefined) return selected.replace(selected.trim(), (label) => markdownLink(label, url));
  const converted = markdown();
  // Lists, quotes and code blocks start only at the start of a line.
  const needsLine = converted !== text && line.trim() !== "" && /^(?:[->] |\d+[.)] |```)/.test(converted);
  return needsLine ? `\n${converted}` : converted;
}

function markdownLink(label: string, url: string): string {
  const target = url.replaceAll("(", "%28").replaceAll(")", "%29");
  const link = `[${label}](${target})`;
  const [first, ...rest] = inlines(link);
  // A label such as `a]b` cannot be typed as a link.
  return first?.kind === "link" && rest.length === 0 && !label.includes("\n") ? link : `${label} (${target})`;
}
