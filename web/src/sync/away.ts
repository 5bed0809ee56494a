// When a user counts as away from a device: for their presence, and for what they have read.

/** Without input for this long, the user counts as away. */
export const AWAY_AFTER_MS = 5 * 60_000;

export const INPUT_EVENTS = ["pointerdown", "pointermove", "keydown", "wheel", "touchstart"];
