// Checks the invitation link that a visitor has opened.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { InvitationCheck } from "../../generated/api.ts";
import { checkInvitation } from "../../core/http/team.ts";
import { storedName } from "../../core/store/stored-name.ts";
import { invitation, leftoverInvitation } from "../../ui/navigation/route.ts";

/** `refused`: a sign-up failed because of the link, and the gateway cannot say why. */
export type DeadReason = Exclude<InvitationCheck["state"], "valid"> | "refused";
export type LinkState = "checking" | "member" | "guest" | DeadReason;

export function isDead(state: LinkState | undefined): state is DeadReason {
  return state !== undefined && state !== "checking" && state !== "member" && state !== "guest";
}

/** `state` is undefined without a link. Call `refused` when a sign-up has failed because of the link. */
export function useInvitation() {
  const secret = invitation.value;
  const checked = useSignal<{ secret: string; state: LinkState } | undefined>(undefined);

  const check = async (wasRefused = false) => {
    if (secret === undefined) return;
    const answer = await stateOf(secret);
    if (invitation.peek() !== secret) return;
    const before = checked.peek()?.secret === secret ? checked.peek()?.state : undefined;
    // A link that cannot be checked gets its chance: the sign-up decides.
    const state = wasRefused && !isDead(answer) ? "refused" : (answer ?? before ?? "member");
    checked.value = { secret, state };
    if (!isDead(answer)) return;
    // A dead link is explained to the visitor who has opened it, but not on a later visit or after a sign-out.
    sessionStorage.removeItem(storedName("invitation"));
    if (leftoverInvitation.peek() === secret) invitation.value = leftoverInvitation.value = undefined;
  };

  useEffect(() => {
    void check();
    // The tab may have waited in the background for days.
    const returned = () => {
      if (document.visibilityState === "visible") void check();
    };
    document.addEventListener("visibilitychange", returned);
    return () => document.removeEventListener("visibilitychange", returned);
  }, [secret]);

  const known = checked.value?.secret === secret ? checked.value?.state : undefined;
  const state: LinkState | undefined = secret === undefined ? undefined : (known ?? "checking");
  return { state, refused: () => check(true) };
}

/** Undefined if the gateway does not answer. */
async function stateOf(secret: string): Promise<LinkState | undefined> {
  const answer = await checkInvitation(secret).catch(() => undefined);
  if (answer?.state !== "valid") return answer?.state;
  return answer.role === "guest" ? "guest" : "member";
}
