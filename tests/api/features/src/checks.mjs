// Assertions about responses, and waiting until one holds.

import assert from "node:assert/strict";

import { TIMEOUT_MS } from "../../../support/servers/queue.mjs";
import { eventually } from "../../../support/waiting.mjs";

/** @typedef {import("../../../support/client.mjs").Client} Client */
/** @typedef {import("../../../support/socket.mjs").Socket} Socket */
/** @typedef {Record<string, any>} Json */

/**
 * Repeats `check` until it no longer throws. It gives up before the gateway's cache of a session expires after
 * 30 s, so an expired cache cannot pass for a revocation.
 * @type {<T>(check: () => T) => Promise<Awaited<T>>}
 */
export const soon = (check) => eventually(check, TIMEOUT_MS);

/**
 * Sends a request such as `POST /hooks`, checks its status and returns its body.
 * @type {(client: Client, status: number, route: string, body?: Json | Buffer) => Promise<any>}
 */
export async function expectStatus(client, status, route, body) {
  const reply = await client.send(...route.split(" "), body);
  assert.equal(reply.status, status, `${route} as ${client.name}: ${reply.status} ${reply.bytes}`);
  return reply.body;
}

/** @type {(list: Json[], field: string) => any[]} */
export const column = (list, field) => list.map((entry) => entry[field]);

/** Compares only the fields of `expected`. @type {(actual: Json, expected: Json) => void} */
export function assertFields(actual, expected) {
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((name) => [name, actual[name]])), expected);
}

/** @type {(text: string, part: string) => void} */
export const assertIncludes = (text, part) => assert.ok(text.includes(part), `no "${part}" in: ${text}`);

/** @type {(text: string, part: string) => void} */
export const assertLacks = (text, part) => assert.ok(!text.includes(part), `"${part}" in: ${text}`);

/** @type {(text: string, start: string) => void} */
export const assertStarts = (text, start) => assert.equal(text.slice(0, start.length), start);

/** Waits until the gateway closes the socket as `unauthenticated`. @param {Socket} socket */
export async function expectSignedOut(socket) {
  await soon(() => assert.ok(socket.isClosed, "the socket is still open"));
  assert.equal(socket.closeCode, 4501);
}
