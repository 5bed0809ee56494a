// The section of the settings with what notifies the user, on this device and in general.

import { useSignal } from "@preact/signals";

import type { NotificationPreferences } from "../../generated/api.ts";
import { notifications, removeEmail, setEmail } from "../../core/http/notifications.ts";
import { language } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { settingsWords } from "../../core/i18n/settings/words.ts";
import { type Ability, ability, askPermission, turnOff, turnOn } from "./device.ts";
import { changePreferences, preferences as latest } from "./preferences.ts";
import { type Edits, type Fields, fieldsOf, minutes, withEdits } from "./preferences-form.ts";
import { TestNotification } from "./test-notification.tsx";
import { playSound } from "./sound.ts";
import { confirmFirst } from "../sign-in/confirmation.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { entered, Field } from "../../ui/field.tsx";
import { tell } from "../../ui/toast.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Failure } from "../../ui/failure.tsx";
import { PauseButtons } from "./pause-buttons.tsx";
import { useUnsaved, useUnsavedWhile } from "../../ui/unsaved.ts";
import { useLoaded, useRequest } from "../../ui/use-request.ts";

export function NotificationSettings() {
  const text = allWords.value.notifications;
  const { found, failure } = useLoaded(notifications);
  const stored = latest.value ?? found.value?.preferences;
  return (
    <>
      <p class="hint">{text.what}</p>
      <Device />
      {stored !== undefined && <Preferences stored={stored} />}
      {found.value?.can_mail && <Email address={found.value.email} />}
      <Failure of={failure} />
    </>
  );
}

function Device() {
  const workspace = useWorkspace();
  const text = allWords.value.notifications;
  const { storage } = workspace;
  const state = useSignal<Ability>(ability());
  const is_on = useSignal(state.value === "granted" && storage.notifications === "on");
  const has_sound = useSignal(storage.has_sound);
  const { failure, send } = useRequest();
  const change = (wanted: boolean) =>
    void send(
      async () => {
        if (wanted) state.value = await turnOn(workspace);
        else await turnOff(workspace);
      },
      () => {
        is_on.value = wanted && state.value === "granted";
      },
    );
  const allow = async () => {
    state.value = await askPermission(workspace);
    is_on.value = state.value === "granted";
    return state.value;
  };
  return (
    <section class="dialog-part">
      <label class="choice">
        <input
          type="checkbox"
          data-testid="notifications-device"
          checked={is_on.value}
          disabled={state.value !== "granted" && state.value !== "default"}
          onChange={({ currentTarget }) => change(currentTarget.checked)}
        />
        {text.device}
      </label>
      {state.value !== "granted" && state.value !== "default" && (
        <p class="hint" data-testid="notifications-why">
          {text.abilities[state.value]}
        </p>
      )}
      <label class="choice">
        <input
          type="checkbox"
          data-testid="notifications-sound"
          checked={has_sound.value}
          onChange={({ currentTarget: { checked } }) => {
            storage.has_sound = checked;
            has_sound.value = checked;
            if (checked) playSound();
          }}
        />
        {text.sound}
      </label>
      {(state.value === "granted" || state.value === "default") && <TestNotification askPermission={allow} />}
      <Failure of={failure} />
    </section>
  );
}

function Preferences({ stored }: { stored: NotificationPreferences }) {
  const text = allWords.value.notifications;
  const { failure, send, refuse } = useRequest();
  const edits = useSignal<Edits>({});
  const shown = fieldsOf(stored, edits.value);
  const unedited = fieldsOf(stored);
  useUnsavedWhile(JSON.stringify(shown) !== JSON.stringify(unedited));
  const edit = <Name extends keyof Fields>(name: Name, value: Fields[Name]) => {
    const { [name]: _, ...others } = edits.value;
    edits.value = value === unedited[name] && name !== "hasQuiet" ? others : { ...others, [name]: value };
  };
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  const keepsHours = unedited.hasQuiet && (edits.value.hasQuiet ?? edits.value.from ?? edits.value.until) === undefined;
  const isElsewhere = keepsHours && stored.time_zone !== timeZone;
  const tellSaved = () => tell(allWords.value.people.account.saved);
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (shown.hasQuiet && minutes(shown.from) === minutes(shown.until)) return refuse(settingsWords.value.quietEmpty);
    const sent = edits.value;
    void send(
      () => changePreferences((current) => withEdits(current, sent, timeZone)),
      () => {
        if (edits.value === sent) edits.value = {};
        tellSaved();
      },
    );
  };
  const time = (name: "from" | "until", label: string) => (
    <input
      class="field"
      type="time"
      data-testid={`quiet-${name}`}
      aria-label={label}
      value={shown[name]}
      onInput={({ currentTarget }) => edit(name, currentTarget.value)}
    />
  );
  return (
    <form class="dialog-part" noValidate onSubmit={submit}>
      <PauseButtons
        until_ms={stored.paused_until_ms}
        label={text.pause}
        testid="notifications-pause"
        pause={(paused_until_ms) =>
          void send(() => changePreferences((current) => ({ ...current, paused_until_ms })), tellSaved)
        }
      />
      <label class="choice">
        <input
          type="checkbox"
          data-testid="quiet-hours"
          checked={shown.hasQuiet}
          onChange={({ currentTarget }) => edit("hasQuiet", currentTarget.checked)}
        />
        {text.quiet}
      </label>
      {shown.hasQuiet && (
        <div class="pause">
          {time("from", text.quietFrom)}–{time("until", text.quietUntil)}
        </div>
      )}
      {isElsewhere && (
        <label class="choice">
          <input
            type="checkbox"
            data-testid="quiet-zone"
            checked={shown.movesZone}
            onChange={({ currentTarget }) => edit("movesZone", currentTarget.checked)}
          />
          {text.quietZone(stored.time_zone || "UTC")}
        </label>
      )}
      <Field
        label={text.keywords}
        testid="notification-keywords"
        placeholder={text.keywordsExample}
        value={shown.keywords}
        onInput={({ currentTarget }) => edit("keywords", currentTarget.value)}
      />
      <label class="choice">
        <input
          type="checkbox"
          data-testid="notification-hide"
          checked={shown.hidesText}
          onChange={({ currentTarget }) => edit("hidesText", currentTarget.checked)}
        />
        {text.hide}
      </label>
      <Failure of={failure} />
      <div class="settings-actions">
        <button type="submit" class="button button-primary" data-testid="notifications-save">
          {allWords.value.people.account.save}
        </button>
      </div>
    </form>
  );
}

/** Mails about unread messages. The owner of an address confirms it first. */
function Email({ address }: { address: string | undefined }) {
  const text = allWords.value.notifications;
  const current = useSignal(address);
  const { failure, busy, send } = useRequest({ bad_request: text.emailWrong });
  const { form, saved } = useUnsaved();
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const email = entered(event, "email");
    void send(
      // Only a confirmed session can make it the address for signing in as well.
      () => confirmFirst().then(() => setEmail({ email, language: language.value })),
      () => {
        saved();
        tell(text.emailSent(email));
      },
    );
  };
  if (current.value !== undefined)
    return (
      <p class="dialog-part pause" data-testid="email-address">
        {text.emailTo(current.value)}
        <button
          type="button"
          class="button button-small"
          data-testid="email-remove"
          onClick={() =>
            void send(removeEmail, () => {
              current.value = undefined;
            })
          }
        >
          {text.emailRemove}
        </button>
      </p>
    );
  return (
    <form ref={form} class="dialog-part" noValidate onSubmit={submit}>
      <Field
        label={text.email}
        testid="notification-email"
        name="email"
        type="email"
        autocomplete="email"
        failure={failure.value}
      />
      <SubmitButton class="button-small" testid="email-save" isBusy={busy.value}>
        {text.emailConfirm}
      </SubmitButton>
    </form>
  );
}
