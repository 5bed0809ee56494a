// The dialog in which a user proves again who they are, before a sensitive change.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { MySignIn, ProviderName } from "../../generated/api.ts";
import { confirmSession, mySignIn } from "./http.ts";
import { signInWords } from "./texts/words.ts";
import { endConfirmation } from "./confirmation.ts";
import { confirmAtProvider, onResult } from "./provider-trip.ts";
import { newCid, session } from "../../core/store/session.ts";
import { loadMethods, methods } from "./state.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useLoaded, useRequest } from "../../ui/use-request.ts";
import "./sign-in.css";
import { askPasskey } from "./passkey.ts";
import { type Proof, ProofForm } from "./proof-form.tsx";
import { resultText } from "./result-text.ts";

export function ConfirmSession({ close }: { close(): void }) {
  const text = signInWords.value.confirm;
  const { found, failure } = useLoaded(async () => (await Promise.all([mySignIn(), loadMethods()]))[0]);
  return (
    <Dialog title={text.title} close={close}>
      <div data-testid="confirm-session">
        <p class="confirm-lead">{text.lead}</p>
        {found.value !== undefined && <Ways account={found.value} />}
        <Failure of={failure} />
      </div>
    </Dialog>
  );
}

function Ways({ account }: { account: MySignIn }) {
  const enabled = methods.value?.providers;
  const providers = account.providers.filter(({ id }) => enabled?.some((one) => one.id === id) ?? true);
  const has = {
    password: account.has_password || providers.some(({ kind }) => kind === "directory"),
    app: account.totp,
    passkey: account.passkeys.length > 0,
    recovery: account.recovery_codes > 0,
  };
  const prove = async (proof: Proof) => {
    await confirmSession({ cid: newCid(), ...proof });
    endConfirmation(true);
  };
  return (
    <ProofForm
      name={ownName()}
      has={has}
      askPasskey={() => askPasskey("confirm")}
      action={signInWords.value.confirm.submit}
      prove={prove}
    >
      <AtProvider providers={providers.filter(({ kind }) => kind === "openid")} />
    </ProofForm>
  );
}

function AtProvider({ providers }: { providers: ProviderName[] }) {
  const { confirm: text, first } = signInWords.value;
  const { busy, failure, send, refuse } = useRequest({ bad_request: first.noAddress });
  const isWaiting = useSignal(false);
  useEffect(
    () =>
      onResult((result) => {
        isWaiting.value = false;
        if (result === "confirmed") endConfirmation(true);
        else refuse(resultText(result));
      }),
    [],
  );
  const begin = (provider: number) =>
    send(
      () => confirmAtProvider(provider),
      () => {
        isWaiting.value = true;
      },
    );
  if (providers.length === 0) return null;
  return (
    <div class="sign-in-ways">
      {providers.map(({ id, name }) => (
        <button
          key={id}
          type="button"
          class="button button-wide"
          data-testid="proof-provider"
          aria-disabled={busy.value}
          onClick={() => void begin(id)}
        >
          {text.provider(name)}
        </button>
      ))}
      {isWaiting.value && <p class="hint">{text.otherWindow}</p>}
      <Failure of={failure} />
    </div>
  );
}

function ownName(): string {
  const current = session.value;
  if (current.kind === "signed-in") return current.workspace.me.value.name;
  return current.kind === "factor-missing" ? current.user.name : "";
}
