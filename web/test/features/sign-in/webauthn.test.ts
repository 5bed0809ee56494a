import assert from "node:assert/strict";
import { test } from "node:test";

import fc from "fast-check";

import {
  assertionOf,
  attestationOf,
  creationOptions,
  requestOptions,
} from "../../../src/features/sign-in/webauthn.ts";

const encoded = (bytes: Uint8Array) => Buffer.from(bytes).toString("base64url");
const buffer = (bytes: Iterable<number>) => Uint8Array.from(bytes).buffer;
const bytes = fc.uint8Array({ maxLength: 70 }).map((array) => Uint8Array.from(array));

test("the options of a new passkey get their bytes, and keep the rest", () => {
  fc.assert(
    fc.property(bytes, bytes, bytes, (challenge, user, known) => {
      const options = <Value>(convert: (value: Uint8Array) => Value) => ({
        rp: { id: "chat.example.org", name: "Chat" },
        authenticatorSelection: { residentKey: "preferred" },
        challenge: convert(challenge),
        user: { id: convert(user), name: "Zoë", displayName: "Zoë" },
        excludeCredentials: [{ type: "public-key", id: convert(known), transports: ["usb"] }],
      });
      assert.deepEqual(
        creationOptions(JSON.stringify(options(encoded))),
        options((value) => value),
      );
    }),
  );
});

test("a request may name passkeys, or none", () => {
  const challenge = Uint8Array.of(251, 255);
  assert.deepEqual(requestOptions('{"challenge":"-_8"}'), { challenge, allowCredentials: [] });
  assert.deepEqual(
    requestOptions('{"challenge":"-_8","allowCredentials":[{"type":"public-key","id":"AQ"}]}'),
    {
      challenge,
      allowCredentials: [{ type: "public-key", id: Uint8Array.of(1) }],
    },
  );
});

test("a new passkey is sent in base64url without padding", () => {
  fc.assert(
    fc.property(bytes, bytes, (client, attestation) => {
      assert.deepEqual(
        attestationOf({ clientDataJSON: buffer(client), attestationObject: buffer(attestation) }),
        {
          client_data: encoded(client),
          attestation: encoded(attestation),
        },
      );
    }),
  );
});

test("an assertion has a user handle only if the authenticator gave one", () => {
  const response = { clientDataJSON: buffer([2]), authenticatorData: buffer([3]), signature: buffer([4]) };
  const expected = { id: "AQ", client_data: "Ag", authenticator_data: "Aw", signature: "BA" };
  const sent = (userHandle: ArrayBuffer | null) => assertionOf(buffer([1]), { ...response, userHandle });
  assert.deepEqual(sent(buffer([5])), { ...expected, user_handle: "BQ" });
  assert.deepEqual(sent(buffer([])), expected);
  assert.deepEqual(sent(null), expected);
});
