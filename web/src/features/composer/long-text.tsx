// Offers to attach a paste or a draft as a file if it is too long for a message. Loaded on demand.

import { useSignal } from "@preact/signals";
import { useEffect, useLayoutEffect, useMemo } from "preact/hooks";

import { words } from "../../core/i18n/language.ts";
import { announce } from "../../ui/announcer.tsx";
import { IconButton } from "../../ui/buttons.tsx";
import { copy } from "../../ui/clipboard.ts";
import { CloseIcon } from "../../ui/icons.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { sizeText } from "../files/size.ts";
import { filesIn, withPastedName } from "./add-files.ts";
import type { FieldBoxProps } from "./field-box.tsx";
import "./field-notes.css";
import { inputOf } from "./text-input.ts";
import { bytesOf, FIELD_CHARS_MAX } from "./text-size.ts";
import { composerWords } from "./texts/words.ts";

export function LongText({
  field,
  typing,
  draft,
  place,
}: Pick<FieldBoxProps, "field" | "typing" | "draft" | "place">) {
  const workspace = useWorkspace();
  const { engine } = workspace;
  const text = composerWords.value.long;
  /** Kept out of the field until the user decides. */
  const pasted = useSignal<string | undefined>(undefined);
  const typed = draft.text.value;

  useLayoutEffect(() => {
    const hold = (event: ClipboardEvent | DragEvent) => {
      const data = "clipboardData" in event ? event.clipboardData : event.dataTransfer;
      if (data === null || !field.current?.contains(event.target as Node) || filesIn(data).length > 0) return;
      const next = data.getData("text/plain").replace(/\r\n?/g, "\n");
      pasted.value = undefined;
      const { from = 0, to = 0 } = inputOf(field.current)?.surroundings() ?? {};
      const length = draft.text.peek().length - (to - from) + next.length;
      if (bytesOf(next) <= engine.max_message && length <= FIELD_CHARS_MAX) return;
      event.preventDefault();
      event.stopPropagation();
      pasted.value = next;
    };
    const until = new AbortController();
    for (const type of ["paste", "drop"] as const)
      addEventListener(type, hold, { capture: true, signal: until.signal });
    return () => until.abort();
  }, [draft.text, engine, field, pasted]);

  const held = pasted.value;
  const long = held ?? typed;
  const bytes = useMemo(() => bytesOf(long), [long]);
  const isLocked = held === undefined && typed.length > FIELD_CHARS_MAX;
  const canAttach = place !== undefined;
  const isShown = held !== undefined || isLocked || (canAttach && bytes > engine.max_message);
  const note =
    held !== undefined ? text.pasted(sizeText(bytes)) : isLocked ? text.locked(sizeText(bytes)) : text.typed;
  useEffect(() => {
    if (isShown) announce(note);
  }, [isShown, note]);
  if (!isShown) return null;

  const close = () => {
    pasted.value = undefined;
    field.current?.focus();
  };
  const attach = async () => {
    close();
    const file = withPastedName(new File([long], "", { type: "text/plain" }));
    await typing.current?.attach([file]);
    // The server may not allow the file, or the message may have all its files. Then the text stays.
    const isAttached = workspace.files.all.some(({ content }) => content === file);
    if (!isAttached) pasted.value = held;
    else if (held === undefined && draft.text.peek() === typed) draft.write("");
  };
  const paste = () => {
    close();
    inputOf(field.current)?.paste(long);
  };
  const remove = () => {
    close();
    draft.write("");
  };
  const button = (label: string, run: () => unknown) => (
    <button type="button" class="button button-small" onClick={run}>
      {label}
    </button>
  );
  return (
    <div class="field-note" data-testid="long-text">
      <div class="field-note-content">
        <p>{note}</p>
        {canAttach && button(text.attach, attach)}
        {held !== undefined && typed.length + held.length <= FIELD_CHARS_MAX && button(text.paste, paste)}
        {isLocked && button(words.value.actions.copy, () => copy(typed))}
        {isLocked && button(text.remove, remove)}
      </div>
      {held !== undefined && (
        <IconButton label={words.value.close} onClick={close}>
          <CloseIcon />
        </IconButton>
      )}
    </div>
  );
}
