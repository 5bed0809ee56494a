// The dialog that creates a poll.

import { useSignal } from "@preact/signals";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

import { browserClock } from "../../core/clock/clock.ts";
import { threadWords } from "../../core/i18n/threads/words.ts";
import type { Seq } from "../../core/protocol/event.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { mayPost } from "../../core/store/room-controls.ts";
import { newCid } from "../../core/store/session.ts";
import type { NewPoll as NewPollRequest } from "../../generated/api.ts";
import { reasonOf } from "../../ui/attempt.ts";
import { IconButton, SubmitButton } from "../../ui/buttons.tsx";
import { Failure } from "../../ui/failure.tsx";
import { Field } from "../../ui/field.tsx";
import { FormDialog } from "../../ui/form-dialog.tsx";
import { CloseIcon } from "../../ui/icons.tsx";
import { CheckField } from "../../ui/labelled-controls.tsx";
import { isThreadOpen, panel } from "../../ui/navigation/view-state.ts";
import { useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { withEmoji } from "../emoji/with-emoji.ts";
import { DialogGuestNote } from "../guests/guest-note.tsx";
import { withRetries } from "../sign-in/retries.ts";
import { choiceName } from "../time/time-names.ts";
import { TimeDialog } from "../time/time-picker.tsx";
import { asLine, DAYS_MAX, type Problems, problemsOf, QUESTION_CHARS_MAX } from "./draft.ts";
import { createPoll } from "./http.ts";
import { type PollTarget, pollTarget } from "./open-dialog.ts";
import { OptionFields } from "./option-fields.tsx";
import { pollWords } from "./texts/words.ts";
import "./new-poll.css";

interface NewPollProps {
  close(): void;
  /** Scrolls the room to its latest message. */
  toLatest(): void;
}

export function NewPoll(props: NewPollProps) {
  const [target] = useState(pollTarget.peek());
  return target === undefined ? null : <PollForm {...props} {...target} />;
}

function PollForm({ room: roomId, thread, close, toLatest, ...target }: NewPollProps & PollTarget) {
  const workspace = useWorkspace();
  const room = workspace.room(roomId);
  const text = pollWords.value.form;
  const form = useRef<HTMLFormElement>(null);
  const question = useSignal(target.question ?? "");
  const options = useSignal<readonly string[]>(["", ""]);
  const multiple = useSignal(false);
  const anonymous = useSignal(false);
  const alsoInRoom = useSignal(false);
  const endsMs = useSignal<number | undefined>(undefined);
  const isPickingEnd = useSignal(false);
  /** The problems at the last submission. Each one disappears when its field changes. */
  const problems = useSignal<Problems | undefined>(undefined);
  /** A request that may have posted the poll. The form is locked until a retry with its `cid` has an answer. */
  const unanswered = useSignal<NewPollRequest | undefined>(undefined);
  const [rejections, setRejections] = useState(0);
  const { busy, failure, send, refuse } = useRequest();

  useLayoutEffect(() => {
    form.current?.querySelector<HTMLElement>('[aria-invalid="true"], [data-invalid="true"]')?.focus();
  }, [rejections]);
  const clear = (fixed: Partial<Problems>) => {
    problems.value &&= { ...problems.value, ...fixed };
  };
  const setEnd = (atMs: number | undefined) => {
    endsMs.value = atMs;
    isPickingEnd.value = false;
    clear({ end: undefined });
  };

  const newRequest = async (): Promise<NewPollRequest | undefined> => {
    const typed = [question.value, ...options.value];
    const [line = "", ...lines] = await Promise.all(typed.map((one) => withEmoji(asLine(one))));
    problems.value = problemsOf({ question: line, options: lines, endsMs: endsMs.value }, Date.now());
    if (problems.value !== undefined) return void setRejections(rejections + 1);
    if (workspace.report.banner.value?.kind === "offline") return void refuse(text.offline);
    return {
      cid: newCid(),
      question: line,
      options: lines.filter((option) => option !== ""),
      multiple: multiple.value,
      anonymous: anonymous.value,
      ends_ms: endsMs.value ?? null,
      reply_to: thread ?? null,
      also_in_room: alsoInRoom.value,
    };
  };
  const post = async (): Promise<Seq | undefined> => {
    const poll = unanswered.value ?? (await newRequest());
    if (poll === undefined) return undefined;
    // The focused field is about to be disabled.
    form.current?.querySelector<HTMLElement>('[type="submit"]')?.focus();
    unanswered.value = poll;
    try {
      return (await withRetries(browserClock, () => createPoll(roomId, poll))).seq;
    } catch (error) {
      if (!(error instanceof RequestFailed)) throw error;
      if (!error.temporary) unanswered.value = undefined;
      const needsUpgrade = error.reason === "upgrade_in_progress";
      return void refuse(needsUpgrade ? text.upgrade : error.temporary ? text.unconfirmed : reasonOf(error));
    }
  };
  const show = (seq: Seq | undefined) => {
    if (seq === undefined) return;
    close();
    if (thread === undefined) toLatest();
    else if (isThreadOpen(roomId, thread))
      panel.value = { kind: "thread", room: roomId, seq: thread, reply: seq };
  };

  const { question: questionProblem, end: endProblem } = problems.value ?? {};
  return (
    <FormDialog
      title={text.title}
      hasChanges={[question.value, ...options.value].some((typed) => typed.trim() !== "")}
      close={close}
    >
      <form
        ref={form}
        class="poll-form"
        data-testid="poll-form"
        noValidate
        onSubmit={(event) => {
          event.preventDefault();
          void send(post, show);
        }}
      >
        {room && <DialogGuestNote room={room} />}
        <fieldset disabled={unanswered.value !== undefined}>
          <Field
            label={text.question}
            testid="poll-question"
            dir="auto"
            data-autofocus={!target.question || undefined}
            value={question.value}
            failure={
              questionProblem &&
              (questionProblem === "tooLong" ? text.tooLong(QUESTION_CHARS_MAX) : text.noQuestion)
            }
            onInput={({ currentTarget }) => {
              question.value = currentTarget.value;
              clear({ question: undefined });
            }}
          />
          <OptionFields
            options={options.value}
            problems={problems.value?.options ?? []}
            takesFocus={Boolean(target.question)}
            change={(changed) => {
              const isSame = (index: number) =>
                changed.length >= options.value.length && changed[index] === options.value[index];
              clear({
                options: problems.value?.options.map((one, index) => (isSame(index) ? one : undefined)) ?? [],
              });
              options.value = changed;
            }}
          />
          <CheckField
            label={text.multiple}
            testid="poll-multiple"
            isChecked={multiple.value}
            change={(isChecked) => {
              multiple.value = isChecked;
            }}
          />
          <CheckField
            label={text.anonymous}
            hint={text.anonymousHint}
            testid="poll-anonymous"
            isChecked={anonymous.value}
            change={(isChecked) => {
              anonymous.value = isChecked;
            }}
          />
          {thread !== undefined && room !== undefined && mayPost(workspace.me.value, room) && (
            <CheckField
              label={
                room.kind === "direct"
                  ? threadWords.value.alsoSendDirect
                  : threadWords.value.alsoSend(workspace.titleOf(room))
              }
              testid="poll-also-send"
              isChecked={alsoInRoom.value}
              change={(isChecked) => {
                alsoInRoom.value = isChecked;
              }}
            />
          )}
          <div class="poll-form-end">
            <p data-testid="poll-end-time">
              <b>{text.end}</b>
              {endsMs.value === undefined ? text.noEnd : choiceName(endsMs.value)}
            </p>
            <button
              type="button"
              class="button button-small"
              data-testid="poll-set-end"
              data-invalid={endProblem !== undefined}
              onClick={() => {
                isPickingEnd.value = true;
              }}
            >
              {text.setEnd}
            </button>
            {endsMs.value !== undefined && (
              <IconButton
                label={text.removeEnd}
                testid="poll-remove-end"
                onClick={({ currentTarget }) => {
                  (currentTarget.previousElementSibling as HTMLElement).focus();
                  setEnd(undefined);
                }}
              >
                <CloseIcon />
              </IconButton>
            )}
          </div>
          {endProblem !== undefined && (
            <p class="hint hint-error" role="alert" data-testid="poll-end-hint">
              {endProblem === "past" ? text.past : text.tooFar(DAYS_MAX)}
            </p>
          )}
        </fieldset>
        <div class="dialog-actions poll-form-actions">
          <Failure of={failure} />
          <SubmitButton testid="poll-submit" class="button-primary" isBusy={busy.value}>
            {unanswered.value !== undefined && !busy.value ? text.retry : text.submit}
          </SubmitButton>
        </div>
      </form>
      {isPickingEnd.value && (
        <TimeDialog
          title={text.end}
          presets={["hour", "hours3", "tomorrow", "nextWeek"]}
          confirm={text.setEnd}
          startMs={endsMs.value ?? 0}
          choose={setEnd}
          close={() => {
            isPickingEnd.value = false;
          }}
        />
      )}
    </FormDialog>
  );
}
