// The cluster's key as it appears in a backup, and the two formats that the gateway protects with it.

import assert from "node:assert/strict";
import { createCipheriv, createDecipheriv, createECDH, createHash, createHmac, hkdfSync } from "node:crypto";
import { readFileSync } from "node:fs";
import path from "node:path";

/** The order of the curve P-256. */
const ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;

/** @type {(privateKey: Buffer) => Buffer} */
function publicKeyOf(privateKey) {
  const curve = createECDH("prime256v1");
  curve.setPrivateKey(privateKey);
  return curve.getPublicKey();
}

/**
 * Reads `push.private_key` from the state of the replica.
 * @type {(team: import("../../../../support/team.mjs").Team) => Promise<Buffer>}
 */
export async function readClusterKey(team) {
  const { push_key } = await team.owner.ok("GET", "/me/notifications");
  const files = ["state.db-wal", "state.db"].map((name) => path.join(team.cluster.data, "r1", name));
  const state = Buffer.concat(files.map((file) => readFileSync(file)));
  // Node.js 20 has no SQLite. The row's header has 7 bytes, and starts with a row id and a blob of 32 bytes.
  const header = Buffer.of(7, 0, 12 + 2 * 32);
  for (let at = state.indexOf(header); at !== -1; at = state.indexOf(header, at + 1)) {
    const key = state.subarray(at + 7, at + 7 + 32);
    if (key.some(Boolean) && publicKeyOf(key).toString("base64url") === push_key) return key;
  }
  assert.fail("state.db does not contain the cluster's key");
}

/** Decrypts a pending sign-in, and encrypts it with another salt. @type {(key: Buffer, token: string) => string} */
export function reencryptPendingSignIn(key, token) {
  const cipher = (create, salt) => {
    const derived = hkdfSync("sha256", key, salt, "chatterbox sealed v1\0pending sign-in", 32);
    return create("chacha20-poly1305", Buffer.from(derived), Buffer.alloc(12), { authTagLength: 16 });
  };
  const bytes = Buffer.from(token, "base64url");
  const decipher = cipher(createDecipheriv, bytes.subarray(0, 32)).setAuthTag(bytes.subarray(-16));
  const content = Buffer.concat([decipher.update(bytes.subarray(32, -16)), decipher.final()]);
  const salt = Buffer.alloc(32, 7);
  const encipher = cipher(createCipheriv, salt);
  return Buffer.concat([salt, encipher.update(content), encipher.final(), encipher.getAuthTag()]).toString(
    "base64url",
  );
}

/**
 * The last segment of a signed link, byte for byte as the gateway makes it. That needs deterministic ECDSA
 * (RFC 6979), which Node.js lacks.
 * @type {(key: Buffer, content: string) => string}
 */
export function signLink(key, content) {
  const toNumber = (bytes) => BigInt(`0x${bytes.toString("hex")}`);
  const toBytes = (number) => Buffer.from((number % ORDER).toString(16).padStart(64, "0"), "hex");
  const hmac = (secret, ...parts) => createHmac("sha256", secret).update(Buffer.concat(parts)).digest();
  const power = (base, exponent) =>
    exponent === 0n ? 1n : (power(base ** 2n % ORDER, exponent / 2n) * (exponent % 2n ? base : 1n)) % ORDER;

  const encoded = Buffer.from(content).toString("base64url");
  const hash = toNumber(createHash("sha256").update(`chatterbox link v1\0${encoded}`).digest());
  let [k, v] = [Buffer.alloc(32), Buffer.alloc(32, 1)];
  for (const round of [0, 1]) {
    k = hmac(k, v, Buffer.of(round), key, toBytes(hash));
    v = hmac(k, v);
  }
  const nonce = hmac(k, v);
  const r = toNumber(publicKeyOf(nonce).subarray(1, 33));
  const s = power(toNumber(nonce), ORDER - 2n) * (hash + r * toNumber(key));
  return `${encoded}.${Buffer.concat([toBytes(r), toBytes(s)]).toString("base64url")}`;
}
