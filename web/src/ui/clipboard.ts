// Writes to the clipboard, also on pages without TLS, where `navigator.clipboard` does not exist.

import { words } from "../core/i18n/language.ts";
import { tell } from "./toast.tsx";

/** Also reports the result. */
export async function copy(text: string): Promise<void> {
  const { copied, notCopied } = words.value.failed;
  if (await copyToClipboard(text)) tell(copied);
  else tell(notCopied, "failed");
}

export async function copyToClipboard(text: string): Promise<boolean> {
  const clipboard: Clipboard | undefined = navigator.clipboard;
  try {
    if (clipboard !== undefined) {
      await clipboard.writeText(text);
      return true;
    }
  } catch {
    // Not permitted, for example in a frame: the older way may still work.
  }
  return copyBySelection(text);
}

function copyBySelection(text: string): boolean {
  const focused = document.activeElement;
  const field = document.createElement("textarea");
  field.className = "hidden-visually";
  // Without it, a phone would open its keyboard.
  field.readOnly = true;
  field.value = text;
  // While a modal dialog is open, nothing outside of it can be selected.
  const dialog = [...document.querySelectorAll("dialog:modal")].at(-1);
  (dialog ?? document.body).append(field);
  field.select();
  const copied = document.execCommand("copy");
  field.remove();
  if (focused instanceof HTMLElement) focused.focus();
  return copied;
}
