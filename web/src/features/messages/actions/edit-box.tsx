// Edits a message. Esc closes the field and keeps the text as a draft, Cancel discards the text; both
// cancel an edit that is still pending.

import { useLayoutEffect } from "preact/hooks";

import { withEmoji } from "../../emoji/with-emoji.ts";
import { words } from "../../../core/i18n/language.ts";
import { checkEdit } from "../../mentions/mention-notices.ts";
import { editing } from "../../../ui/navigation/view-state.ts";
import { RequestCancelled, type RequestFrame } from "../../../core/sync/requests.ts";
import { MessageField, useField } from "../../composer/message-field.tsx";
import { inputOf } from "../../composer/text-input.ts";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import type { MessageProps } from "../../../ui/message-props.ts";
import { reasonOf } from "../../../ui/attempt.ts";

export function EditBox({ room, event, current }: MessageProps) {
  const workspace = useWorkspace();
  const { engine } = workspace;
  const state = useField(`${room}.${event.seq}.edit`, current.body);
  const { field, draft, fail } = state;
  const text = words.value.actions;
  const room_sync = workspace.room(room);
  const isThisEdit = (frame: RequestFrame) =>
    frame.t === "edit" && frame.room === room && frame.seq === event.seq;

  useLayoutEffect(() => {
    inputOf(field.current)?.focusEnd();
    field.current?.closest(".edit-box")?.scrollIntoView({ block: "nearest" });
  }, []);
  const close = () => {
    const box = field.current?.closest(".edit-box");
    // Returns the focus to the message, unless the user has moved it elsewhere while the request
    // was pending.
    const row = box?.closest<HTMLElement>("article");
    if (box?.contains(document.activeElement) === true) row?.focus();
    const open = editing.peek();
    if (open?.room === room && open.seq === event.seq) editing.value = undefined;
  };
  const cancel = () => {
    engine.requests.cancel(isThisEdit);
    draft.discard();
    close();
  };
  const save = async (body: string) => {
    const typed = draft.text.value;
    // Replaces an earlier edit that is still pending.
    engine.requests.cancel(isThisEdit);
    try {
      const new_body = await withEmoji(body);
      if (new_body !== current.body) {
        await engine.edit(room, event.seq, new_body);
        void checkEdit(workspace, room, event, current, new_body);
      }
    } catch (error) {
      if (!(error instanceof RequestCancelled)) fail(reasonOf(error));
      return;
    }
    // The user has typed more while the request was pending, here or after opening the field again.
    if (draft.text.value !== typed) return;
    draft.reset();
    draft.sent();
    close();
  };
  if (room_sync === undefined) return null;
  return (
    <div
      class="edit-box"
      onKeyDown={(key) => {
        // Keeps the arrow keys from moving to another message, but not the shortcuts of the page.
        if (!key.altKey && !key.ctrlKey && !key.metaKey && key.key !== "F6") key.stopPropagation();
        if (key.key !== "Escape") return;
        engine.requests.cancel(isThisEdit);
        close();
      }}
    >
      <MessageField
        room={room_sync}
        state={state}
        testid="edit-field"
        label={text.edit}
        mayBeEmpty={current.files.length > 0}
        submit={(body) => void save(body)}
      >
        <span class="hint" role="status" data-testid="edit-waiting">
          {workspace.pending_requests.value.some(isThisEdit) && words.value.waiting}
        </span>
        <button type="button" class="button button-small" onClick={cancel}>
          {words.value.cancel}
        </button>
        <button type="submit" class="button button-small button-primary">
          {text.save}
        </button>
      </MessageField>
    </div>
  );
}
