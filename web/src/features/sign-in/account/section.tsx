// The section of the settings with the user's ways to sign in.

import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

import type { MySignIn } from "../../../generated/api.ts";
import { mySignIn } from "../http.ts";
import { signInWords } from "../texts/words.ts";
import { loadMethods, methods } from "../state.ts";
import { Failure } from "../../../ui/failure.tsx";
import { FormDialog } from "../../../ui/form-dialog.tsx";
import { useLoaded } from "../../../ui/use-request.ts";
import "../sign-in.css";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import { RecoveryCodes } from "../recovery-codes.tsx";
import { Address } from "./address.tsx";
import { App, Passkeys, Recovery } from "./factors.tsx";
import { LinkedAccounts } from "./linked-accounts.tsx";
import { Password } from "./password.tsx";

export interface PartProps {
  account: MySignIn;
  /** Loads the account again, and shows the recovery codes that the change has created. */
  changed(codes?: string[]): void;
}

export function SignInSettings() {
  const { factors, recovery } = signInWords.value;
  const { name, role } = useWorkspace().me.value;
  const { account, failure, reload } = useAccount();
  const codes = useSignal<string[]>([]);
  const changed = (created: string[] = []) => {
    if (created.length > 0) codes.value = created;
    reload();
  };
  const closeCodes = () => {
    codes.value = [];
  };
  return (
    <>
      <Failure of={failure} />
      {account?.second_factor_required && <p class="hint">{factors.required}</p>}
      {account !== undefined && (
        <>
          <Address account={account} changed={changed} />
          {(methods.value?.passwords !== false || role === "owner") && <Password />}
          <App account={account} changed={changed} />
          <Passkeys account={account} changed={changed} />
          <Recovery account={account} changed={changed} />
          <LinkedAccounts account={account} changed={changed} />
        </>
      )}
      {codes.value.length > 0 && (
        <FormDialog title={recovery.title} hasChanges close={closeCodes}>
          <RecoveryCodes name={name} codes={codes.value} action={recovery.done} done={closeCodes} />
        </FormDialog>
      )}
    </>
  );
}

function useAccount() {
  const isOutdated = useRef(false);
  const loaded = useLoaded(async () => {
    let account: MySignIn;
    // A change during the request may be missing in its answer.
    do {
      isOutdated.current = false;
      [account] = await Promise.all([mySignIn(), loadMethods()]);
    } while (isOutdated.current);
    return account;
  });
  const reload = () => {
    isOutdated.current = true;
    loaded.reload();
  };
  // An address is confirmed in another tab.
  useEffect(() => {
    addEventListener("focus", reload);
    return () => removeEventListener("focus", reload);
  }, []);
  return { account: loaded.found.value, failure: loaded.failure, reload };
}
