// Clicks and touches on the history. A tap or a long press opens the menu of a message, a mouse
// click moves the focus to the composer, and a click on a face or a name opens the profile.

import { useRef } from "preact/hooks";

import { menu, profile } from "../../ui/navigation/view-state.ts";
import { composerField } from "../../ui/composer-field.ts";

const INTERACTIVE = "a, button, input, textarea, label, select, summary, .edit-box, [data-user]";
/** A long press on it lists who reacted. */
const REACTION = ".reaction[data-emoji]";
/** A little less than browsers wait before they select text. */
const LONG_PRESS_MS = 400;
/** A finger that moves further scrolls. */
const MOVED_PX = 10;

interface Pointer {
  /** The last pointer was a finger or a pen. */
  is_touch: boolean;
  listeners: {
    onPointerDown(event: PointerEvent): void;
    onPointerMove(event: PointerEvent): void;
    onPointerUp(): void;
    onPointerCancel(): void;
    onContextMenu(event: MouseEvent): void;
    onClick(event: MouseEvent): void;
  };
}

export function usePointer(open: (message: HTMLElement | null) => void): Pointer {
  const press = useRef<{ x: number; y: number; timer: number } | undefined>(undefined);
  /** The phone showed its keyboard, a menu or a profile: the tap only closes it. */
  const wasCovered = useRef(false);
  const endPress = () => {
    clearTimeout(press.current?.timer);
    press.current = undefined;
  };
  const pointer = useRef<Pointer>({
    is_touch: false,
    listeners: {
      onPointerDown: (event) => {
        const is_touch = event.pointerType !== "mouse";
        pointer.current.is_touch = is_touch;
        wasCovered.current = document.querySelector(":is(input, textarea, [data-markdown]):focus, :popover-open") !== null;
        // history.css: a long press then selects no text. The menu has the text to select from.
        (event.currentTarget as Element).toggleAttribute("data-touch", is_touch);
        endPress();
        const message = messageAt(event.target);
        if (!is_touch || !event.isPrimary || message === null) return;
        const timer = window.setTimeout(() => {
          open(message);
          if (menu.value && (event.target as Element).closest(REACTION)) menu.value = { ...menu.value, step: "reactors" };
        }, LONG_PRESS_MS);
        press.current = { x: event.clientX, y: event.clientY, timer };
      },
      onPointerMove: ({ clientX, clientY }) => {
        const { x = clientX, y = clientY } = press.current ?? {};
        if (Math.hypot(clientX - x, clientY - y) > MOVED_PX) endPress();
      },
      onPointerUp: endPress,
      // The browser scrolls or zooms.
      onPointerCancel: endPress,
      onContextMenu: (event) => {
        if (pointer.current.is_touch && messageAt(event.target) !== null) event.preventDefault();
      },
      // Browsers report no click after scrolling, zooming or a long press.
      onClick: (event) => {
        const target = event.target as Element;
        if (openOwnLink(event) || target.closest(INTERACTIVE) !== null) return;
        if (getSelection()?.isCollapsed === false) return;
        if (!pointer.current.is_touch) {
          // Input methods need a text field with the focus before the first key is pressed.
          composerField(target)?.focus({ preventScroll: true });
        } else if (!wasCovered.current) {
          open(target.closest("article"));
        }
      },
    },
  });
  return pointer.current;
}

/** For a long press. Photos count, because they can fill their message and leave nothing else to press. */
function messageAt(target: EventTarget | null): HTMLElement | null {
  const element = target as Element;
  return element.closest(`:is(${INTERACTIVE}):not([data-image], ${REACTION})`) === null ? element.closest("article") : null;
}

// Once for the whole page: the room and a thread can be open at the same time.
addEventListener("click", ({ target }) => {
  const person = (target as Element).closest<HTMLElement>("[data-user]");
  if (person !== null)
    profile.value = { id: Number(person.dataset["user"]), at: person.getBoundingClientRect() };
});

/** A link to a message of this chat opens here instead of in a new tab. */
function openOwnLink(event: MouseEvent): boolean {
  const link = (event.target as Element).closest("a");
  const has_modifier = event.ctrlKey || event.metaKey || event.shiftKey;
  if (link === null || has_modifier || !link.hash.startsWith("#/rooms/")) return false;
  if (link.origin !== location.origin || link.pathname !== location.pathname) return false;
  event.preventDefault();
  location.hash = link.hash;
  return true;
}
