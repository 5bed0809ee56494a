// Which message of a list has the focus, and which one shows its toolbar. For the history and for a
// thread.

import { type Signal, useSignal } from "@preact/signals";

import { usePointer } from "./pointer.ts";

interface RowFocus {
  /** The `data-key` of the message that had the focus last. */
  focused: Signal<string | undefined>;
  /** The `data-key` of the message with a toolbar. */
  active: Signal<string | undefined>;
  /** For the element that contains the messages. */
  listeners: object;
}

/** `open`: opens the menu of a message, and returns whether it has one. */
export function useRowFocus(open: (message: HTMLElement | null) => boolean): RowFocus {
  const focused = useSignal<string | undefined>(undefined);
  const active = useSignal<string | undefined>(undefined);
  const pointer = usePointer(open);
  const listeners = {
    ...pointer.listeners,
    onKeyDown: (event: KeyboardEvent) => {
      // The focused message shows its actions, even if the pointer rests on another one.
      active.value = focused.value;
      if (openWithKey(event, open) || stepMessage(event)) event.preventDefault();
    },
    onFocusIn: (event: FocusEvent) => {
      const key = keyOf(event.target);
      if (key === undefined) return;
      focused.value = key;
      if (!pointer.is_touch) active.value = key;
    },
    // A finger cannot hover: on a touch screen a tap opens the menu instead.
    onPointerOver: (event: PointerEvent) => {
      if (event.pointerType === "mouse") active.value = keyOf(event.target) ?? active.value;
    },
    onPointerLeave: () => {
      active.value = undefined;
    },
  };
  return { focused, active, listeners };
}

function keyOf(target: EventTarget | null): string | undefined {
  return (target as Element).closest<HTMLElement>("[data-key]")?.dataset["key"];
}

/** Enter, Shift+F10 and the menu key open the menu of the focused message; Enter also a profile. */
function openWithKey(
  event: KeyboardEvent,
  open: (message: HTMLElement) => boolean,
): boolean {
  const { key, shiftKey, ctrlKey, metaKey, altKey } = event;
  const is_menu_key = key === "ContextMenu" || (shiftKey ? key === "F10" : key === "Enter");
  if (!is_menu_key || ctrlKey || metaKey || altKey) return false;
  const element = event.target as HTMLElement;
  if (element.dataset["user"] !== undefined) {
    element.click();
    return true;
  }
  return element.tagName === "ARTICLE" && open(element);
}

/** The arrow keys move the focus between messages, of which only one is a tab stop. */
function stepMessage(event: KeyboardEvent): boolean {
  if (event.altKey || (event.key !== "ArrowUp" && event.key !== "ArrowDown")) return false;
  const here = (event.target as HTMLElement).closest("article");
  if (here === null) return false;
  const messages = [...(here.parentElement?.querySelectorAll<HTMLElement>("article") ?? [])];
  const next = messages[messages.indexOf(here) + (event.key === "ArrowDown" ? 1 : -1)];
  next?.focus();
  next?.scrollIntoView({ block: "nearest" });
  return next !== undefined;
}
