// Waits for what the gateway does in the background.

import assert from "node:assert/strict";

import { column, soon } from "../../src/checks.mjs";

/** @typedef {import("../../../../support/client.mjs").Client} Client */
/** @typedef {Record<string, any>} Json */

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
    const entry = (await admin.ok("GET", "/jobs")).jobs.find((job) => job.kind === kind);
    assert.notEqual(entry[field] ?? null, null, `no ${field} in ${JSON.stringify(entry)}`);
    return entry;
  });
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
