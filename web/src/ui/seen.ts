// Whether the user can see a region of the page. Read markers move only while they can.
// Tests: tests/browser/messages/seen.test.mjs

import { signal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

import { layers } from "./navigation/browser-history.ts";
import { panel } from "./navigation/view-state.ts";
import { AWAY_AFTER_MS, INPUT_EVENTS } from "../core/sync/away.ts";
import { panelCoversRoom } from "./widths.ts";

/** `room`: the main pane, with a room or a list. */
export type Region = "room" | "panel";

let lastInputMs = Date.now();
/** Increased when the user returns. Leaving needs no signal, because it is checked at each use. */
const returns = signal(0);

for (const type of [...INPUT_EVENTS, "focus", "visibilitychange"]) {
  const listener = ({ target }: Event) => {
    // The page moves the focus between its elements without the user, too.
    if (type === "focus" && target !== window) return;
    const hasReturned = isAway() || target === window || target === document;
    lastInputMs = Date.now();
    if (hasReturned) returns.value += 1;
  };
  addEventListener(type, listener, { capture: true, passive: true });
}

function isAway(): boolean {
  return document.visibilityState !== "visible" || Date.now() - lastInputMs >= AWAY_AFTER_MS;
}

function isCovered(region: Region): boolean {
  const isBehindPanel = region === "room" && panelCoversRoom.value && panel.value !== undefined;
  return isBehindPanel || layers.value.length > 0;
}

/** The page is in front, and was touched within the last minutes. */
export function isAttended(): boolean {
  void returns.value;
  return !isAway() && document.hasFocus();
}

/** A component that calls this is rendered again when the region comes into view. */
export function canSee(region: Region): boolean {
  return isAttended() && !isCovered(region);
}

/**
 * Calls `seen` after each render while the user can see the region, and when it comes into view.
 * `wasOutOfSight`: since the last call it was covered, or the user was away.
 */
export function useSeen(region: Region, seen: (wasOutOfSight: boolean) => void): boolean {
  const wasOutOfSight = useRef(false);
  useEffect(() => {
    wasOutOfSight.current ||= isAway() || isCovered(region);
    if (!canSee(region)) return;
    seen(wasOutOfSight.current);
    wasOutOfSight.current = false;
  });
  return canSee(region);
}
