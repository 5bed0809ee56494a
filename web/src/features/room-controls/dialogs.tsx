// The confirmations before a room is made private or deleted. Neither can be undone.

import { request, withBody } from "../../core/http/api.ts";
import { words } from "../../core/i18n/language.ts";
import { newCid } from "../../core/store/session.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { ConfirmActions } from "../../ui/confirm.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { entered, Field } from "../../ui/field.tsx";
import { tell } from "../../ui/toast.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { controlWords } from "./texts/words.ts";

interface RoomActionProps {
  room: { id: number; name: string };
  onClose(): void;
  /** Also called if the dialog has already disappeared together with the room. */
  onDone?(): void;
}

export function MakePrivateDialog({ room, onClose, onDone }: RoomActionProps) {
  const text = controlWords.value.makePrivate;
  const isMember = useWorkspace().room(room.id) !== undefined;
  const { busy, failure, send } = useRequest({ not_member: text.empty });
  const makePrivate = async () => {
    await request(`api/v1/rooms/${room.id}/make-private`, withBody("POST", { cid: newCid() }));
    tell(text.done(room.name));
    onDone?.();
  };
  return (
    <Dialog title={text.title(room.name)} close={onClose}>
      <p>{text.warning}</p>
      {!isMember && <p class="warning">{text.outside}</p>}
      <Failure of={failure} />
      <ConfirmActions
        action={text.action}
        testid="confirm"
        is_busy={busy.value}
        cancel={onClose}
        // The second click of a double click was meant for the button that opened this dialog.
        confirm={({ detail }) => detail < 2 && void send(makePrivate, onClose)}
      />
    </Dialog>
  );
}

export function DeleteRoomDialog({ room, onClose, onDone }: RoomActionProps) {
  const text = controlWords.value.delete;
  const { busy, failure, send, refuse } = useRequest({ bad_request: text.mismatch });
  const { id, name } = room;
  const deleteRoom = async () => {
    await request(`api/v1/rooms/${id}/delete`, withBody("POST", { cid: newCid(), name }));
    tell(text.done(name));
    onDone?.();
  };
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (entered(event, "room").replace(/^#/, "").normalize() === name.normalize())
      void send(deleteRoom, onClose);
    else refuse(text.mismatch);
  };
  return (
    <Dialog title={text.title(name)} close={onClose}>
      <form noValidate onSubmit={submit}>
        <p>{text.warning}</p>
        <div class="field-row">
          <Field
            label={text.label(name)}
            testid="delete-room-name"
            name="room"
            autocapitalize="off"
            spellcheck={false}
            data-autofocus
            failure={failure.value}
          />
        </div>
        <div class="dialog-actions">
          <button type="button" class="button" onClick={onClose}>
            {words.value.cancel}
          </button>
          <SubmitButton class="button-danger" testid="confirm" isBusy={busy.value}>
            {text.action}
          </SubmitButton>
        </div>
      </form>
    </Dialog>
  );
}
