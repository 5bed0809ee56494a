// Assertions about responses and messages.

import assert from "node:assert/strict";

import { TIMEOUT_MS } from "../../../../support/servers/queue.mjs";
import { eventually } from "../../../../support/waiting.mjs";

/** @typedef {import("../../../../support/client.mjs").Client} Client */
/** @typedef {Record<string, any>} Json */

/** Repeats `check` until it no longer throws. @type {<T>(check: () => T) => Promise<Awaited<T>>} */
export const soon = (check) => eventually(check, TIMEOUT_MS);

/**
 * Sends a request such as `PUT /me/email`, checks the status, and returns the body.
 * @type {(client: Client, status: number, route: string, body?: Json) => Promise<any>}
 */
export async function call(client, status, route, body) {
  const reply = await client.send(...route.split(" "), body);
  assert.equal(reply.status, status, `${route} as ${client.name}: ${reply.status} ${reply.bytes}`);
  return reply.body;
}

/** @type {(client: Client, path: string) => Promise<Json>} */
export const get = (client, path) => call(client, 200, `GET ${path}`);

/** One field of each entry, or `null` where it is missing. @type {(list: Json[], field: string) => any[]} */
export const column = (list, field) => list.map((entry) => entry[field] ?? null);

/** Compares only the fields of `expected`. `null` matches a missing field. @type {(actual: Json, expected: Json) => void} */
export function assertFields(actual, expected) {
  const fields = Object.keys(expected).map((name) => [name, actual[name] ?? null]);
  assert.deepEqual(Object.fromEntries(fields), expected);
}

/** @type {(text: string, part: string) => void} */
export const assertIncludes = (text, part) => assert.ok(text.includes(part), `no "${part}" in: ${text}`);

/** @type {(text: string, part: string) => void} */
export const assertLacks = (text, part) => assert.ok(!text.includes(part), `"${part}" in: ${text}`);

/** @type {(text: string, start: string) => void} */
export const assertStarts = (text, start) => assert.equal(text.slice(0, start.length), start);

/** The texts of a room, including those of deleted messages. @type {(client: Client, room: Json) => Promise<string[]>} */
export const texts = async (client, room) => column(await client.messages(room), "body");

/** @type {(client: Client, room: Json, text: string) => Promise<Json>} */
export function waitForMessage(client, room, text) {
  return soon(async () => {
    const messages = await client.messages(room);
    return (
      messages.find(({ body }) => body === text) ?? assert.fail(`no "${text}" in ${column(messages, "body")}`)
    );
  });
}

/** The direct room with this account, if there is one. @type {(client: Client, name: string) => Promise<Json | undefined>} */
export async function directRoom(client, name) {
  return (await client.rooms()).find((room) => room.kind === "direct" && room.name.includes(name));
}

/** @type {(client: Client) => Promise<Json>} */
export function waitForRemindersRoom(client) {
  return soon(async () => (await directRoom(client, "Reminders")) ?? assert.fail("no reminder has arrived"));
}

/**
 * Waits until a job's entry in the admins' list has this field, and returns the entry.
 * @type {(admin: Client, kind: string, field: string) => Promise<Json>}
 */
export function waitForJob(admin, kind, field) {
  return soon(async () => {
    const entry = (await get(admin, "/jobs")).jobs.find((job) => job.kind === kind);
    assert.notEqual(entry[field] ?? null, null, `no ${field} in ${JSON.stringify(entry)}`);
    return entry;
  });
}

/**
 * Posts without a session, as an integration does. Returns status and body, such as `200 ok`.
 * @type {(url: string, payload?: Json) => Promise<string>}
 */
export async function postTo(url, payload) {
  const json = payload && { headers: { "content-type": "application/json" }, body: JSON.stringify(payload) };
  const response = await fetch(url, { method: "POST", ...json });
  return `${response.status} ${await response.text()}`;
}

/**
 * Sends a frame, and waits until the socket reports this presence of the user that it watches.
 * @type {(socket: import("../../../../support/socket.mjs").Socket, frame: Json, presence: string) => Promise<void>}
 */
export async function sendAndAwaitPresence(socket, frame, presence) {
  const before = socket.frames.length;
  socket.send(frame);
  await soon(() =>
    assert.ok(socket.frames.slice(before).some((one) => one.people?.[0]?.presence === presence)),
  );
}
