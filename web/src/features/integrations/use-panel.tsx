// A form that opens below its button.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useRef } from "preact/hooks";

interface Panel {
  button: VNode;
  isOpen: boolean;
  /** Closes the form, returns the focus to the button, and calls `closed`. */
  close(): void;
  focus(): void;
}

interface PanelButton {
  testid: string;
  text: string;
  /** For screen readers, if the button is one of many in a list. */
  label?: string;
}

export function usePanel({ testid, text, label }: PanelButton, closed: () => void): Panel {
  const isOpen = useSignal(false);
  const opener = useRef<HTMLButtonElement>(null);
  const focus = (): void => opener.current?.focus();
  const button = (
    <button
      ref={opener}
      type="button"
      class="button button-small"
      data-testid={testid}
      aria-label={label}
      aria-expanded={isOpen.value}
      onClick={() => {
        isOpen.value = !isOpen.value;
      }}
    >
      {text}
    </button>
  );
  const close = (): void => {
    isOpen.value = false;
    focus();
    closed();
  };
  return { button, isOpen: isOpen.value, close, focus };
}
