// The steps by which a visitor gets a session. They all reject with `RequestFailed`. Loaded on demand.

import { effect, signal } from "@preact/signals";

import { ZONE_DUE_KEY } from "../time/first-zone.ts";
import type { CompleteSignIn, Me, PasskeyAssertion, SignInMethods, SignUp } from "../../generated/api.ts";
import * as api from "../../core/http/api.ts";
import * as routes from "./http.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { invitation } from "../../ui/navigation/route.ts";
import { createWorkspace, enter, newCid, openWorkspace, session } from "../../core/store/session.ts";
import { makeSecret } from "../../core/store/secret.ts";
import { DeviceStorage } from "../../core/store/device-storage.ts";
import { accountName, storedName } from "../../core/store/stored-name.ts";

const SIGN_UP_KEY = storedName("sign-up");
const SECOND_STEP_KEY = storedName("second-step");

/** The ways to sign in; undefined until the gateway has answered. */
export const methods = signal<SignInMethods | undefined>(undefined);

/** Whether a sign-in waits for its second factor. Stored, because a phone may reload the tab while its
 *  user fetches the code from another app. */
export const isAtSecondStep = signal(sessionStorage.getItem(SECOND_STEP_KEY) === "true");
isAtSecondStep.subscribe((value) => sessionStorage.setItem(SECOND_STEP_KEY, String(value)));

/** Why the visitor is back at the first step; empty if they chose to. */
export const setback = signal<string | undefined>(undefined);

// The steps end with any session, also with one that another tab or a provider has begun.
effect(() => {
  const { kind } = session.value;
  if (kind !== "signed-in" && kind !== "factor-missing") return;
  isAtSecondStep.value = false;
  setback.value = undefined;
});

export async function loadMethods(): Promise<void> {
  try {
    methods.value = await routes.methods();
  } catch {
    // The old value stays; the sign-in screen tries again.
  }
}

/** A retry with the same name repeats the same request. */
export async function signUp(name: string, password: string, secret?: string): Promise<void> {
  const request = {
    ...signUpRequest(name),
    password,
    ...(secret !== undefined && { invitation: secret }),
  };
  const user = await api.signUp(request).catch((error: unknown) => {
    // A permanent error is final for its `cid`: the next attempt needs a new one.
    if (error instanceof RequestFailed && !error.temporary) sessionStorage.removeItem(SIGN_UP_KEY);
    throw error;
  });
  sessionStorage.removeItem(SIGN_UP_KEY);
  invitation.value = undefined;
  const workspace = createWorkspace(user);
  await workspace.clearStorage().catch(() => {
    // A browser without storage has no old data either.
  });
  prepareWelcome(user);
  if (user.second_factor_missing) {
    workspace.stop();
    enter(user);
  } else openWorkspace(workspace);
}

/** For someone who has signed up, or has claimed an imported account. */
export function prepareWelcome(user: Me): void {
  const storage = new DeviceStorage(accountName(user.id));
  storage.write("picture-offer", "due");
  if (user.role !== "owner") storage.write("member-welcome", "due");
  storage.write(ZONE_DUE_KEY, "due");
}

/** Keeps the account's data on this device, such as drafts. */
export async function signIn(name: string, password: string): Promise<void> {
  const user = await checkPassword(name, password);
  if (user !== undefined) admit(user);
}

/** Undefined if the account has a second factor, which is asked for next. */
export async function checkPassword(name: string, password: string): Promise<Me | undefined> {
  try {
    const { user, claimed } = await routes.signIn({ cid: newCid(), secret: makeSecret(), name, password });
    if (claimed) prepareWelcome(user);
    return user;
  } catch (error) {
    if (!(error instanceof RequestFailed && error.code === "second_factor_needed")) throw error;
    isAtSecondStep.value = true;
    return undefined;
  }
}

export async function completeSignIn(proof: Pick<CompleteSignIn, "code" | "passkey">): Promise<void> {
  admit(await routes.completeSignIn({ cid: newCid(), secret: makeSecret(), ...proof }));
}

export async function signInWithPasskey(passkey: PasskeyAssertion): Promise<void> {
  admit(await routes.signInWithPasskey({ cid: newCid(), secret: makeSecret(), passkey }));
}

function admit(user: Me): void {
  invitation.value = undefined;
  enter(user);
}

/** Stored until it is answered, so that a retry after a reload gets the same account. */
function signUpRequest(name: string): SignUp {
  const stored = sessionStorage.getItem(SIGN_UP_KEY);
  const before = stored === null ? undefined : (JSON.parse(stored) as SignUp);
  if (before?.name === name) return before;
  const request = { cid: newCid(), name, secret: makeSecret() };
  sessionStorage.setItem(SIGN_UP_KEY, JSON.stringify(request));
  return request;
}
