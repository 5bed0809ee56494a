// An account without a password may still have a way back in.

import { mySignIn } from "../http.ts";
import { useLoaded } from "../../../ui/use-request.ts";
import { useWorkspace } from "../../../ui/use-workspace.ts";

/** Whether an account without a password has a passkey or a provider. Undefined until the gateway has answered. */
export function useOtherWayIn(): boolean | undefined {
  const { has_password } = useWorkspace().me.value;
  return useLoaded(async () => {
    if (has_password) return undefined;
    // A needless warning does less harm than a missing one.
    const account = await mySignIn().catch(() => undefined);
    return account !== undefined && account.passkeys.length + account.providers.length > 0;
  }).found.value;
}
