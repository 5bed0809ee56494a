// Changes one rule of retention. It can be saved only below a preview of what that very rule deletes.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

import { previewRetention, type RetentionRule, setRetention } from "./http.ts";
import { language } from "../../core/i18n/language.ts";
import { retentionWords } from "./texts/words.ts";
import { DAYS_MAX, type Due, dueIn, type RuleKind, ruleOf } from "./retention-rule.ts";
import { newCid } from "../../core/store/session.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomId } from "../../core/protocol/event.ts";
import { announce } from "../../ui/announcer.tsx";
import { SubmitButton } from "../../ui/buttons.tsx";
import { Field } from "../../ui/field.tsx";
import { tell } from "../../ui/toast.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { ConfirmActions } from "../../ui/confirm.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { Choices } from "../../ui/choices.tsx";

/** The preview sums up further rooms, so that its buttons stay near. */
const ROOMS_LISTED_MAX = 8;

/** Only the page knows the title of a direct room. */
export function titleOf(workspace: Workspace, { id, name }: { id: RoomId; name: string }): string {
  const room = workspace.room(id);
  return room === undefined ? `#${name}` : workspace.titleOf(room);
}

interface RuleDialogProps {
  title: string;
  rule: RetentionRule;
  close(): void;
  saved(): void;
}

export function RuleDialog({ title, rule: before, close, saved }: RuleDialogProps): VNode {
  const text = retentionWords.value.retention;
  const kind = useSignal<RuleKind>(before.days > 0 ? "days" : "none");
  const typed = useSignal(before.days > 0 ? String(before.days) : "");
  const daysFailure = useSignal<string | undefined>(undefined);
  const previewed = useSignal<{ rule: RetentionRule; due: Due } | undefined>(undefined);
  const { busy, failure, send } = useRequest();
  const rule = ruleOf(before, kind.value, typed.value);
  const preview = previewed.value?.rule.days === rule?.days ? previewed.value : undefined;
  const isRoom = before.room !== undefined;
  const options: [RuleKind, string][] = [
    ["none", isRoom ? text.asTeam : text.forEver],
    ["days", text.afterDays],
  ];

  const showPreview = (event: SubmitEvent): void => {
    event.preventDefault();
    if (rule === undefined) {
      daysFailure.value = text.daysWrong(DAYS_MAX);
      announce(daysFailure.value);
      return;
    }
    void send(
      () => previewRetention(rule),
      (answer) => {
        previewed.value = { rule, due: dueIn(answer, rule.room) };
      },
    );
  };
  const save = (seen: RetentionRule): Promise<void> =>
    send(
      () => setRetention(seen, newCid()),
      () => {
        saved();
        tell(text.saved);
      },
    );
  const deletes = preview !== undefined && (preview.due.total > 0 || preview.due.hasMore);
  return (
    <Dialog title={text.title(title)} close={close}>
      <form noValidate onSubmit={showPreview}>
        <Choices legend={text.rule} testid="retention" options={options} chosen={kind} />
        {kind.value === "days" && (
          <div class="field-row">
            <Field
              label={text.days}
              testid="retention-day-count"
              inputMode="numeric"
              value={typed.value}
              failure={daysFailure.value}
              onInput={({ currentTarget }) => {
                daysFailure.value = undefined;
                typed.value = currentTarget.value;
              }}
            />
          </div>
        )}
        <SubmitButton testid="retention-preview" class="dialog-button" isBusy={busy.value}>
          {text.preview}
        </SubmitButton>
      </form>
      {preview !== undefined && <Preview due={preview.due} deletes={deletes} listsRooms={!isRoom} />}
      <Failure of={failure} />
      {preview !== undefined && (
        <ConfirmActions
          action={deletes ? text.saveAndDelete : text.save}
          testid="retention-save"
          is_harmless={!deletes}
          is_busy={busy.value}
          cancel={close}
          confirm={() => void save(preview.rule)}
        />
      )}
    </Dialog>
  );
}

function Preview({ due, deletes, listsRooms }: { due: Due; deletes: boolean; listsRooms: boolean }): VNode {
  const workspace = useWorkspace();
  const text = retentionWords.value.retention;
  const box = useRef<HTMLDivElement>(null);
  // So that screen readers read it, and a small screen scrolls to it.
  useLayoutEffect(() => {
    if (document.activeElement?.matches("button, input")) box.current?.focus();
  }, []);
  const rest = due.rooms.slice(ROOMS_LISTED_MAX);
  const rows: [string, number][] = [
    ...due.rooms
      .slice(0, ROOMS_LISTED_MAX)
      .map((room): [string, number] => [titleOf(workspace, room), room.due]),
    [
      text.otherRooms(rest.length + due.unlisted.rooms),
      rest.reduce((sum, room) => sum + room.due, due.unlisted.due),
    ],
    [text.elsewhere, due.elsewhere],
  ];
  return (
    <div ref={box} class="data-result" tabIndex={-1} data-testid="retention-due">
      <p class={deletes ? "warning" : ""}>
        {deletes ? (due.hasMore ? text.dueAtLeast : text.due)(due.total) : text.nothing}
      </p>
      {listsRooms && due.total > 0 && (
        <table class="data-counts">
          <tbody>
            {rows
              .filter(([, count]) => count > 0)
              .map(([name, count]) => (
                <tr key={name}>
                  <th scope="row">
                    <bdi>{name}</bdi>
                  </th>
                  <td>{count.toLocaleString(language.value)}</td>
                </tr>
              ))}
          </tbody>
        </table>
      )}
    </div>
  );
}
