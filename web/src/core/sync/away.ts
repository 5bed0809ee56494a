// When a user counts as away from a device: for their presence, and for what they have read.
// The user's own choice to be shown as away (features/status/away.ts) changes only their presence.

/** Without input for this long, the user counts as away. */
export const AWAY_AFTER_MS = 5 * 60_000;

/** A screen reader may report nothing but `click`. */
export const INPUT_EVENTS = ["pointerdown", "pointermove", "keydown", "wheel", "touchstart", "click"];
