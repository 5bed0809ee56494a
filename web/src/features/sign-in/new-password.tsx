// The screen of a link `#/password/SECRET`: sets a new password, and signs in with it.

import { useSignal } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";

import type { PasswordLinkAnswer } from "../../generated/api.ts";
import { signOut } from "../../core/http/api.ts";
import { checkPasswordLink, setPasswordByLink } from "./http.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { signInWords } from "./texts/words.ts";
import { cachedUser, clearCachedUser } from "../../core/store/offline-cache.ts";
import { passwordLink } from "../../ui/navigation/route.ts";
import { newCid } from "../../core/store/session.ts";
import { checkPassword, isAtSecondStep, prepareWelcome, setback } from "./state.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { RequestCancelled } from "../../core/sync/requests.ts";
import { Failure } from "../../ui/failure.tsx";
import { useLoaded, useRequest } from "../../ui/use-request.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { isLongEnough, PasswordField } from "../../ui/password-field.tsx";
import { tell } from "../../ui/toast.tsx";
import { AccountName } from "./account-name.tsx";
import { Heading } from "./heading.tsx";

export function NewPassword({ link }: { link: string }) {
  const text = signInWords.value.link;
  const isDead = useSignal(false);
  const noticeDeath = (error: unknown): never => {
    if (!(error instanceof RequestFailed && error.code === "not_found")) throw error;
    isDead.value = true;
    throw new RequestCancelled();
  };
  const { found, failure, reload } = useLoaded(() => checkPasswordLink(link).catch(noticeDeath));
  useEffect(() => {
    isAtSecondStep.value = false;
  }, []);

  if (isDead.value)
    return (
      <>
        <Heading>{text.deadTitle}</Heading>
        <p class="lead" role="alert" data-testid="link-dead">
          {text.dead}
        </p>
        <button type="button" class="button button-wide" data-testid="link-leave" onClick={leave}>
          {text.leave}
        </button>
      </>
    );
  const account = found.value;
  // The title depends on the account, and must not change before the visitor's eyes.
  if (account === undefined && failure.value === undefined) return null;
  return (
    <>
      <Heading>{account?.unclaimed ? text.claimTitle : text.title}</Heading>
      {account !== undefined && (
        <PasswordForm
          account={account}
          save={(password) => save(link, password, account).catch(noticeDeath)}
        />
      )}
      <Failure of={failure} />
      {failure.value !== undefined && (
        <button type="button" class="button button-wide" data-testid="link-retry" onClick={reload}>
          {allWords.value.failed.retry}
        </button>
      )}
      <button type="button" class="button-link" data-testid="link-leave" onClick={leave}>
        {allWords.value.cancel}
      </button>
    </>
  );
}

interface PasswordFormProps {
  account: PasswordLinkAnswer;
  save(password: string): Promise<void>;
}

function PasswordForm({ account: { name, unclaimed }, save }: PasswordFormProps) {
  const text = signInWords.value.link;
  const { signIn, account } = allWords.value.people;
  const { busy, failure, send, refuse } = useRequest({ bad_request: signIn.passwordRefused });
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => field.current?.focus(), []);
  const present = cachedUser()?.name;
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const password = field.current?.value ?? "";
    if (isLongEnough(password)) void send(() => save(password), leave);
    else refuse(signIn.passwordRefused);
  };
  return (
    <form noValidate onSubmit={submit}>
      <p class="lead" data-testid="link-account">
        {unclaimed ? text.claimLead(name) : text.lead(name)}
      </p>
      {present !== undefined && present !== name && (
        <p class="warning" data-testid="link-other-user">
          {text.otherUser(present)}
        </p>
      )}
      <AccountName name={name} />
      <PasswordField
        field={field}
        name="password"
        label={unclaimed ? signIn.password : account.next}
        hint={signIn.passwordHint}
        failure={failure.value}
        is_new
        testid="link-password"
      />
      <SubmitButton class="button-primary button-wide" testid="link-submit" isBusy={busy.value}>
        {text.submit}
      </SubmitButton>
    </form>
  );
}

async function save(link: string, password: string, { unclaimed }: PasswordLinkAnswer): Promise<void> {
  const text = signInWords.value.link;
  const name = await setPasswordByLink({ cid: newCid(), link, password });
  // A session that only lost its cookie would go on sending its notifications to this browser.
  await signOut().catch(() => {});
  clearCachedUser();
  try {
    const user = await checkPassword(name, password);
    if (unclaimed && user !== undefined) prepareWelcome(user);
    else tell(text.saved);
  } catch {
    // The link is used up, so this screen cannot help any more.
    setback.value = text.signInNow;
  }
}

/** The page then shows whatever session the browser has. */
function leave(): void {
  passwordLink.value = undefined;
}
