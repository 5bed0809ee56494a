// Shows whether mails, pushes, webhook calls, reminders, link previews and retention work, and sends a test mail.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { JobEntry } from "../../generated/api.ts";
import { jobs, sendTestMail } from "../../core/http/administration.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { language } from "../../core/i18n/language.ts";
import { linkWords } from "../link-previews/texts/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { newCid } from "../../core/store/session.ts";
import { announce } from "../../ui/announcer.tsx";
import { SubmitButton } from "../../ui/buttons.tsx";
import { fullDate } from "../../ui/dates.ts";
import { entered, Field } from "../../ui/field.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";

export function Delivery() {
  const entries = useSignal<readonly JobEntry[] | undefined>(undefined);
  const { failure, send } = useRequest();
  const load = () =>
    void send(jobs, (all) => {
      entries.value = all;
    });
  useEffect(load, []);
  return (
    <>
      <Failure of={failure} />
      <ul class="delivery-list">
        {entries.value?.map((job) => (
          <Job key={job.kind} job={job} />
        ))}
      </ul>
      {entries.value?.some(({ kind, enabled }) => kind === "mail" && enabled) && <TestMail onAnswer={load} />}
    </>
  );
}

function stateOf({ enabled, succeeded_ms = 0, failed_ms = 0 }: JobEntry) {
  if (!enabled) return "off";
  if (failed_ms > succeeded_ms) return "failing";
  return succeeded_ms > 0 ? "working" : "idle";
}

function Job({ job }: { job: JobEntry }) {
  const text = administration.value.delivery;
  const { kind, succeeded_ms, failed_ms, error } = job;
  const state = stateOf(job);
  // These two jobs send nothing, so the words for deliveries do not fit them.
  const huddle = {
    ...text,
    states: { ...text.states, idle: text.notRun },
    succeeded: text.retention.succeeded,
  };
  const {
    states,
    succeeded,
    offHint: generalHint,
  } = kind === "retention" ? text.retention : kind === "huddle" ? huddle : text;
  const offHint = kind === "link_preview" ? linkWords.value.setting.offHint : generalHint;
  return (
    <li data-testid={`job-${kind}`} data-state={state}>
      {/* The gateway may be newer than this page, and know more kinds. */}
      <b>{text.kinds[kind] ?? kind}</b>
      <span class={state === "failing" ? "hint-error" : undefined}>{states[state]}</span>
      {state === "off" && <p class="hint">{offHint}</p>}
      {succeeded_ms !== undefined && <p class="hint">{succeeded(fullDate(succeeded_ms))}</p>}
      {failed_ms !== undefined && <p class="hint">{text.failed(fullDate(failed_ms))}</p>}
      {error !== undefined && (
        <p class={state === "failing" ? "hint hint-error" : "hint"} data-testid="job-error" lang="en">
          {error}
        </p>
      )}
    </li>
  );
}

function TestMail({ onAnswer }: { onAnswer(): void }) {
  const text = administration.value.delivery;
  const { emailWrong } = allWords.value.notifications;
  const result = useSignal<string | undefined>(undefined);
  const { busy, failure, send, refuse } = useRequest({ bad_request: emailWrong });
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const email = entered(event, "email");
    result.value = undefined;
    void send(
      () => sendTestMail({ cid: newCid(), email, language: language.value }),
      ({ sent, error = "" }) => {
        if (sent) {
          result.value = text.sent(email);
          announce(result.value);
        } else refuse(text.notSent(error));
        onAnswer();
      },
    );
  };
  return (
    <form class="dialog-part" noValidate onSubmit={submit}>
      <Field
        label={text.recipient}
        testid="test-mail"
        name="email"
        type="email"
        autocomplete="email"
        hint={result.value}
        failure={failure.value}
      />
      <SubmitButton class="button-small" testid="test-mail-send" isBusy={busy.value}>
        {busy.value ? text.sending : text.send}
      </SubmitButton>
    </form>
  );
}
