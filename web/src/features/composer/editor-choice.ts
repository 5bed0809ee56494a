// Whether message fields show their formatting, and the editor that does so once it is loaded.

import { signal } from "@preact/signals";

const KEY = "chatterbox.plain-field";

/** Set by load-editor.ts. */
export const editorModule = signal<typeof import("./editor/editor.tsx") | undefined>(undefined);

/** A preference of this device. */
export const prefersPlainField = signal(localStorage.getItem(KEY) !== null);

export function preferPlainField(isPreferred: boolean): void {
  if (isPreferred) localStorage.setItem(KEY, "on");
  else localStorage.removeItem(KEY);
  prefersPlainField.value = isPreferred;
}
