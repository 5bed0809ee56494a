// Notices when the user begins to type in a message field, and when they turn to something else.

import { session } from "../core/store/session.ts";
import { hand, stopTyping } from "../ui/typing-hand.ts";

export function watchTyping(): void {
  const typed = ({ target }: Event) => {
    if (target instanceof Element && target.matches(".message-field [data-markdown]")) hand.field = target;
  };
  const pressed = ({ key }: KeyboardEvent) => {
    // An Enter that has missed its field is still part of the interrupted message.
    if (key === "Escape" || (key === "Enter" && hand.field?.isConnected)) stopTyping();
  };
  const focused = ({ target }: Event) => {
    if (target !== hand.field) stopTyping();
  };
  // The editor inserts pasted and dictated text itself, without an `input` event.
  for (const type of ["input", "beforeinput", "paste"]) addEventListener(type, typed, true);
  addEventListener("keydown", pressed, true);
  addEventListener("focusin", focused, true);
  addEventListener("click", stopTyping, true);
  watchSessionReload();
}

/** Reloading the session, as after a restore, removes every field. The user may be typing a password. */
function watchSessionReload(): void {
  let interrupted: Element | null = null;
  session.subscribe(({ kind }) => {
    if (kind === "loading") {
      interrupted ??= document.querySelector(
        ":is(.shell, dialog) :is(input, textarea):focus:not(.message-field *)",
      );
      return;
    }
    // Not set earlier, because a closing dialog moves the focus, which clears it.
    if (kind === "signed-in" && interrupted !== null) hand.field = interrupted;
    interrupted = null;
  });
}
