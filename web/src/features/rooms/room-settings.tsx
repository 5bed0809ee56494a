// The settings of a room for all its members: topic, name, archiving. Also leaves it.

import { Suspense } from "preact/compat";
import { useRef } from "preact/hooks";

import { onDemand } from "../../ui/on-demand.ts";
import { mayManage, mayPost } from "../../core/store/room-controls.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { Field } from "../../ui/field.tsx";
import { tell } from "../../ui/toast.tsx";
import { isTouch } from "../../ui/typing-hand.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { FormDialog } from "../../ui/form-dialog.tsx";
import { useUnsaved } from "../../ui/unsaved.ts";
import { Failure } from "../../ui/failure.tsx";
import { Unmanaged } from "./managers.tsx";
import { RoomName } from "./room-name.tsx";
import type { RoomDialogProps } from "./room-notifications.tsx";
import { useCloseWithRoom } from "../../ui/use-close-with-room.ts";
import { useRequest } from "../../ui/use-request.ts";
import { leave, leaveWarning, moveOnWhenGone } from "./leave.ts";

const ControlsSection = onDemand(() => import("../room-controls/section.tsx"), "ControlsSection", { preloaded: false });

export function RoomSettings({ room, close }: RoomDialogProps) {
  const workspace = useWorkspace();
  const text = allWords.value.people.room;
  useCloseWithRoom(close);
  const is_shared = room.kind !== "direct" && !room.is_system;
  return (
    <FormDialog title={workspace.titleOf(room)} close={close}>
      {room.archived && <p class="warning">{text.archiveHint}</p>}
      {room.kind === "direct" && <p class="hint">{text.directHint}</p>}
      {room.kind === "private" && <p class="hint">{text.privateHint}</p>}
      {is_shared && <Unmanaged room={room} />}
      {is_shared &&
        !room.archived &&
        workspace.me.value.role !== "guest" &&
        mayPost(workspace.me.value, room) && <Details room={room} />}
      {is_shared && mayManage(workspace.me.value, room) && (
        <Suspense fallback={null}>
          <ControlsSection room={room} onDeleted={() => moveOnWhenGone(workspace, room)} />
        </Suspense>
      )}
      {is_shared && <Archive room={room} />}
      {is_shared && <Leave room={room} close={close} />}
    </FormDialog>
  );
}

function Details({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const text = allWords.value.people;
  const name = useRef<HTMLInputElement>(null);
  const topic = useRef<HTMLInputElement>(null);
  const unsaved = useUnsaved();
  const renaming = useRequest({ bad_request: allWords.value.newRoom.refused });
  const describing = useRequest({ bad_request: allWords.value.errors.too_large });
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const new_name = name.current?.value ?? room.name;
    const new_topic = topic.current?.value.trim() ?? "";
    const { engine } = workspace;
    const saved = () => tell(text.account.saved);
    // The requests outlive the dialog.
    unsaved.saved();
    // Two requests, so that each refusal stands at its field.
    if (new_topic !== room.topic) void describing.send(() => engine.setTopic(room.id, new_topic), saved);
    if (new_name === "") renaming.refuse(allWords.value.newRoom.missing);
    else if (new_name !== room.name) void renaming.send(() => engine.renameRoom(room.id, new_name), saved);
    else if (new_topic === room.topic) saved();
  };
  return (
    <form ref={unsaved.form} class="dialog-part" noValidate onSubmit={submit}>
      <Field
        label={text.room.topic}
        testid="room-topic"
        field={topic}
        data-autofocus={!isTouch() || undefined}
        maxLength={250}
        defaultValue={room.topic}
        failure={describing.failure.value}
      />
      {mayManage(workspace.me.value, room) && (
        <div class="field-row">
          <RoomName field={name} testid="room-new-name" value={room.name} failure={renaming.failure} />
        </div>
      )}
      <div class="dialog-actions">
        <SubmitButton
          class="button-primary"
          testid="room-save"
          isBusy={renaming.busy.value || describing.busy.value}
        >
          {text.account.save}
        </SubmitButton>
      </div>
    </form>
  );
}

function Archive({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const text = allWords.value.people;
  const { busy, failure, send } = useRequest();
  const archive = (archived: boolean) =>
    send(
      () => workspace.engine.archiveRoom(room.id, archived),
      () => tell(text.account.saved),
    );
  if (!mayManage(workspace.me.value, room)) return null;
  return (
    <section class="dialog-part">
      <Failure of={failure} />
      <ConfirmButton
        action={room.archived ? text.room.restore : text.room.archive}
        testid="archive-room"
        title={text.room.archiveTitle(workspace.titleOf(room))}
        warning={room.archived ? undefined : text.room.archiveHint}
        isBusy={busy.value}
        run={() => void archive(!room.archived)}
      />
    </section>
  );
}

function Leave({ room, close }: RoomDialogProps) {
  const workspace = useWorkspace();
  const text = allWords.value.people.room;
  const title = workspace.titleOf(room);
  const { busy, failure, send } = useRequest();
  return (
    <section class="dialog-part">
      <Failure of={failure} />
      <ConfirmButton
        action={allWords.value.rooms.leave}
        testid="leave-room"
        title={text.leaveTitle(title)}
        warning={leaveWarning(room)}
        isBusy={busy.value}
        run={() => void send(() => leave(workspace, room), close)}
      />
    </section>
  );
}
