// The first screen: sign-up or sign-in, and the state of the cluster. Signing up may need an
// invitation link, or be closed.

import { useSignal } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";

import { allWords } from "../../i18n/on-demand/words.ts";
import { settingsWords } from "../../i18n/settings/words.ts";
import { teamWords } from "../../i18n/team/words.ts";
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
import { tell } from "../elements/toast.tsx";
import { DeadLink } from "./dead-link.tsx";
import { ForgotPassword } from "./forgot-password.tsx";
import { isDead, type LinkState, useInvitation } from "./use-invitation.ts";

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

  const link = useInvitation();
  const dead = isDead(link.state) && chosen.value !== "sign-in" ? link.state : undefined;
  const may_sign_up = maySignUp();
  const form: Form = may_sign_up ? (chosen.value ?? "sign-up") : "sign-in";
  const is_sign_up = form === "sign-up";
  // Where a link is required, the way back to a dead one leads nowhere.
  const isLockedOut =
    !may_sign_up || (isDead(link.state) && settings.value?.has_accounts === true && settings.value.sign_up !== "open");
  const is_invited = is_sign_up && invitation.value !== undefined;

  useLayoutEffect(() => {
    if (dead === undefined) name.current?.focus();
  }, [dead]);
  // Another link was opened in this tab, perhaps after the visitor turned away from a dead one.
  useEffect(() => {
    if (invitation.value !== undefined && !has_expired) chosen.value = undefined;
  }, [invitation.value]);
  useEffect(() => {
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
    if (busy.value || dead !== undefined) return;
    if (wanted === "") return refuse({ at: "name", text: text.missing });
    if (is_sign_up && !isLongEnough(typed))
      return refuse({ at: "password", text: people.signIn.passwordRefused });
    busy.value = true;
    failure.value = undefined;
    try {
      if (is_sign_up) await signUp(wanted, typed, invitation.value);
      else await signIn(wanted, typed);
    } catch (error) {
      if (!(error instanceof RequestFailed && error.code === "sign_up_closed")) return refuse(reason(error));
      // The name is not at fault. The link's state or the team's settings explain the refusal.
      await Promise.all([link.refused(), loadSettings()]);
      if (invitation.value === undefined) tell(allWords.value.errors[error.code], "failed");
    } finally {
      busy.value = false;
    }
  };

  const show = (wanted: Form) => {
    chosen.value = wanted;
    failure.value = undefined;
    name.current?.focus();
  };
  const switchForm = () => show(is_sign_up ? "sign-in" : "sign-up");
  const dropLink = () => {
    invitation.value = undefined;
  };

  return (
    <main class="sign-up">
      <form class="sign-up-card" noValidate onSubmit={submit}>
        <div class="sign-up-brand">
          <Logo />
          <span data-testid="team">{team.value}</span>
        </div>
        {dead !== undefined && <DeadLink reason={dead} signIn={() => show("sign-in")} signUpWithoutLink={dropLink} />}
        {/* Only hidden, so that a visitor who goes on without the link keeps what they have typed. */}
        <div hidden={dead !== undefined}>
          <h1>{is_invited ? text.joinTitle : is_sign_up ? text.title : people.signIn.title}</h1>
          <p class="lead" data-testid="sign-up-lead">
            {dead === undefined && lead(is_sign_up, has_expired, link.state)}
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
          {isLockedOut && (
            <p class="hint sign-up-note" data-testid="sign-up-note">
              {settings.value?.sign_up === "closed" ? people.signIn.closed : people.signIn.invitationOnly}
            </p>
          )}
          {!isLockedOut && (
            <button type="button" class="button-link" data-testid="sign-up-turn" onClick={switchForm}>
              {is_sign_up ? people.signIn.to : people.signIn.toSignUp}
            </button>
          )}
        </div>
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

function lead(is_sign_up: boolean, has_expired: boolean, link: LinkState | undefined): string {
  const { signUp: text, people } = allWords.value;
  const current = settings.value;
  if (is_sign_up && link === "checking") return teamWords.value.visitor.checking;
  if (is_sign_up && link === "guest") return teamWords.value.visitor.asGuest;
  if (is_sign_up && link === "member") return people.signIn.invited;
  if (is_sign_up && current?.has_accounts === false) return `${text.lead} ${people.signIn.first}`;
  if (has_expired) return text.ended;
  return is_sign_up ? text.lead : settingsWords.value.signIn.lead;
}

/** The gateway's own messages are not shown, because they are only in English. */
function reason(error: unknown): Failure {
  if (!(error instanceof RequestFailed)) return { at: "name", text: String(error) };
  const { errors, signUp: text } = allWords.value;
  if (error.code === "bad_request") return { at: "name", text: text.refused };
  const at = error.code === "wrong_credentials" ? "password" : "name";
  return { at, text: errors[error.code] };
}
