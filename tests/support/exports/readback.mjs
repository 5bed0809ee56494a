// Reads imported data back in a form that can be compared between clusters.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";

import { namesOf } from "../client.mjs";

/** @typedef {Record<string, any>} Json */

/** @type {(bytes: Buffer | string) => string} */
export const sha256 = (bytes) => createHash("sha256").update(bytes).digest("hex");

/** @type {(fields: Json) => Json} */
const withoutUndefined = (fields) => JSON.parse(JSON.stringify(fields));

/** The messages without the numbers that a cluster gives, so that two clusters can be compared. @param {string | Json} room */
export async function readHistory(client, room) {
  const messages = await client.visibleMessages(room);
  const texts = new Map(messages.map((message) => [message.seq, message.body]));
  const history = [];
  for (const {
    author,
    ts,
    body,
    reply_to,
    also_in_room,
    edited,
    pinned,
    reactions,
    files,
    ...more
  } of messages) {
    const hash = async ({ id, name }) => [name, sha256(await client.bytes(`/files/${id}`))];
    const hashes = [];
    for (const file of files ?? []) hashes.push(await hash(file));
    history.push({
      author: more.shown_name ?? author.name,
      ts,
      body,
      root: texts.get(reply_to),
      also_in_room,
      edited: edited?.ts,
      pinned: pinned && true,
      reactions: reactions && Object.fromEntries(reactions.map((one) => [one.emoji, namesOf(one.people)])),
      files: files && hashes,
      missing_files: more.missing_files,
    });
  }
  return withoutUndefined(history);
}

/** All that this person can read, in the manner of `readHistory`. It joins every public room. */
export async function readEverything(client) {
  const hash = async (id) => id && sha256(await client.bytes(`/files/${id}`));
  const all = { people: {}, emoji: {}, rooms: {} };
  for (const { name, role, active, title, picture } of await client.people())
    all.people[name] = { role, active, title, picture: await hash(picture) };
  for (const { name, picture } of (await client.ok("GET", "/emoji")).emoji)
    all.emoji[name] = await hash(picture);
  for (const room of await client.rooms()) {
    const { kind, topic, archived } = room;
    const members = await client.members(room);
    const name = kind === "direct" ? members.join(", ") : room.name;
    assert.equal(all.rooms[name], undefined, `two rooms are called ${name}`);
    all.rooms[name] = { kind, topic, archived, members, history: await readHistory(client, room) };
  }
  return withoutUndefined(all);
}
