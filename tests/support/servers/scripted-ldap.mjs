// An LDAPS server whose answers a test writes, for behaviour that OpenLDAP and Samba do not show.

import { once } from "node:events";
import { createServer } from "node:tls";

import { issueCertificate } from "./authority.mjs";

/** Wraps its arguments in a message with the id of the request. @typedef {(...body: Bytes[]) => Buffer} Reply */
/** @typedef {Buffer | string | number[]} Bytes */

/** An element of BER. @type {(tag: number, ...parts: Bytes[]) => Buffer} */
export function element(tag, ...parts) {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const head = Buffer.from([tag, 0x84, 0, 0, 0, 0]);
  head.writeUInt32BE(content.length, 2);
  return Buffer.concat([head, content]);
}

export const [BIND, BOUND, SEARCH, ENTRY, DONE] = [0x60, 0x61, 0x63, 0x64, 0x65];
/** @type {(...parts: Bytes[]) => Buffer} */
export const sequence = (...parts) => element(0x30, ...parts);
/** @type {(value: Bytes) => Buffer} */
export const text = (value) => element(0x04, value);
/** @type {(tag: number, ...more: Bytes[]) => Buffer} */
export const success = (tag, ...more) => element(tag, element(0x0a, [0]), text(""), text(""), ...more);
/** @type {(name: Bytes, ...values: Buffer[]) => Buffer} */
export const attribute = (name, ...values) => sequence(text(name), element(0x31, ...values));
/** @type {(...attributes: Buffer[]) => Buffer} */
export const entry = (...attributes) => element(ENTRY, text("uid=ann"), sequence(...attributes));

/** @param {(request: {operation: number, bytes: Buffer, reply: Reply}) => {send: Bytes[], close?: boolean}} answer */
export async function startScriptedLdap(answer) {
  const { authority, cert, key } = await issueCertificate();
  const server = createServer({ cert, key }, (socket) => {
    socket.on("error", () => {});
    socket.on("data", (bytes) => {
      // The id is an integer of one byte, after the message's tag and length.
      const at = 2 + (bytes[1] & 0x80 ? bytes[1] & 0x7f : 0);
      const [id, operation] = [bytes.subarray(at, at + 3), bytes[at + 3]];
      const { send, close } = answer({ operation, bytes, reply: (...body) => sequence(id, ...body) });
      socket[close ? "end" : "write"](Buffer.concat(send.map((part) => Buffer.from(part))));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    stop: () => server.close(),
    /** The `provider` of `POST /api/v1/providers`. @param {Record<string, any>} [changes] */
    settings: ({ directory, ...changes } = {}) => ({
      name: "Directory",
      enabled: true,
      creates_accounts: true,
      default_role: "member",
      secret: "secret of the service",
      certificate: authority,
      ...changes,
      directory: {
        url: `ldaps://127.0.0.1:${server.address().port}`,
        bind_dn: "cn=chat",
        base_dn: "dc=example",
        compare_minutes: 0,
        ...directory,
      },
    }),
  };
}
