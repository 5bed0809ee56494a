// Edits who may post in a room or notify all of it, and which group the room follows.

import { useState } from "preact/hooks";

import { request, withBody } from "../../core/http/api.ts";
import { words } from "../../core/i18n/language.ts";
import { groups } from "../../core/store/names.ts";
import { newCid } from "../../core/store/session.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { RoomControls } from "../../generated/api.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { Failure } from "../../ui/failure.tsx";
import { FormDialog } from "../../ui/form-dialog.tsx";
import { CheckField, ChoiceField } from "../../ui/labelled-controls.tsx";
import { tell } from "../../ui/toast.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { confirmGuests } from "../guests/confirm-guests.ts";
import { ExemptMembers } from "./exempt-members.tsx";
import { controlWords } from "./texts/words.ts";

export function ControlsDialog({ room, close }: { room: RoomSync; close(): void }) {
  const workspace = useWorkspace();
  const text = controlWords.value;
  // Only these fields are sent, so that another moderator's changes to the others survive.
  const [changes, setChanges] = useState<Partial<RoomControls>>();
  const change = (more: Partial<RoomControls>) => setChanges((before) => ({ ...before, ...more }));
  const shown = { ...room.controls, ...changes };
  const { busy, failure, send } = useRequest({ bad_request: text.invalid, not_found: text.group.gone });
  const offered = (groups.value ?? []).filter(
    ({ id }) => workspace.may_administer || id === room.controls?.group,
  );
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    void send(async () => {
      const followed = groups.peek()?.find(({ id }) => id === changes?.group);
      await confirmGuests(workspace, room, followed?.members ?? []);
      await request(`api/v1/rooms/${room.id}/controls`, withBody("PATCH", { cid: newCid(), ...changes }));
      tell(text.saved);
    }, close);
  };
  return (
    <FormDialog title={text.title(room.name)} hasChanges={changes !== undefined} close={close}>
      <form noValidate onSubmit={submit}>
        <CheckField
          label={text.announcement}
          hint={text.announcementHint}
          testid="announcement-room"
          isChecked={shown.announcement ?? false}
          change={(announcement) => change({ announcement })}
        />
        {shown.announcement ? (
          <CheckField
            label={text.replies}
            testid="allow-replies"
            isChecked={shown.allow_replies ?? false}
            change={(isChecked) => change({ allow_replies: isChecked })}
          />
        ) : (
          <CheckField
            label={text.mentions}
            hint={text.mentionsHint}
            testid="restrict-mentions"
            isChecked={shown.restrict_mentions ?? false}
            change={(isChecked) => change({ restrict_mentions: isChecked })}
          />
        )}
        {(shown.announcement || shown.restrict_mentions) && (
          <ExemptMembers room={room.id} exempt={shown.exempt ?? []} change={(exempt) => change({ exempt })} />
        )}
        {offered.length > 0 && (
          <ChoiceField<number>
            label={text.group.label}
            hint={text.group.hint}
            testid="followed-group"
            options={[[0, text.group.none], ...offered.map(({ id, name }) => [id, `@${name}`] as const)]}
            value={offered.find(({ id }) => id === shown.group)?.id ?? 0}
            change={(group) => change({ group })}
          />
        )}
        <div class="dialog-actions room-controls-actions">
          <Failure of={failure} />
          <button type="button" class="button" onClick={close}>
            {words.value.cancel}
          </button>
          <SubmitButton class="button-primary" testid="save-controls" isBusy={busy.value}>
            {text.save}
          </SubmitButton>
        </div>
      </form>
    </FormDialog>
  );
}
