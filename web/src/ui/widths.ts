// The widths at which the layout changes, as in layout.css.

import { type ReadonlySignal, signal } from "@preact/signals";

/** The page shows either the sidebar or the room. */
export const isPhone = narrowerThan(720);

/** An open panel lies over the room instead of beside it. */
export const panelCoversRoom = narrowerThan(1100);

function narrowerThan(widthPx: number): ReadonlySignal<boolean> {
  const query = matchMedia(`(min-width: ${widthPx}px)`);
  const isNarrower = signal(!query.matches);
  query.addEventListener("change", () => {
    isNarrower.value = !query.matches;
  });
  return isNarrower;
}
