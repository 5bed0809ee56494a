// Has the browser create or use a passkey, and says in the user's language why it did not.

import type { PasskeyAssertion, RequestPasskeyChallenge } from "../../generated/api.ts";
import * as routes from "./http.ts";
import { signInWords } from "./texts/words.ts";
import { assertionOf, attestationOf, creationOptions, requestOptions } from "./webauthn.ts";
import { newCid } from "../../core/store/session.ts";
import { makeSecret } from "../../core/store/secret.ts";
import { methods } from "./state.ts";

/** `useRequest` shows an error of the browser as its text. */
class NoPasskey extends Error {
  override toString(): string {
    return this.message;
  }
}

/** Browsers have them only on a secure page. */
export function hasPasskeys(): boolean {
  return methods.value?.passkeys === true && "PublicKeyCredential" in globalThis;
}

export async function askPasskey(purpose: RequestPasskeyChallenge["purpose"]): Promise<PasskeyAssertion> {
  const { state, options } = await routes.passkeyChallenge({ purpose });
  const publicKey = requestOptions(options);
  const { rawId, response } = await explained(() => navigator.credentials.get({ publicKey }));
  return { state, ...assertionOf(rawId, response as AuthenticatorAssertionResponse) };
}

/** Returns the recovery codes, if this is the account's first second factor. */
export async function createPasskey(name: string): Promise<string[]> {
  const { state, options } = await routes.newPasskeyChallenge();
  const publicKey = creationOptions(options);
  const { response } = await explained(() => navigator.credentials.create({ publicKey }));
  const attestation = attestationOf(response as AuthenticatorAttestationResponse);
  return routes.addPasskey({ cid: newCid(), secret: makeSecret(), name, state, ...attestation });
}

async function explained(ask: () => Promise<Credential | null>): Promise<PublicKeyCredential> {
  const text = signInWords.value.browser;
  const reasons: Record<string, string> = {
    NotAllowedError: text.cancelled,
    AbortError: text.cancelled,
    InvalidStateError: text.exists,
    SecurityError: text.address,
  };
  const credential = await ask().catch((error: Error) => {
    throw new NoPasskey(reasons[error.name] ?? text.failed);
  });
  if (credential === null) throw new NoPasskey(text.cancelled);
  return credential as PublicKeyCredential;
}
