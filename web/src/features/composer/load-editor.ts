// Loads the editor after the room shows. The plain field needs it too, to convert pasted HTML.

import { effect, signal } from "@preact/signals";

import { session } from "../../core/store/session.ts";
import { editorModule } from "./editor-choice.ts";

type EditorModule = NonNullable<typeof editorModule.value>;

const waiting: ((editor: EditorModule) => void)[] = [];

/** `beforeUse` runs before the editor replaces the plain fields. Without the editor, they stay. */
export async function loadEditor(beforeUse?: (editor: EditorModule) => void): Promise<void> {
  if (beforeUse !== undefined) waiting.push(beforeUse);
  const editor = await import("./editor/editor.tsx").catch(() => undefined);
  for (const run of waiting.splice(0)) if (editor !== undefined) run(editor);
  editorModule.value ??= editor;
}

/** The editor exceeds the byte limit of a first visit, so that visit loads it at the first interaction. */
export function loadEditorWhenNeeded(): void {
  const isReturning = Boolean(navigator.serviceWorker?.controller);
  const isWanted = signal(isReturning);
  const want = () => {
    isWanted.value = true;
  };
  for (const type of ["pointerdown", "keydown", "input"])
    addEventListener(type, want, { capture: true, once: true });
  effect(() => {
    const current = session.value;
    if (isWanted.value && current.kind === "signed-in" && current.workspace.is_loaded.value)
      void loadEditor();
  });
}
