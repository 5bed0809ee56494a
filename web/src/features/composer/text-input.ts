// What the plain field and the editor have in common, so that completion, the toolbar and other features
// are written once.

import type { Format } from "./formatting.ts";
import { plainInput } from "./plain-input.ts";

export interface Surroundings {
  /** All text of the plain field. In the editor, the caret's block, after a line break unless it is the first. */
  text: string;
  /** The selection, as offsets in `text`. */
  from: number;
  to: number;
  isInCode: boolean;
}

export interface TextInput {
  surroundings(): Surroundings;
  /** Replaces a part of the surroundings as one step that can be undone, and takes the focus. */
  replace(start: number, end: number, text: string, caret?: number): void;
  /** Replaces the selection with Markdown of any number of lines, and takes the focus. */
  paste(markdown: string): void;
  /** Formats the selection, or removes that format. */
  format(format: Format): void;
  /** Takes the focus, with the caret after the text. */
  focusEnd(): void;
  /** Absent in the plain field, where formats and URLs are part of the text. */
  rich?: {
    hasFormat(format: Format): boolean;
    /** The URL of the link at the selection. */
    url(): string | undefined;
    /** Without a URL, removes the link. */
    setLink(url: string | undefined): void;
  };
}

/** Each editor registers its element here. */
export const editors = new WeakMap<Element, TextInput>();

/** `field`: an element with `data-markdown`. */
export function inputOf(field: Element | null): TextInput | undefined {
  if (field instanceof HTMLTextAreaElement) return plainInput(field);
  return field === null ? undefined : editors.get(field);
}

/** Inserts text at the caret, separated from the word before it. */
export function insertWord(field: Element | null, word: string): void {
  const input = inputOf(field);
  if (input === undefined) return;
  const { text, from, to } = input.surroundings();
  input.replace(from, to, (/\S$/.test(text.slice(0, from)) ? " " : "") + word);
}
