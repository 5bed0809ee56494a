// The dialogs that change one value: a person's name, a guest's end date, or a room's name.

import type { ReadonlySignal } from "@preact/signals";
import type { RefObject, VNode } from "preact";
import { useRef, useState } from "preact/hooks";

import { changePerson } from "../../core/http/accounts.ts";
import { words } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { newCid } from "../../core/store/session.ts";
import type { PeopleTableRow, Person, RoomSummary } from "../../generated/api.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { Field } from "../../ui/field.tsx";
import { FormDialog } from "../../ui/form-dialog.tsx";
import { tell } from "../../ui/toast.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { RoomName } from "../rooms/room-name.tsx";
import { dayValue, endOfDay } from "./end-date.ts";
import { renameRoom } from "./http.ts";
import { manageWords } from "./texts/words.ts";

const NAME_CHARS_MAX = 32;

interface EditDialogProps {
  title: string;
  stored: string;
  /** Explains why the server has rejected a value. */
  invalid: string;
  /** The label of a button that saves an empty value. */
  remove?: string | undefined;
  save(value: string): Promise<void>;
  close(): void;
  children(field: RefObject<HTMLInputElement | null>, failure: ReadonlySignal<string | undefined>): VNode;
}

function EditDialog({ title, stored, invalid, remove, save, close, children }: EditDialogProps): VNode {
  const text = allWords.value.people.account;
  const field = useRef<HTMLInputElement>(null);
  /** Undefined while the user has not touched the field. */
  const [typed, setTyped] = useState<string>();
  const { busy, failure, send } = useRequest({ bad_request: invalid });
  const entered = (): string => field.current?.value.trim() ?? stored;
  const isChanged = (): boolean => typed !== undefined && entered() !== stored;
  const store = (value: string): void =>
    void send(
      () => save(value),
      () => {
        tell(text.saved);
        close();
      },
    );
  return (
    <FormDialog title={title} hasChanges={isChanged()} close={close}>
      <form
        onInput={() => setTyped(entered())}
        onSubmit={(event) => {
          event.preventDefault();
          if (isChanged()) store(entered());
          else close();
        }}
      >
        {children(field, failure)}
        <div class="dialog-actions">
          {remove !== undefined && (
            <button type="button" class="button" data-testid="edit-remove" onClick={() => store("")}>
              {remove}
            </button>
          )}
          <button type="button" class="button" onClick={close}>
            {words.value.cancel}
          </button>
          <SubmitButton testid="edit-save" isBusy={busy.value} class="button-primary">
            {text.save}
          </SubmitButton>
        </div>
      </form>
    </FormDialog>
  );
}

export function RenamePerson({ person, close }: { person: Person; close(): void }): VNode {
  const text = manageWords.value.name;
  return (
    <EditDialog
      title={text.title(person.name)}
      stored={person.name}
      invalid={text.invalid(NAME_CHARS_MAX)}
      save={(name) => changePerson(person.id, { cid: newCid(), name })}
      close={close}
    >
      {(field, failure) => (
        <Field
          label={allWords.value.people.account.name}
          testid="edit-value"
          field={field}
          dir="auto"
          required
          data-autofocus
          defaultValue={person.name}
          hint={text.hint}
          failure={failure.value}
        />
      )}
    </EditDialog>
  );
}

export function EndDate({ row, close }: { row: PeopleTableRow; close(): void }): VNode {
  const text = manageWords.value.endDate;
  const stored = row.until_ms === undefined ? "" : dayValue(row.until_ms);
  return (
    <EditDialog
      title={text.title(row.person.name)}
      stored={stored}
      invalid={text.invalid}
      remove={stored === "" ? undefined : text.remove}
      save={(day) => changePerson(row.person.id, { cid: newCid(), until_ms: day === "" ? 0 : endOfDay(day) })}
      close={close}
    >
      {(field, failure) => (
        <Field
          label={text.label}
          testid="edit-value"
          field={field}
          type="date"
          min={dayValue(Date.now())}
          max="9999-12-30"
          data-autofocus
          defaultValue={stored}
          hint={text.hint}
          failure={failure.value}
        />
      )}
    </EditDialog>
  );
}

export function RenameRoom({ room, close }: { room: RoomSummary; close(): void }): VNode {
  return (
    <EditDialog
      title={manageWords.value.rooms.renameTitle(room.name)}
      stored={room.name}
      invalid={allWords.value.newRoom.refused}
      save={(name) => renameRoom(room.id, name)}
      close={close}
    >
      {(field, failure) => (
        <RoomName field={field} testid="edit-value" value={room.name} is_first failure={failure} />
      )}
    </EditDialog>
  );
}
