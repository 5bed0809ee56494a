// A box at the button that opens it: a menu or a status. On a phone it comes from the bottom. Its
// contents exist only while it is open.

import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { Suspense } from "preact/compat";
import { useEffect, useRef } from "preact/hooks";

import { panelCoversRoom } from "./widths.ts";
import { useLayer } from "./use-layer.ts";

const DISTANCE_PX = 6;
/** Buttons at the left belong to the sidebar, and all their boxes begin at its edge. */
const LEFT_PX = 12;

interface PopoverProps {
  /** The `popovertarget` of the button. */
  id: string;
  label: string;
  class?: string;
  children(): ComponentChildren;
}

export function Popover({ id, label, class: kind = "menu", children }: PopoverProps) {
  const is_open = useSignal(false);
  const box = useRef<HTMLElement>(null);
  // A phone that is held sideways and a tablet have a Back gesture, too.
  useLayer(() => box.current?.hidePopover(), is_open.value && panelCoversRoom.value);
  useEffect(() => {
    if (!is_open.value) return;
    // Also when a tablet is turned.
    const again = () => box.current !== null && place(box.current);
    addEventListener("resize", again);
    return () => removeEventListener("resize", again);
  }, [is_open.value]);
  return (
    <section
      ref={box}
      id={id}
      class={`popover ${kind}`}
      popover="auto"
      aria-label={label}
      data-testid={id}
      onBeforeToggle={(event) => {
        if (event.newState !== "open") return;
        place(event.currentTarget);
        is_open.value = true;
      }}
      onToggle={(event) => {
        is_open.value = event.newState === "open";
      }}
    >
      {is_open.value && <Suspense fallback={null}>{children()}</Suspense>}
    </section>
  );
}

/** Below the button or above it, whichever side has more space, and at the nearer side. */
function place(box: HTMLElement): void {
  const button = document.querySelector(`[popovertarget="${box.id}"]`)?.getBoundingClientRect();
  if (button === undefined) return;
  const { innerWidth: width, innerHeight: height } = globalThis;
  const is_above = button.top > height / 2;
  const is_left = button.left < width / 2;
  box.style.inset = [
    is_above ? "auto" : `${button.bottom + DISTANCE_PX}px`,
    is_left ? "auto" : `${width - button.right}px`,
    is_above ? `${height - button.top + DISTANCE_PX}px` : "auto",
    is_left ? `${LEFT_PX}px` : "auto",
  ].join(" ");
}
