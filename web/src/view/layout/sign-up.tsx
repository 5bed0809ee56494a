// The first screen: sign-up or sign-in, and the state of the cluster. Signing up may need an
// invitation link, or be closed.

import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

import { allWords } from "../../i18n/on-demand/words.ts";
import { settingsWords } from "../../i18n/settings/words.ts";
import { invitation } from "../../store/route.ts";
import {
  clusterBeforeSignIn,
  loadCluster,
  loadSettings,
  settings,
  signIn,
  signUp,
  team,
} from "../../store/session.ts";
import { RequestFailed } from "../../sync/history.ts";
import { ClusterDots } from "../cluster/cluster-chip.tsx";
import { summary } from "../cluster/summary.ts";
import { announce } from "../elements/announcer.tsx";
import { SubmitButton } from "../elements/buttons.tsx";
import { Field } from "../elements/field.tsx";
import { Logo } from "../elements/icons.tsx";
import { LanguageSwitch } from "../elements/language-switch.tsx";
import { isLongEnough, PasswordField } from "../elements/password-field.tsx";
import { ForgotPassword } from "./forgot-password.tsx";

const CLUSTER_INTERVAL_MS = 3_000;

type Form = "sign-up" | "sign-in";

/** Shown at the field that it is about. */
interface Failure {
  at: "name" | "password";
  text: string;
}

export function SignUp({ has_expired }: { has_expired: boolean }) {
  const { signUp: text, people } = allWords.value;
  // After a session has expired, the user most likely has an account.
  const chosen = useSignal<Form | undefined>(has_expired ? "sign-in" : undefined);
  const busy = useSignal(false);
  const failure = useSignal<Failure | undefined>(undefined);
  const name = useRef<HTMLInputElement>(null);
  const password = useRef<HTMLInputElement>(null);

  const may_sign_up = maySignUp();
  const form: Form = may_sign_up ? (chosen.value ?? "sign-up") : "sign-in";
  const is_sign_up = form === "sign-up";
  const is_invited = is_sign_up && invitation.value !== undefined;

  useEffect(() => {
    name.current?.focus();
    void loadSettings();
    const timer = setInterval(() => void loadCluster(), CLUSTER_INTERVAL_MS);
    return () => clearInterval(timer);
  }, []);

  const failureAt = (at: Failure["at"]) => (failure.value?.at === at ? failure.value.text : undefined);
  const refuse = (reason: Failure) => {
    failure.value = reason;
    announce(reason.text);
    (reason.at === "name" ? name : password).current?.focus();
  };

  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const wanted = name.current?.value.trim() ?? "";
    const typed = password.current?.value ?? "";
    if (busy.value) return;
    if (wanted === "") return refuse({ at: "name", text: text.missing });
    if (is_sign_up && !isLongEnough(typed))
      return refuse({ at: "password", text: people.signIn.passwordRefused });
    busy.value = true;
    failure.value = undefined;
    try {
      if (is_sign_up) await signUp(wanted, typed, invitation.value);
      else await signIn(wanted, typed);
    } catch (error) {
      refuse(reason(error));
      if (error instanceof RequestFailed && error.code === "sign_up_closed") void loadSettings();
    } finally {
      busy.value = false;
    }
  };

  const switchForm = () => {
    chosen.value = is_sign_up ? "sign-in" : "sign-up";
    failure.value = undefined;
    name.current?.focus();
  };

  return (
    <main class="sign-up">
      <form class="sign-up-card" noValidate onSubmit={submit}>
        <div class="sign-up-brand">
          <Logo />
          <span data-testid="team">{team.value}</span>
        </div>
        <h1>{is_invited ? text.joinTitle : is_sign_up ? text.title : people.signIn.title}</h1>
        <p class="lead" data-testid="sign-up-lead">
          {lead(is_sign_up, has_expired)}
        </p>
        <Field
          label={text.name}
          testid={is_sign_up ? "sign-up-name" : "sign-in-name"}
          field={name}
          autocomplete="username"
          autocapitalize="words"
          spellcheck={false}
          maxLength={32}
          hint={is_sign_up ? text.hint : undefined}
          failure={failureAt("name")}
          hintTestid={failureAt("name") === undefined ? "sign-up-hint" : "sign-up-failure"}
        />
        <PasswordField
          field={password}
          label={people.signIn.password}
          hint={is_sign_up ? people.signIn.passwordHint : undefined}
          failure={failureAt("password")}
          is_new={is_sign_up}
          testid={is_sign_up ? "sign-up-password" : "sign-in-password"}
        />
        <SubmitButton
          class="button-primary button-wide"
          testid={is_sign_up ? "sign-up-submit" : "sign-in-submit"}
          isBusy={busy.value}
        >
          {busy.value ? text.busy : submitText(is_sign_up)}
        </SubmitButton>
        {!is_sign_up && <ForgotPassword />}
        {!may_sign_up && (
          <p class="hint sign-up-note" data-testid="sign-up-note">
            {settings.value?.sign_up === "closed" ? people.signIn.closed : people.signIn.invitationOnly}
          </p>
        )}
        {may_sign_up && (
          <button type="button" class="button-link" data-testid="sign-up-turn" onClick={switchForm}>
            {is_sign_up ? people.signIn.to : people.signIn.toSignUp}
          </button>
        )}
      </form>
      <footer class="sign-up-footer">
        <p class="cluster-line" data-testid="cluster-line">
          {clusterBeforeSignIn.value !== undefined && <ClusterDots cluster={clusterBeforeSignIn.value} />}
          {clusterBeforeSignIn.value !== undefined && summary(clusterBeforeSignIn.value)}
        </p>
        <LanguageSwitch />
      </footer>
    </main>
  );
}

function submitText(is_sign_up: boolean): string {
  const { signUp: text, people } = allWords.value;
  if (!is_sign_up) return people.signIn.submit;
  return invitation.value === undefined ? text.submit : text.join;
}

/** Assumes open sign-up until the settings are loaded. */
function maySignUp(): boolean {
  const current = settings.value;
  if (current === undefined || !current.has_accounts || current.sign_up === "open") return true;
  return current.sign_up === "invitation" && invitation.value !== undefined;
}

function lead(is_sign_up: boolean, has_expired: boolean): string {
  const { signUp: text, people } = allWords.value;
  const current = settings.value;
  if (is_sign_up && invitation.value !== undefined) return people.signIn.invited;
  if (is_sign_up && current?.has_accounts === false) return `${text.lead} ${people.signIn.first}`;
  if (has_expired) return text.ended;
  return is_sign_up ? text.lead : settingsWords.value.signIn.lead;
}

/** The gateway's own messages are not shown, because they are only in English. */
function reason(error: unknown): Failure {
  if (!(error instanceof RequestFailed)) return { at: "name", text: String(error) };
  const { errors, signUp: text, people } = allWords.value;
  if (error.code === "bad_request") return { at: "name", text: text.refused };
  if (error.code === "sign_up_closed" && invitation.value !== undefined)
    return { at: "name", text: people.signIn.badInvitation };
  const at = error.code === "wrong_credentials" ? "password" : "name";
  return { at, text: errors[error.code] };
}
