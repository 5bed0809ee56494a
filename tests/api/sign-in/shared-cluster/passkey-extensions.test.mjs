// Passkeys that come with extension outputs which the server did not request. A software key makes them.

import assert from "node:assert/strict";
import { createHash, generateKeyPairSync, randomBytes, sign } from "node:crypto";
import { test } from "node:test";

import { PASSWORD } from "../../../support/credentials.mjs";
import { team } from "./team.mjs";

/** @typedef {import("../../../support/client.mjs").Client} Client */

const [PRESENT, VERIFIED, HAS_KEY, HAS_EXTENSIONS] = [0x01, 0x04, 0x40, 0x80];
// CBOR maps.
const HMAC_SECRET = "\xa1\x6bhmac-secret\xf5";
const WITH_CRED_BLOB = "\xa2\x68credBlob\xf5\x6bcredProtect\x02";

/** @type {(...parts: (string | Buffer | number[])[]) => Buffer} */
const bytes = (...parts) => Buffer.concat(parts.map((part) => Buffer.from(part, "latin1")));
/** @type {(data: string | Buffer) => Buffer} */
const sha256 = (data) => createHash("sha256").update(data).digest();

/** @type {(client: Client, path: string, type: string, body?: object) => Promise<{state: string, data: Buffer}>} */
async function challenge(client, path, type, body) {
  const { state, options } = await client.ok("POST", path, body && { cid: undefined, ...body });
  const data = { type, challenge: JSON.parse(options).challenge, origin: client.url, crossOrigin: false };
  return { state, data: Buffer.from(JSON.stringify(data)) };
}

/** Adds a passkey to a new account. `signIn` uses it as the second factor. */
async function register({
  extensions = HMAC_SECRET,
  flags = PRESENT | VERIFIED,
  idBytes = 16,
  host = "localhost",
  cut = 0,
}) {
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const id = randomBytes(idBytes);
  const name = `user${id.toString("hex", 0, 4)}`;
  const coseKey = bytes(
    "\xa4\x01\x01\x03\x27\x20\x06\x21\x58\x20",
    publicKey.export({ type: "spki", format: "der" }).subarray(-32),
  );
  const counterAndModel = Buffer.alloc(20);
  const whole = bytes(
    sha256(host),
    [flags | HAS_KEY | HAS_EXTENSIONS],
    counterAndModel,
    [0, idBytes],
    id,
    coseKey,
    extensions,
  );
  const length = whole.length - cut;
  const head = length < 256 ? [0x58, length] : [0x59, length >> 8, length & 255];
  const object = bytes("\xa3\x63fmt\x64none\x67attStmt\xa0\x68authData", head, whole.subarray(0, length));
  const client = await team.signUp(name);
  const created = await challenge(client, "/me/passkey-challenge", "webauthn.create");
  const { code } = await client.send("POST", "/me/passkeys", {
    name: "Key",
    secret: randomBytes(20).toString("hex"),
    state: created.state,
    client_data: created.data.toString("base64url"),
    attestation: object.toString("base64url"),
  });
  const signIn = async () => {
    const visitor = team.visitor();
    assert.equal(await visitor.signIn(name, PASSWORD), "second_factor_needed");
    const { state, data } = await challenge(visitor, "/sign-in/passkey-challenge", "webauthn.get", {
      purpose: "second_factor",
    });
    const signed = bytes(sha256(host), [flags, 0, 0, 0, 1]);
    const passkey = {
      state,
      id: id.toString("base64url"),
      client_data: data.toString("base64url"),
      authenticator_data: signed.toString("base64url"),
      signature: sign(null, bytes(signed, sha256(data)), privateKey).toString("base64url"),
    };
    await visitor.ok("POST", "/sign-in/second-factor", { passkey });
    assert.equal((await visitor.me()).name, name);
  };
  return { code, signIn };
}

for (const [what, options] of Object.entries({
  "hmac-secret": {},
  "hmac-secret and no PIN": { flags: PRESENT },
  "hmac-secret and a long id": { idBytes: 255 },
  "credBlob and credProtect": { extensions: WITH_CRED_BLOB },
})) {
  test(`a passkey with ${what} can be added and used`, async () => {
    const { code, signIn } = await register(options);
    assert.equal(code, undefined);
    await signIn();
  });
}

test("a passkey with extensions is still rejected for another host, without a touch, or if truncated", async () => {
  for (const options of [{ host: "example.org" }, { flags: 0 }, { cut: 20 }, { cut: 100 }]) {
    assert.equal((await register(options)).code, "bad_request", JSON.stringify(options));
  }
});
