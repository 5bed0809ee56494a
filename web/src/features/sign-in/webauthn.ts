// Converts between the gateway's JSON and the binary values of WebAuthn. The browser's own functions for
// this are missing where a password manager has replaced `navigator.credentials`.
// Tests: test/features/sign-in/webauthn.test.ts

import type { AddPasskey, PasskeyAssertion } from "../../generated/api.ts";

type Descriptors = PublicKeyCredentialDescriptorJSON[] | undefined;

export function creationOptions(json: string): PublicKeyCredentialCreationOptions {
  const options: Omit<PublicKeyCredentialCreationOptionsJSON, "extensions"> = JSON.parse(json);
  return {
    ...options,
    challenge: decode(options.challenge),
    user: { ...options.user, id: decode(options.user.id) },
    excludeCredentials: descriptors(options.excludeCredentials),
  } as PublicKeyCredentialCreationOptions;
}

export function requestOptions(json: string): PublicKeyCredentialRequestOptions {
  const options: Omit<PublicKeyCredentialRequestOptionsJSON, "extensions"> = JSON.parse(json);
  return {
    ...options,
    challenge: decode(options.challenge),
    allowCredentials: descriptors(options.allowCredentials),
  } as PublicKeyCredentialRequestOptions;
}

export function attestationOf(
  response: Pick<AuthenticatorAttestationResponse, "clientDataJSON" | "attestationObject">,
): Pick<AddPasskey, "client_data" | "attestation"> {
  return { client_data: encode(response.clientDataJSON), attestation: encode(response.attestationObject) };
}

export function assertionOf(
  id: ArrayBuffer,
  response: AuthenticatorAssertionResponse,
): Omit<PasskeyAssertion, "state"> {
  // Safari reports a missing handle as an empty one.
  const user_handle = response.userHandle ? encode(response.userHandle) : "";
  return {
    id: encode(id),
    client_data: encode(response.clientDataJSON),
    authenticator_data: encode(response.authenticatorData),
    signature: encode(response.signature),
    ...(user_handle !== "" && { user_handle }),
  };
}

function descriptors(list: Descriptors = []): PublicKeyCredentialDescriptor[] {
  return list.map((one) => ({ ...one, id: decode(one.id) }) as PublicKeyCredentialDescriptor);
}

function decode(base64url: string): Uint8Array<ArrayBuffer> {
  const binary = atob(base64url.replaceAll("-", "+").replaceAll("_", "/"));
  return Uint8Array.from(binary, (character) => character.charCodeAt(0));
}

function encode(bytes: ArrayBuffer): string {
  const binary = Array.from(new Uint8Array(bytes), (byte) => String.fromCharCode(byte)).join("");
  return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}
