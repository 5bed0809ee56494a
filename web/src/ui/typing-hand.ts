// The field that the user is typing in: a message field, or any field after a restore. If the page removes
// it, the rest of the text must not go into another field, where other people could read it.
// Tests: tests/browser/rooms/typing-hand.test.mjs

/** Kept up to date by watch-typing.ts, which is not part of the first load. */
export const hand: { field?: Element | undefined } = {};

/** While this is true, the page must not move the focus to a message field by itself. */
export function isTyping(): boolean {
  return hand.field !== undefined;
}

/** On a touch screen, a field that takes the focus raises a keyboard over half of the page. */
export function isTouch(): boolean {
  return !matchMedia("(hover: hover)").matches;
}

/** The user has turned to something else. */
export function stopTyping(): void {
  hand.field = undefined;
}
