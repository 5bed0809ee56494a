// The dialog that changes the text of a scheduled message, or removes its files.

import { useSignal } from "@preact/signals";
import { useId } from "preact/hooks";

import { DialogField } from "../composer/dialog-field.tsx";
import { withEmoji } from "../emoji/with-emoji.ts";
import type { ScheduledMessage } from "../../generated/api.ts";
import { changeScheduled } from "../later/http.ts";
import { words } from "../../core/i18n/language.ts";
import { laterWords } from "../later/texts/words.ts";
import { laterOf } from "../later/store.ts";
import { newCid } from "../../core/store/session.ts";
import { FormDialog } from "../../ui/form-dialog.tsx";
import { UnknownNameWarning } from "../mentions/unknown-name-warning.tsx";
import { fullTime } from "../time/time-names.ts";
import { copy } from "../../ui/clipboard.ts";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { tell } from "../../ui/toast.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { errorText } from "../later/requests.ts";

export function EditScheduled({ message, close }: { message: ScheduledMessage; close(): void }) {
  const workspace = useWorkspace();
  const text = laterWords.value;
  const id = useId();
  const typed = useSignal(message.body);
  const removesFiles = useSignal(false);
  const { busy, failure, send, refuse } = useRequest();
  const { files = [] } = message;
  const current = laterOf(workspace).lists.value?.scheduled.find((one) => one.id === message.id);

  const store = async () => {
    try {
      const body = await withEmoji(typed.value.trimEnd());
      await changeScheduled(message.id, { cid: newCid(), body, remove_files: removesFiles.value });
    } catch (error) {
      return refuse(errorText(error));
    }
    void laterOf(workspace).reload();
    close();
    tell(text.edited);
  };
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (current === undefined) return;
    if (typed.value.trim() === "" && (files.length === 0 || removesFiles.value)) refuse(text.noText);
    else void send(store);
  };
  return (
    <FormDialog
      title={text.editTitle}
      hasChanges={typed.value !== message.body || removesFiles.value}
      close={close}
    >
      <form onSubmit={submit}>
        <DialogField
          room={workspace.room(message.room)}
          text={typed}
          label={text.text}
          testid="scheduled-text"
          describedBy={`${id}-time`}
        />
        <p id={`${id}-time`} class={current ? "hint" : "warning"} role="status" data-testid="scheduled-time">
          {current === undefined
            ? text.editTooLate
            : !current.failed && text.editDeadline(fullTime(current.at_ms))}
        </p>
        <UnknownNameWarning body={typed.value} />
        {files.length > 0 && (
          <label class="check">
            <input
              type="checkbox"
              data-testid="scheduled-remove-files"
              onChange={({ currentTarget }) => {
                removesFiles.value = currentTarget.checked;
              }}
            />
            {text.removeFiles(files.map(({ name }) => name).join(", "))}
          </label>
        )}
        <Failure of={failure} />
        <div class="dialog-actions">
          <button type="button" class="button" onClick={close}>
            {words.value.cancel}
          </button>
          {current === undefined ? (
            <button type="button" class="button button-primary" onClick={() => void copy(typed.value)}>
              {words.value.failed.copy}
            </button>
          ) : (
            <SubmitButton testid="scheduled-save" class="button-primary" isBusy={busy.value}>
              {words.value.actions.save}
            </SubmitButton>
          )}
        </div>
      </form>
    </FormDialog>
  );
}
