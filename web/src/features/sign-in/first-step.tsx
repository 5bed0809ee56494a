// The first screen: sign-up or sign-in. Signing up may need an invitation link, or be closed.

import { useSignal } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";

import { listOf } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { signInWords } from "./texts/words.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import { offerOf } from "./offer.ts";
import { invitation } from "../../ui/navigation/route.ts";
import { loadSettings, settings } from "../../core/store/session.ts";
import { loadMethods, methods, setback, signIn, signUp } from "./state.ts";
import { causeOf } from "../../core/protocol/error-cause.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { announce } from "../../ui/announcer.tsx";
import { SubmitButton } from "../../ui/buttons.tsx";
import { Field } from "../../ui/field.tsx";
import { isLongEnough, PasswordField } from "../../ui/password-field.tsx";
import { tell } from "../../ui/toast.tsx";
import { DeadLink } from "./dead-link.tsx";
import { ForgotPassword } from "./forgot-password.tsx";
import { Heading } from "./heading.tsx";
import { NotSetUp } from "./not-set-up.tsx";
import { PasskeyButton, ProviderButtons } from "./other-ways.tsx";
import { isDead, type LinkState, useInvitation } from "./use-invitation.ts";

type Form = "sign-up" | "sign-in";

/** Shown at the field that it is about. */
interface Failure {
  at: "name" | "password";
  text: string;
}

export function FirstStep({ hasExpired }: { hasExpired: boolean }) {
  const { signUp: text, people } = allWords.value;
  const { first, forgot } = signInWords.value;
  // After a session has expired, the user most likely has an account.
  const isReturning = (hasExpired && settings.value?.has_accounts !== false) || setback.value !== undefined;
  const chosen = useSignal<Form | undefined>(undefined);
  const isOwner = useSignal(false);
  const hasForgotten = useSignal(false);
  const busy = useSignal(false);
  const failure = useSignal<Failure | undefined>(undefined);
  const name = useRef<HTMLInputElement>(null);
  const password = useRef<HTMLInputElement>(null);

  const link = useInvitation();
  const offer = offerOf(settings.value, methods.value, invitation.value !== undefined);
  const hasPasswords = methods.value?.passwords !== false;
  const wanted = chosen.value ?? (isReturning ? "sign-in" : undefined);
  const dead = isDead(link.state) && wanted !== "sign-in" && hasPasswords ? link.state : undefined;
  const isSignUp = offer.maySignUp && (wanted === undefined ? offer.beginsWithSignUp : wanted === "sign-up");
  // Where a link is required, the way back to a dead one leads nowhere.
  const isLockedOut =
    !offer.maySignUp || (isDead(link.state) && (settings.value?.sign_up ?? "open") !== "open");
  const showsForm = offer.showsPassword || isOwner.value;
  const lacksSetupLink =
    offer.needsSetupLink && chosen.value !== "sign-in" && (link.state === undefined || isDead(link.state));
  const isCovered = lacksSetupLink || dead !== undefined || hasForgotten.value;

  useLayoutEffect(() => {
    if (!isCovered) name.current?.focus();
  }, [isCovered, showsForm]);
  // Another link was opened in this tab, perhaps after the visitor turned away from a dead one.
  useEffect(() => {
    if (invitation.value === undefined) return;
    chosen.value = undefined;
    // The team may have got its owner since this tab was opened.
    if (settings.value?.has_accounts === false) void loadSettings();
  }, [invitation.value]);

  const failureAt = (at: Failure["at"]) => (failure.value?.at === at ? failure.value.text : undefined);
  const refuse = (reason: Failure) => {
    failure.value = reason;
    announce(reason.text);
    (reason.at === "name" ? name : password).current?.focus();
  };
  const show = (form: Form) => {
    chosen.value = form;
    failure.value = setback.value = undefined;
    name.current?.focus();
  };

  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const login = name.current?.value.trim() ?? "";
    const typed = password.current?.value ?? "";
    if (busy.value || isCovered) return;
    if (login === "") return refuse({ at: "name", text: text.missing });
    if (isSignUp && !isLongEnough(typed))
      return refuse({ at: "password", text: people.signIn.passwordRefused });
    if (typed === "") return refuse({ at: "password", text: first.passwordMissing });
    busy.value = true;
    chosen.value = isSignUp ? chosen.value : "sign-in";
    failure.value = setback.value = undefined;
    try {
      if (isSignUp) await signUp(login, typed, invitation.value);
      else await signIn(login, typed);
    } catch (error) {
      if (!(error instanceof RequestFailed && error.code === "sign_up_closed"))
        return refuse(reason(error, isSignUp));
      // The name is not at fault. The link's state or the team's settings explain the refusal.
      await Promise.all([link.refused(), loadSettings(), loadMethods()]);
      if (invitation.value === undefined) tell(allWords.value.errors[error.code], "failed");
    } finally {
      busy.value = false;
    }
  };

  const dropLink = () => {
    invitation.value = undefined;
    show("sign-up");
  };
  const labels = labelsOf(isSignUp);
  const directories = offer.directories.map((directory) => directory.name);
  const signInHint =
    directories.length > 0 ? first.directories(listOf(directories, "disjunction")) : undefined;

  if (lacksSetupLink) return <NotSetUp hasDeadLink={isDead(link.state)} signIn={() => show("sign-in")} />;
  return (
    <>
      {dead !== undefined && (
        <DeadLink reason={dead} signIn={() => show("sign-in")} signUpWithoutLink={dropLink} />
      )}
      {dead === undefined && hasForgotten.value && (
        <ForgotPassword
          name={name.current?.value.trim() ?? ""}
          close={() => {
            hasForgotten.value = false;
          }}
        />
      )}
      {/* Only hidden, so that a visitor who returns to the form keeps what they have typed. */}
      <div hidden={isCovered}>
        <Heading>{labels.title}</Heading>
        <p class="lead" data-testid="sign-up-lead">
          {dead === undefined && lead(isSignUp, hasExpired, link.state)}
        </p>
        {setback.value && (
          <p class="warning sign-in-setback" role="alert" data-testid="sign-in-failure">
            {setback.value}
          </p>
        )}
        <ProviderButtons providers={offer.providers} isOnlyWay={!offer.showsPassword} />
        {showsForm && offer.providers.length > 0 && <p class="sign-in-or">{first.or}</p>}
        {showsForm && (
          <form noValidate onSubmit={submit}>
            <Field
              label={isSignUp ? text.name : first.name}
              testid={isSignUp ? "sign-up-name" : "sign-in-name"}
              field={name}
              name="username"
              autocomplete="username"
              autocapitalize={isSignUp ? "words" : "none"}
              spellcheck={false}
              maxLength={isSignUp ? 32 : 254}
              hint={isSignUp ? text.hint : signInHint}
              failure={failureAt("name")}
              hintTestid={failureAt("name") === undefined ? "sign-up-hint" : "sign-up-failure"}
            />
            <PasswordField
              field={password}
              name="password"
              label={people.signIn.password}
              hint={isSignUp ? people.signIn.passwordHint : undefined}
              failure={failureAt("password")}
              is_new={isSignUp}
              testid={isSignUp ? "sign-up-password" : "sign-in-password"}
            />
            <SubmitButton
              class="button-primary button-wide"
              testid={isSignUp ? "sign-up-submit" : "sign-in-submit"}
              isBusy={busy.value}
            >
              {busy.value ? text.busy : labels.submit}
            </SubmitButton>
          </form>
        )}
        {!isSignUp && <PasskeyButton />}
        {!isSignUp && (
          <button
            type="button"
            class="button-link"
            data-testid={showsForm ? "forgot-password" : "sign-in-with-password"}
            onClick={() => {
              (showsForm ? hasForgotten : isOwner).value = true;
            }}
          >
            {showsForm ? forgot.title : first.owner}
          </button>
        )}
        {/* A provider may create accounts although sign-up is closed. */}
        {isLockedOut && !methods.value?.providers.length && (
          <p class="hint sign-up-note" data-testid="sign-up-note">
            {settings.value?.sign_up === "closed" ? people.signIn.closed : people.signIn.invitationOnly}
          </p>
        )}
        {!isLockedOut && !offer.needsSetupLink && (
          <button
            type="button"
            class="button-link"
            data-testid="sign-up-turn"
            onClick={() => show(isSignUp ? "sign-in" : "sign-up")}
          >
            {isSignUp ? people.signIn.to : people.signIn.toSignUp}
          </button>
        )}
      </div>
    </>
  );
}

function labelsOf(isSignUp: boolean): { title: string; submit: string } {
  const { signUp: text, people } = allWords.value;
  if (!isSignUp) return people.signIn;
  if (invitation.value === undefined) return text;
  if (settings.value?.has_accounts === false)
    return { title: teamWords.value.setup.owner, submit: text.submit };
  return { title: text.joinTitle, submit: text.join };
}

function lead(isSignUp: boolean, hasExpired: boolean, link: LinkState | undefined): string {
  const { signUp: text, people } = allWords.value;
  if (isSignUp && link === "checking") return teamWords.value.visitor.checking;
  if (isSignUp && link === "guest") return teamWords.value.visitor.asGuest;
  if (isSignUp && settings.value?.has_accounts === false) return `${text.lead} ${people.signIn.first}`;
  if (isSignUp && link === "member") return people.signIn.invited;
  if (hasExpired) return text.ended;
  return isSignUp ? text.lead : signInWords.value.first.lead;
}

/** The gateway's own messages are not shown, because they are only in English. */
function reason(error: unknown, isSignUp: boolean): Failure {
  if (!(error instanceof RequestFailed)) return { at: "name", text: String(error) };
  const { errors, signUp: text } = allWords.value;
  if (causeOf(error) === "commonPassword") return { at: "password", text: errors.commonPassword };
  if (error.code === "bad_request" && isSignUp) return { at: "name", text: text.refused };
  const at = error.code === "wrong_credentials" ? "password" : "name";
  return { at, text: errors[error.code] };
}
