// Asks for the second factor, after the password or the provider was right.

import { pending } from "./http.ts";
import { words } from "../../core/i18n/language.ts";
import { signInWords } from "./texts/words.ts";
import { completeSignIn, isAtSecondStep, setback } from "./state.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { RequestCancelled } from "../../core/sync/requests.ts";
import { Failure } from "../../ui/failure.tsx";
import { useLoaded } from "../../ui/use-request.ts";
import { tell } from "../../ui/toast.tsx";
import { Heading } from "./heading.tsx";
import { askPasskey } from "./passkey.ts";
import { type Proof, ProofForm } from "./proof-form.tsx";

export function SecondStep() {
  const { second: text, back } = signInWords.value;
  const { found, failure, reload } = useLoaded(() => pending().catch(beginAgain));
  const account = found.value;
  return (
    <div data-testid="second-step">
      <Heading>{text.title}</Heading>
      {account !== undefined && (
        <>
          <p class="lead">{text.lead(account.name)}</p>
          <ProofForm
            name={account.name}
            has={{ password: false, app: account.totp, passkey: account.passkey, recovery: true }}
            askPasskey={() => askPasskey("second_factor").catch(beginAgain)}
            action={text.submit}
            prove={complete}
          />
        </>
      )}
      <Failure of={failure} />
      {failure.value !== undefined && (
        <button type="button" class="button button-wide" onClick={reload}>
          {words.value.failed.retry}
        </button>
      )}
      <button type="button" class="button-link" data-testid="sign-in-back" onClick={() => goBack("")}>
        {back}
      </button>
      <p class="hint sign-up-note">{text.lost}</p>
    </div>
  );
}

async function complete(proof: Proof): Promise<void> {
  await completeSignIn(proof).catch(beginAgain);
  if (typeof proof.code === "string" && !/^\d{6}$/.test(proof.code)) tell(signInWords.value.recovery.used);
}

/** Returns to the first step if the pending sign-in has expired. */
function beginAgain(error: unknown): never {
  if (!(error instanceof RequestFailed && error.code === "unauthenticated")) throw error;
  goBack(signInWords.value.second.expired);
  throw new RequestCancelled();
}

function goBack(reason: string): void {
  setback.value = reason;
  isAtSecondStep.value = false;
}
