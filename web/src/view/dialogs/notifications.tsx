// What notifies the user, on this device and in general.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { NotificationPreferences, NotificationsAnswer } from "../../generated/api.ts";
import {
  changeNotifications,
  notifications,
  removeEmail,
  setEmail,
} from "../../http/notifications.ts";
import { language } from "../../i18n/language.ts";
import { allWords } from "../../i18n/on-demand/words.ts";
import { type Ability, ability, turnOff, turnOn } from "../../notifications/device.ts";
import { preferencesChanged } from "../../notifications/show.ts";
import { playSound } from "../../notifications/sound.ts";
import { newCid } from "../../store/session.ts";
import { SubmitButton } from "../elements/buttons.tsx";
import { entered, Field } from "../elements/field.tsx";
import { tell } from "../elements/toast.tsx";
import { useWorkspace } from "../use-workspace.ts";
import { Dialog } from "./dialog.tsx";
import { Failure } from "./failure.tsx";
import { PauseButtons } from "./pause-buttons.tsx";
import { useRequest } from "./use-request.ts";

export function Notifications({ close }: { close(): void }) {
  const text = allWords.value.notifications;
  const found = useSignal<NotificationPreferences | undefined>(undefined);
  const mail = useSignal<Pick<NotificationsAnswer, "email" | "can_mail">>({ can_mail: false });
  const { failure, send } = useRequest();
  useEffect(() => {
    void send(notifications, (answer) => {
      found.value = answer.preferences;
      mail.value = answer;
    });
  }, []);
  const save = (preferences: NotificationPreferences) =>
    void send(
      () => changeNotifications({ cid: newCid(), preferences }),
      () => {
        found.value = preferences;
        preferencesChanged(preferences);
        tell(allWords.value.people.account.saved);
      },
    );
  return (
    <Dialog title={text.title} close={close}>
      <p class="hint">{text.what}</p>
      <Device />
      {found.value !== undefined && <Preferences preferences={found.value} save={save} />}
      {mail.value.can_mail && <Email address={mail.value.email} />}
      <Failure of={failure} />
    </Dialog>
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
      <Failure of={failure} />
    </section>
  );
}

interface PreferencesProps {
  preferences: NotificationPreferences;
  save(preferences: NotificationPreferences): void;
}

function Preferences({ preferences, save }: PreferencesProps) {
  const text = allWords.value.notifications;
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    save({
      ...preferences,
      quiet_from: minutes(entered(event, "from")),
      quiet_until: minutes(entered(event, "until")),
      time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
      keywords: entered(event, "keywords").split(",").map((word) => word.trim()).filter(Boolean),
      hide_text: entered(event, "hide") !== "",
    });
  };
  return (
    <form class="dialog-part" noValidate onSubmit={submit}>
      <PauseButtons
        until_ms={preferences.paused_until_ms}
        label={text.pause}
        testid="notifications-pause"
        pause={(paused_until_ms) => save({ ...preferences, paused_until_ms })}
      />
      <fieldset class="pause">
        <legend>{text.quiet}</legend>
        <input class="field" type="time" name="from" data-testid="quiet-from" aria-label={text.quietFrom} defaultValue={clock(preferences.quiet_from, preferences)} />
        –
        <input class="field" type="time" name="until" data-testid="quiet-until" aria-label={text.quietUntil} defaultValue={clock(preferences.quiet_until, preferences)} />
      </fieldset>
      <Field
        label={text.keywords}
        testid="notification-keywords"
        name="keywords"
        placeholder={text.keywordsExample}
        defaultValue={preferences.keywords.join(", ")}
      />
      <label class="choice">
        <input type="checkbox" name="hide" data-testid="notification-hide" defaultChecked={preferences.hide_text} />
        {text.hide}
      </label>
      <button type="submit" class="button button-small" data-testid="notifications-save">
        {allWords.value.people.account.save}
      </button>
    </form>
  );
}

/** Mails about unread messages. The owner of an address confirms it first. */
function Email({ address }: { address: string | undefined }) {
  const text = allWords.value.notifications;
  const current = useSignal(address);
  const { failure, busy, send } = useRequest({ bad_request: text.emailWrong });
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const email = entered(event, "email");
    void send(
      () => setEmail({ email, language: language.value }),
      () => tell(text.emailSent(email)),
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
    <form class="dialog-part" noValidate onSubmit={submit}>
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

/** Of a time such as 22:30; without one, 0. */
function minutes(time: string): number {
  const [hour = 0, minute = 0] = time.split(":").map(Number);
  return hour * 60 + minute;
}

function clock(minute: number, { quiet_from, quiet_until }: NotificationPreferences): string {
  if (quiet_from === quiet_until) return "";
  const two = (number: number) => String(number).padStart(2, "0");
  return `${two(Math.floor(minute / 60))}:${two(minute % 60)}`;
}
