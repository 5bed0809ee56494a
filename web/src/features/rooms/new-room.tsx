// Creates a room.

import { useEffect, useRef } from "preact/hooks";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { showRoom } from "../../ui/navigation/route.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { RoomName } from "./room-name.tsx";
import { useRequest } from "../../ui/use-request.ts";

export function NewRoom({ close }: { close(): void }) {
  const workspace = useWorkspace();
  const text = allWords.value.newRoom;
  const field = useRef<HTMLInputElement>(null);
  const is_private = useRef<HTMLInputElement>(null);
  const { busy, failure, send, refuse } = useRequest({ bad_request: text.refused });
  // A room that could not be created yet is cancelled with the dialog.
  useEffect(() => () => workspace.engine.requests.cancel((frame) => frame.t === "create"), []);

  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const name = (field.current?.value ?? "").replace(/-+$/, "");
    if (name === "") {
      refuse(text.missing);
      field.current?.focus();
      return;
    }
    void send(
      () => workspace.untilJoined(workspace.engine.createRoom(name, is_private.current?.checked)),
      (room) => {
        showRoom(room);
        close();
      },
    );
  };

  return (
    <Dialog title={text.title} close={close}>
      <form noValidate onSubmit={submit}>
        <RoomName field={field} testid="new-room-name" is_first failure={failure} />
        <label class="check">
          <input ref={is_private} type="checkbox" data-testid="new-room-private" />
          {allWords.value.people.room.private}
        </label>
        <p class="hint">{allWords.value.people.room.privateHint}</p>
        <div class="dialog-actions">
          <button type="button" class="button" onClick={close}>
            {allWords.value.cancel}
          </button>
          <SubmitButton class="button-primary" testid="new-room-submit" isBusy={busy.value}>
            {busy.value ? text.busy : text.submit}
          </SubmitButton>
        </div>
      </form>
    </Dialog>
  );
}
