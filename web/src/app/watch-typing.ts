// Notices when the user begins to type in a message field, and when they turn to something else.

import { hand, stopTyping } from "../ui/typing-hand.ts";

export function watchTyping(): void {
  const typed = ({ target }: Event) => {
    if (target instanceof Element && target.matches(".message-field textarea")) hand.field = target;
  };
  const pressed = ({ key }: KeyboardEvent) => {
    // An Enter that has missed its field is still part of the interrupted message.
    if (key === "Escape" || (key === "Enter" && hand.field?.isConnected)) stopTyping();
  };
  const focused = ({ target }: Event) => {
    if (target !== hand.field) stopTyping();
  };
  addEventListener("input", typed, true);
  addEventListener("keydown", pressed, true);
  addEventListener("focusin", focused, true);
  addEventListener("click", stopTyping, true);
}
