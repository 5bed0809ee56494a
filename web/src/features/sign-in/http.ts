// Signing in, and the ways in of the user's own account, over HTTP (docs/protocol.md, section 1).

import { browserClock } from "../../core/clock/clock.ts";
import type {
  AddPasskey,
  AddTotp,
  CompleteSignIn,
  ConfirmSession,
  ForgotPassword,
  LinkDirectory,
  Me,
  MeAnswer,
  MySignIn,
  PasskeyChallenge,
  PasswordLinkAnswer,
  PendingSignIn,
  RecoveryCodes,
  RedirectAnswer,
  RequestPasskeyChallenge,
  SignIn,
  SignInMethods,
  SignInWithPasskey,
  StartRedirect,
  TotpOffer,
  UsePasswordLink,
  WithSecret,
} from "../../generated/api.ts";
import { withRetries } from "./retries.ts";
import { get, request, withBody } from "../../core/http/api.ts";

export function methods(): Promise<SignInMethods> {
  return get("api/v1/sign-in/methods");
}

export function signIn(body: SignIn): Promise<MeAnswer> {
  return post("sign-in", body);
}

export function pending(): Promise<PendingSignIn> {
  return retried("sign-in/pending", { method: "GET" });
}

export async function completeSignIn(body: CompleteSignIn): Promise<Me> {
  return (await post<MeAnswer>("sign-in/second-factor", body)).user;
}

export function passkeyChallenge(body: RequestPasskeyChallenge): Promise<PasskeyChallenge> {
  return post("sign-in/passkey-challenge", body);
}

export async function signInWithPasskey(body: SignInWithPasskey): Promise<Me> {
  return (await post<MeAnswer>("sign-in/passkey", body)).user;
}

export async function forgotPassword(body: ForgotPassword): Promise<void> {
  await post("sign-in/forgot", body);
}

export function checkPasswordLink(link: string): Promise<PasswordLinkAnswer> {
  return post("sign-in/check-link", { link });
}

/** Returns the name of the account. */
export async function setPasswordByLink(body: UsePasswordLink): Promise<string> {
  return (await post<PasswordLinkAnswer>("sign-in/password", body)).name;
}

/** Returns the address of the provider's page. */
export async function startRedirect(provider: number, body: StartRedirect): Promise<string> {
  return (await post<RedirectAnswer>(`sign-in/providers/${provider}`, body)).url;
}

export function mySignIn(): Promise<MySignIn> {
  return retried("me/sign-in", { method: "GET" });
}

export async function confirmSession(body: ConfirmSession): Promise<void> {
  await post("me/confirm", body);
}

export function offerTotp(): Promise<TotpOffer> {
  return retried("me/totp-secret", { method: "POST" });
}

/** Returns the recovery codes, if this is the account's first second factor. */
export async function addTotp(body: AddTotp): Promise<string[]> {
  return (await retried<RecoveryCodes>("me/totp", withBody("PUT", body))).recovery_codes;
}

export function removeTotp(): Promise<void> {
  return remove("me/totp");
}

export function newPasskeyChallenge(): Promise<PasskeyChallenge> {
  return retried("me/passkey-challenge", { method: "POST" });
}

/** Returns the recovery codes, if this is the account's first second factor. */
export async function addPasskey(body: AddPasskey): Promise<string[]> {
  return (await post<RecoveryCodes>("me/passkeys", body)).recovery_codes;
}

export function removePasskey(id: string): Promise<void> {
  return remove(`me/passkeys/${id}`);
}

export async function renewRecoveryCodes(body: WithSecret): Promise<string[]> {
  return (await post<RecoveryCodes>("me/recovery-codes", body)).recovery_codes;
}

export async function linkDirectory(provider: number, body: LinkDirectory): Promise<void> {
  await post(`me/providers/${provider}`, body);
}

export function unlinkProvider(provider: number): Promise<void> {
  return remove(`me/providers/${provider}`);
}

export function removeAddress(): Promise<void> {
  return remove("me/sign-in/email");
}

function post<Answer>(route: string, body: object): Promise<Answer> {
  return retried(route, withBody("POST", body));
}

function retried<Answer>(route: string, init: RequestInit): Promise<Answer> {
  return withRetries(browserClock, () => request<Answer>(`api/v1/${route}`, init));
}

async function remove(route: string): Promise<void> {
  await request(`api/v1/${route}`, { method: "DELETE" });
}
