// The sizes at which a message field treats its text differently.
// Tests: test/features/message-body/large-input.test.ts

/** Twice the longest message. Browsers lay out a whole text area at each key, so it never gets more. */
export const FIELD_CHARS_MAX = 32_768;

const EDITOR_CHARS_MAX = 20_000;
const EDITOR_SIGNS_MAX = 600;
/** What may begin a block, a format, a mention or a link. */
const SIGN = /[\n@＠#＃[>]|[*_~`]+|:\/\/|www\.|[-•.)] (?=[-•*]|\d+[.)])/g;

/** The editor converts its whole document at each key, so the text area takes over from here. */
export function exceedsEditor(text: string): boolean {
  return text.length > EDITOR_CHARS_MAX || (text.match(SIGN)?.length ?? 0) > EDITOR_SIGNS_MAX;
}

export function bytesOf(text: string): number {
  return new TextEncoder().encode(text).length;
}
