// The settings of the whole chat, for its owner: the name of the team, and who can create an account.

import { useEffect, useId, useRef } from "preact/hooks";

import type { SignUpMode } from "../../generated/api.ts";
import * as accounts from "../../core/http/accounts.ts";
import * as api from "../../core/http/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import { newCid, settings } from "../../core/store/session.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { Field } from "../../ui/field.tsx";
import { tell } from "../../ui/toast.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Failure } from "../../ui/failure.tsx";
import { LocalNote } from "./local-note.tsx";
import { useSignInMethods } from "../sign-in/use-sign-in-methods.ts";
import { useRequest } from "../../ui/use-request.ts";

const MODES: readonly SignUpMode[] = ["invitation", "open", "closed"];
const TEAM_CHARS_MAX = 64;

/** Loads `settings`, and returns why that failed. */
export function useSettings() {
  const { failure, send } = useRequest();
  useEffect(() => {
    void send(api.settings, (loaded) => {
      settings.value = loaded;
    });
  }, []);
  return failure;
}

export function TeamName() {
  const text = allWords.value.team;
  const name = useRef<HTMLInputElement>(null);
  const { busy, failure, send } = useRequest({ bad_request: text.refused });
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const team = name.current?.value.trim() ?? "";
    void send(
      () => accounts.changeSettings({ cid: newCid(), team }),
      () => {
        if (settings.value !== undefined) settings.value = { ...settings.value, team };
        tell(allWords.value.people.account.saved);
      },
    );
  };
  return (
    <form noValidate onSubmit={submit}>
      <Field
        label={text.name}
        testid="team-field"
        field={name}
        autocomplete="organization"
        maxLength={TEAM_CHARS_MAX}
        defaultValue={settings.value?.team ?? ""}
        placeholder={text.example}
        failure={failure.value}
      >
        <SubmitButton testid="team-save" isBusy={busy.value}>
          {allWords.value.people.account.save}
        </SubmitButton>
      </Field>
    </form>
  );
}

/** Beside an invitation link: what would surprise the person who sends it. */
export function LinkNote() {
  if (useSignInMethods()?.passwords === false)
    return (
      <div class="link-note" data-testid="link-passwords-off">
        <p>{teamWords.value.invitations.passwordsOff}</p>
      </div>
    );
  return (
    <>
      <LocalNote />
      <SignUpModeNote />
    </>
  );
}

/** Says so if the link does not decide who can join, and lets the owner change that at once. */
function SignUpModeNote() {
  const workspace = useWorkspace();
  const text = allWords.value.people.signUps;
  const { busy, failure, send } = useRequest();
  const mode = settings.value?.sign_up;
  if (mode === undefined || mode === "invitation") return null;
  const requireLink = () =>
    send(
      () => accounts.changeSettings({ cid: newCid(), sign_up: "invitation" }),
      () => {
        settings.value = { has_accounts: true, ...settings.value, sign_up: "invitation" };
        tell(text.linkRequired);
      },
    );
  return (
    <div class="link-note" data-testid="link-note">
      <p>{mode === "open" ? text.linkNotNeeded : text.closed}</p>
      {workspace.me.value.role === "owner" && (
        <button
          type="button"
          class="button button-small"
          data-testid="require-link"
          aria-disabled={busy.value}
          onClick={() => void requireLink()}
        >
          {mode === "open" ? text.requireLink : text.allowLink}
        </button>
      )}
      <Failure of={failure} />
    </div>
  );
}

export function SignUpModes() {
  const text = allWords.value.people.signUps;
  const group = useId();
  const { failure, send } = useRequest();
  const choose = (sign_up: SignUpMode) =>
    send(
      () => accounts.changeSettings({ cid: newCid(), sign_up }),
      () => {
        settings.value = { has_accounts: true, ...settings.value, sign_up };
        tell(allWords.value.people.account.saved);
      },
    );
  return (
    <fieldset class="choices" data-testid="sign-up-mode">
      <legend>{text.who}</legend>
      {MODES.map((mode) => (
        <label key={mode}>
          <input
            type="radio"
            name={group}
            value={mode}
            checked={settings.value?.sign_up === mode}
            onChange={() => void choose(mode)}
          />
          {text.modes[mode]}
        </label>
      ))}
      <Failure of={failure} />
    </fieldset>
  );
}
