// Keeps the keyboard at a message whose bot removes the control that was just used.

import { useLayoutEffect, useRef } from "preact/hooks";

/** The reference for the element that is, or contains, the control. */
export function useControl<Control extends HTMLElement>() {
  const control = useRef<Control>(null);
  useLayoutEffect(() => {
    const element = control.current;
    return () => {
      if (!element?.matches(":focus-within")) return;
      element.parentElement?.closest<HTMLElement>("[tabindex]")?.focus({ preventScroll: true });
    };
  }, []);
  return control;
}
