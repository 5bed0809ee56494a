// Sets the user's status: a preset with one click, or a text of one's own.

import { useSignal } from "@preact/signals";

import type { UserStatus } from "../../generated/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { settingsWords } from "../../core/i18n/settings/words.ts";
import { timeWords } from "../time/texts/words.ts";
import { withoutControls } from "../../core/text/controls.ts";
import { HOUR_MS, MINUTE_MS } from "../time/presets.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { entered, SelectField } from "../../ui/field.tsx";
import "./status.css";
import { choiceName } from "../time/time-names.ts";
import { TimePicker } from "../time/time-picker.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { changeStatus, currentStatus, NO_STATUS } from "./change-status.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";

/** When a status ends; 0 for never. */
const SPANS = {
  never: () => 0,
  minutes30: () => Date.now() + 30 * MINUTE_MS,
  hour: () => Date.now() + HOUR_MS,
  hours4: () => Date.now() + 4 * HOUR_MS,
  today: () => new Date().setHours(24, 0, 0, 0),
};
type Span = keyof typeof SPANS;

/** `kept`: the end of the present status. `ask`: the user chooses a time. */
type End = Span | "kept" | "ask";

const PRESETS = [
  ["meeting", "📅", "hour"],
  ["lunch", "🍽️", "minutes30"],
  ["holiday", "🌴", "ask"],
] as const;

/** What the replicas refuse as an emoji: Latin letters, spaces, or nothing but ASCII. */
const NOT_AN_EMOJI = /[A-Za-z\s\p{Cc}]|^\p{ASCII}+$/u;

export function Status({ close }: { close(): void }) {
  const workspace = useWorkspace();
  const text = settingsWords.value.status;
  const { account } = allWords.value.people;
  const current = currentStatus(workspace);
  const keptMs = current?.until_ms ?? 0;
  /** The status whose end the user is choosing. */
  const unfinished = useSignal<UserStatus | undefined>(undefined);
  const { busy, failure, send, refuse } = useRequest();
  const save = (status: UserStatus) => void send(() => changeStatus(workspace, status), close);
  const choose = (emoji: string, wanted: string, end: End) => {
    const status = { ...NO_STATUS, emoji, text: wanted };
    failure.value = undefined;
    if (end === "ask") unfinished.value = status;
    else save({ ...status, until_ms: end === "kept" ? keptMs : SPANS[end]() });
  };

  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const [emoji, wanted] = [entered(event, "emoji"), withoutControls(entered(event, "text"))];
    if (NOT_AN_EMOJI.test(emoji)) refuse(account.statusEmojiRefused);
    else if (emoji === "" && wanted === "") refuse(text.missing);
    else choose(emoji, wanted, entered(event, "end") as End);
  };

  const pending = unfinished.value;
  if (pending !== undefined)
    return (
      <Dialog title={`${pending.emoji} ${pending.text} · ${text.until}`} close={close}>
        <TimePicker
          presets={["tomorrow", "nextWeek"]}
          confirm={text.set}
          choose={(atMs) => save({ ...pending, until_ms: atMs })}
        />
        <Failure of={failure} />
      </Dialog>
    );
  const ends: [End, string][] = (Object.keys(SPANS) as Span[]).map((span) => [span, text.spans[span]]);
  if (keptMs > 0) ends.unshift(["kept", choiceName(keptMs)]);
  ends.push(["ask", timeWords.value.choose]);
  return (
    <Dialog title={text.title} close={close}>
      <div class="preset-list">
        {PRESETS.map(([name, emoji, end], index) => (
          <button
            key={name}
            type="button"
            data-testid={`status-${name}`}
            data-autofocus={index === 0 || undefined}
            onClick={() => choose(emoji, text.presets[name], end)}
          >
            {emoji} {text.presets[name]}{" "}
            <span class="hint">{end === "ask" ? text.until : text.spans[end]}</span>
          </button>
        ))}
      </div>
      <form noValidate onSubmit={submit}>
        <fieldset class="status-own">
          <legend>{text.own}</legend>
          <input
            class="field"
            name="emoji"
            data-testid="status-emoji"
            aria-label={account.statusEmoji}
            placeholder="🙂"
            autocomplete="off"
            maxLength={16}
            defaultValue={current?.emoji}
          />
          <input
            class="field"
            name="text"
            data-testid="status-text"
            aria-label={account.status}
            placeholder={account.statusExample}
            autocomplete="off"
            maxLength={100}
            defaultValue={current?.text}
          />
        </fieldset>
        <SelectField label={text.ends} testid="status-end" name="end" options={ends} />
        <Failure of={failure} />
        <div class="dialog-actions">
          {current !== undefined && (
            <button type="button" class="button" data-testid="status-clear" onClick={() => save(NO_STATUS)}>
              {text.clear}
            </button>
          )}
          <SubmitButton class="button-primary" testid="status-save" isBusy={busy.value}>
            {account.save}
          </SubmitButton>
        </div>
      </form>
    </Dialog>
  );
}
