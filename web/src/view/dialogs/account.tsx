// The user's account: profile, password, sessions, deactivation.

import { useSignal } from "@preact/signals";
import type { RefObject } from "preact";
import { useRef } from "preact/hooks";

import type { UserStatus } from "../../generated/api.ts";
import * as accounts from "../../http/accounts.ts";
import { allWords } from "../../i18n/on-demand/words.ts";
import { newCid } from "../../store/session.ts";
import { announce } from "../elements/announcer.tsx";
import { COLOURS, hueOf } from "../elements/avatar.tsx";
import { SubmitButton } from "../elements/buttons.tsx";
import { entered, Field, SelectField } from "../elements/field.tsx";
import { isLongEnough, PasswordField } from "../elements/password-field.tsx";
import { tell } from "../elements/toast.tsx";
import { useWorkspace } from "../use-workspace.ts";
import { Dialog } from "./dialog.tsx";
import { Failure } from "./failure.tsx";
import { Sessions } from "./programs/sessions.tsx";
import { useRequest } from "./use-request.ts";

export function Account({ close }: { close(): void }) {
  const workspace = useWorkspace();
  const text = allWords.value.people.account;
  const me = workspace.me.value;
  return (
    <Dialog title={text.title} close={close}>
      <p class="hint">{text.roles[me.role]}</p>
      <Profile />
      <Password />
      <Sessions title={text.sessions} />
      <Deactivate has_password={me.has_password} />
    </Dialog>
  );
}

function Profile() {
  const workspace = useWorkspace();
  const { people, signUp } = allWords.value;
  const text = people.account;
  const me = workspace.me.value;
  const name = useRef<HTMLInputElement>(null);
  const colour = useSignal(me.colour);
  const status = useRef<HTMLFieldSetElement>(null);
  const statusFailure = useSignal<string | undefined>(undefined);
  const { busy, failure, send, refuse } = useRequest({ bad_request: signUp.refused });

  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const wanted = name.current?.value.trim() ?? "";
    if (wanted === "") {
      refuse(signUp.missing);
      return;
    }
    const request = {
      cid: newCid(),
      ...(wanted !== me.name && { name: wanted }),
      colour: colour.value,
      status: enteredStatus(status.current),
      title: withoutControls(entered(event, "title")),
      pronouns: withoutControls(entered(event, "pronouns")),
      time_zone: entered(event, "time_zone"),
    };
    // The gateway's refusal does not tell the page which field is wrong, and is shown at the name.
    statusFailure.value = NOT_AN_EMOJI.test(request.status.emoji) ? text.statusEmojiRefused : undefined;
    if (statusFailure.value !== undefined) {
      announce(statusFailure.value);
      return;
    }
    void send(
      () => accounts.changeMe(request),
      () => {
        tell(text.saved);
        void workspace.loadProfile();
      },
    );
  };

  return (
    <form class="dialog-part" noValidate onSubmit={submit}>
      <Field
        label={text.name}
        testid="account-name"
        field={name}
        data-autofocus
        autocomplete="username"
        spellcheck={false}
        required
        maxLength={32}
        defaultValue={me.name}
        failure={failure.value}
      />
      <Field
        label={text.personTitle}
        testid="account-title"
        name="title"
        placeholder={text.personTitleExample}
        maxLength={100}
        defaultValue={me.title}
      />
      <Field
        label={text.pronouns}
        testid="account-pronouns"
        name="pronouns"
        maxLength={40}
        defaultValue={me.pronouns}
      />
      <SelectField
        label={text.timeZone}
        testid="account-time-zone"
        name="time_zone"
        options={[["", text.noTimeZone], ...timeZones(me.time_zone)]}
        selected={me.time_zone ?? ""}
      />
      <fieldset class="colours">
        <legend>{text.colour}</legend>
        {[0, ...COLOURS].map((number) => (
          <label key={number} class="colour" style={{ "--hue": String(hueOf(me.id, number)) }}>
            <input
              type="radio"
              name="colour"
              checked={colour.value === number}
              aria-label={number === 0 ? text.colourAutomatic : text.colourOf(number)}
              onChange={() => {
                colour.value = number;
              }}
            />
            <span class="avatar" aria-hidden="true">
              {number === 0 ? "A" : ""}
            </span>
          </label>
        ))}
      </fieldset>
      <StatusFields fields={status} status={me.status} />
      <Failure of={statusFailure} />
      <SubmitButton class="button-small" testid="account-save" isBusy={busy.value}>
        {text.save}
      </SubmitButton>
    </form>
  );
}

/** What the replicas refuse as an emoji: Latin letters, spaces, or nothing but ASCII. */
const NOT_AN_EMOJI = /[A-Za-z\s\p{Cc}]|^\p{ASCII}+$/u;

/** A pasted text may contain tabs, which the replicas refuse. */
function withoutControls(text: string): string {
  return text.replace(/\p{Cc}+/gu, " ");
}

/** The device's zone comes first. Browsers list different names, so the stored one may be missing. */
function timeZones(stored: string | undefined): [string, string][] {
  const ofDevice = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  const names = new Set([ofDevice, stored ?? ofDevice, "UTC", ...Intl.supportedValuesOf("timeZone")]);
  return [...names].map((name) => [name, name.replaceAll("_", " ")]);
}

interface StatusFieldsProps {
  fields: RefObject<HTMLFieldSetElement | null>;
  status: UserStatus | undefined;
}

function StatusFields({ fields, status }: StatusFieldsProps) {
  const text = allWords.value.people.account;
  return (
    <fieldset class="status-fields" ref={fields}>
      <legend>{text.status}</legend>
      <input
        class="field"
        name="emoji"
        data-testid="status-emoji"
        aria-label={text.statusEmoji}
        placeholder="🙂"
        autocomplete="off"
        maxLength={16}
        defaultValue={status?.emoji}
      />
      <input
        class="field"
        name="text"
        data-testid="status-text"
        aria-label={text.status}
        placeholder={text.statusExample}
        autocomplete="off"
        maxLength={100}
        defaultValue={status?.text}
      />
      <label>
        {text.statusUntil}
        <input
          class="field"
          type="datetime-local"
          name="until"
          data-testid="status-until"
          defaultValue={status !== undefined && status.until_ms > 0 ? localTime(status.until_ms) : ""}
        />
      </label>
    </fieldset>
  );
}

function enteredStatus(fields: HTMLFieldSetElement | null): UserStatus {
  const value = (name: string) =>
    fields?.querySelector<HTMLInputElement>(`[name="${name}"]`)?.value.trim() ?? "";
  const [emoji, text, until] = [value("emoji"), withoutControls(value("text")), value("until")];
  const is_set = emoji !== "" || text !== "";
  return { emoji, text, until_ms: is_set && until !== "" ? new Date(until).getTime() : 0 };
}

/** As a field of the type `datetime-local` expects it. */
function localTime(ms: number): string {
  const offset_ms = new Date(ms).getTimezoneOffset() * 60_000;
  return new Date(ms - offset_ms).toISOString().slice(0, 16);
}

function Password() {
  const workspace = useWorkspace();
  const { account: text, signIn } = allWords.value.people;
  const { has_password } = workspace.me.value;
  const current = useRef<HTMLInputElement>(null);
  const next = useRef<HTMLInputElement>(null);
  const { busy, failure, send, refuse } = useRequest({
    bad_request: signIn.passwordRefused,
    wrong_credentials: text.wrongPassword,
  });
  const is_current_wrong = failure.value === text.wrongPassword;

  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const password = next.current?.value ?? "";
    if (!isLongEnough(password)) {
      refuse(signIn.passwordRefused);
      return;
    }
    const request = {
      cid: newCid(),
      password,
      ...(has_password && { current: current.current?.value ?? "" }),
    };
    void send(
      () => accounts.changePassword(request),
      () => {
        for (const field of [current, next]) if (field.current !== null) field.current.value = "";
        tell(text.passwordSaved);
        void workspace.loadProfile();
      },
    );
  };

  return (
    <form class="dialog-part" noValidate onSubmit={submit}>
      <h3>{text.password}</h3>
      {!has_password && <p class="warning">{text.passwordMissing}</p>}
      {has_password && (
        <PasswordField
          field={current}
          label={text.current}
          failure={is_current_wrong ? failure.value : undefined}
          is_new={false}
          testid="account-current"
        />
      )}
      <PasswordField
        field={next}
        label={text.next}
        hint={`${signIn.passwordHint} ${text.othersEnd}`}
        failure={is_current_wrong ? undefined : failure.value}
        is_new
        testid="account-password"
      />
      <SubmitButton class="button-small" testid="account-set-password" isBusy={busy.value}>
        {has_password ? text.changePassword : text.setPassword}
      </SubmitButton>
    </form>
  );
}

/** The first button only opens the form, which explains the consequences. */
function Deactivate({ has_password }: { has_password: boolean }) {
  const text = allWords.value.people.account;
  const is_open = useSignal(false);
  const current = useRef<HTMLInputElement>(null);
  const { busy, failure, send } = useRequest({ wrong_credentials: text.wrongPassword });

  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const typed = current.current?.value;
    // The gateway then closes the socket, which returns the page to the first screen.
    void send(() =>
      accounts.deactivate({ cid: newCid(), ...(typed !== undefined && { current: typed }) }),
    );
  };

  if (!is_open.value)
    return (
      <section class="dialog-part">
        <button
          type="button"
          class="button button-small"
          data-testid="deactivate"
          onClick={() => {
            is_open.value = true;
          }}
        >
          {text.deactivate}
        </button>
      </section>
    );
  return (
    <form class="dialog-part" noValidate onSubmit={submit}>
      <p class="warning">{text.deactivateText}</p>
      {has_password && (
        <PasswordField
          field={current}
          label={text.current}
          is_new={false}
          testid="deactivate-current"
        />
      )}
      <Failure of={failure} />
      <SubmitButton class="button-small button-danger" testid="deactivate-confirm" isBusy={busy.value}>
        {text.deactivate}
      </SubmitButton>
    </form>
  );
}
