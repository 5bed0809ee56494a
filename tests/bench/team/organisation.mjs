// Fills an empty cluster with people, rooms and history.

import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { Client, GENERAL } from "../../support/client.mjs";
import { gatewayEnv } from "../../support/cluster.mjs";
import { newCid, PASSWORD } from "../../support/credentials.mjs";
import { inParallel, picker } from "./pacing.mjs";

/**
 * `authors` and `thread` describe a room's latest page, so that clients need not unpack it.
 * @typedef {{head: number, authors: number[], thread?: number}} RoomFacts
 * @typedef {{id: number, name: string, token: string, rooms: number[]}} Member
 * @typedef {{people: Member[], rooms: Record<number, RoomFacts>}} Organisation
 * @typedef {Pick<import("../../support/cluster.mjs").Cluster, "port" | "data" | "ctl">} Cluster
 */

/** Settings of the gateway that speed up `populate`. */
export const SET_UP = gatewayEnv({ argon2_memory_kib: 8, argon2_passes: 1, sign_ups_per_second: 100_000 });
const SESSION_COOKIE = "chatterbox_session";
const ROOMS_EACH = 30;
const IMPORTED_EACH = 10;

const SYLLABLES = [..."bdfgklmnprstv"].flatMap((consonant) => [..."aeiou"].map((vowel) => consonant + vowel));
const pickText = picker(1);
const word = () => pickText(SYLLABLES) + pickText(SYLLABLES) + pickText(SYLLABLES);
/** Frequent words are listed several times. */
export const WORDS = Array.from({ length: 2_000 }, (_, rank) =>
  Array(Math.ceil(200 / (rank + 1))).fill(word()),
).flat();
export const sentence = () => Array.from({ length: 12 }, () => pickText(WORDS)).join(" ");

/** A loopback address for each number. @param {number} number */
export const addressOf = (number) => `127.1.${Math.floor(number / 250)}.${1 + (number % 250)}`;
/** @type {(port: number, person: Member) => import("./websocket.mjs").Route} */
export const routeOf = (port, { id, token }) => ({ port, token, address: addressOf(id) });

/** A client that prepares a measurement, and leaves no idle connection behind. @type {(port: number, person: {id: number, token?: string}) => Client} */
export function clientOf(port, { id, token }) {
  const connection = { localAddress: addressOf(id), agent: false };
  const client = new Client(`http://127.0.0.1:${port}`, { retries: true, connection });
  if (token) client.cookies.set(SESSION_COOKIE, token);
  return client;
}

/**
 * Like `client.ok`, but also waits for rate limits and retries after a failed connection.
 * @type {(client: Client, method: string, path: string, fields?: object) => Promise<any>}
 */
export async function call(client, method, url, fields) {
  const body = fields && { cid: newCid(), ...fields };
  for (let attempt = 0; ; attempt += 1) {
    const reply = await client.send(method, url, body).catch((error) => ({ bytes: error }));
    if (reply.status < 300) return reply.body;
    if (attempt === 20 || reply.body?.error?.temporary === false)
      throw new Error(`${method} ${url}: ${reply.status ?? "no response"} ${reply.bytes}`);
    await sleep(500);
  }
}

/** Sizes by Zipf's law. A bisection finds the exponent that gives the wanted number of memberships. @param {number} people */
function roomSizes(people) {
  const length = Math.max(2, Math.round(people / 5));
  let sizes;
  for (let exponent = 1, step = 0.5; step > 1e-4; step /= 2) {
    sizes = Array.from({ length }, (_, rank) => Math.ceil(people * (rank + 1) ** -exponent));
    exponent += sizes.reduce((sum, size) => sum + size) > ROOMS_EACH * people ? step : -step;
  }
  return sizes;
}

/** Opens a direct room with each partner and writes two messages there. */
async function writeTo(partners, person, port, rooms) {
  const heads = Object.fromEntries([GENERAL, ...person.rooms].map((id) => [id, rooms[id].head]));
  const socket = await clientOf(port, person).connect({ start: { rooms: heads } });
  socket.stopRecording();
  await inParallel(partners, partners.length, async (partner) => {
    const { room } = await socket.request({ t: "direct", people: [partner.id] });
    const post = () => socket.request({ t: "send", room, body: sentence() });
    const [, { seq }] = await Promise.all([post(), post()]);
    rooms[room] = { head: seq, authors: [person.id] };
    for (const member of [person, partner]) member.rooms.push(room);
  });
  await socket.close();
}

/** An import is the fastest way to add members and history. Every fifth message is a reply. */
async function importChannels(cluster, people, channels, pick, history, skipsGeneral) {
  const folder = path.join(cluster.data, "export");
  const write = (name, content) => {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), typeof content === "string" ? content : JSON.stringify(content));
  };
  const key = ({ id }) => `U${id}`;
  const created = Math.floor(Date.now() / 1_000) - 86_400;
  const ts = (index) => `${created + index}.000000`;
  write(
    "users.json",
    people.map((person) => ({ id: key(person), name: person.name })),
  );
  write("map.csv", people.map((person) => `${key(person)},${person.name}\n`).join(""));
  write(
    "channels.json",
    channels.map(({ name, members }, rank) => ({ id: `C${rank}`, name, created, members: members.map(key) })),
  );
  const run = () => cluster.ctl("import", "slack", folder, "--map", path.join(folder, "map.csv"));
  // A single import would add the members last, and the latest page of each room would have only joins.
  await run();
  for (const { name, members } of channels.slice(skipsGeneral ? 1 : 0)) {
    const length = Math.max(history, Math.round((members.length * IMPORTED_EACH) / ROOMS_EACH));
    const messages = Array.from({ length }, (_, index) => ({
      type: "message",
      user: key(pick(members)),
      text: sentence(),
      ts: ts(index),
      thread_ts: index % 5 === 4 ? ts(index - 1) : undefined,
    }));
    write(`${name}/${new Date(created * 1_000).toISOString().slice(0, 10)}.json`, messages);
  }
  await run();
  rmSync(folder, { recursive: true });
}

/** The people to whom this one writes directly. @type {<Person>(people: Person[], index: number) => Person[]} */
export const partnersOf = (people, index) =>
  [1, 2, 3].map((step) => people[(index + step * Math.floor(people.length / 7)) % people.length]);

/**
 * `size` is at least 7. `history` is the least number of messages in a room. `skipsGeneral` imports none into #general.
 * @type {(cluster: Cluster, size: number, options?: {history?: number, skipsGeneral?: boolean, progress?: (done: string) => void}) => Promise<Organisation>}
 */
export async function populate(
  cluster,
  size,
  { history = 5, skipsGeneral = false, progress = () => {} } = {},
) {
  const { port } = cluster;
  const pick = picker(size);
  const people = Array.from({ length: size }, () => ({ name: `${word()} ${word()}`, rooms: [] }));
  await inParallel(people, 48, async (person, index) => {
    const fields = { name: person.name, password: PASSWORD, secret: newCid() };
    const client = clientOf(port, { id: index });
    const { user } = await call(client, "POST", "/sign-up", fields);
    Object.assign(person, { id: user.id, token: client.cookies.get(SESSION_COOKIE) });
  });
  people.sort((a, b) => a.id - b.id);
  const get = (person, url) => call(clientOf(port, person), "GET", url);
  progress("accounts");

  const rooms = { [GENERAL]: { head: size } };
  await inParallel(people, 48, (person, index) => writeTo(partnersOf(people, index), person, port, rooms));
  progress("direct rooms");

  const channels = roomSizes(size).map((count, rank) => {
    const members = new Set();
    while (members.size < count) members.add(pick(people));
    return { name: rank === 0 ? "general" : `${word()}-${rank}`, members: [...members] };
  });
  await importChannels(cluster, people, channels, pick, history, skipsGeneral);
  progress("rooms and history");

  const ids = new Map((await get(people[0], "/rooms")).rooms.map(({ name, id }) => [name, id]));
  await inParallel(channels, 32, async ({ name, members }) => {
    const id = ids.get(name);
    // Imported messages are never unread.
    let head;
    for (const author of members.slice(0, 3))
      head = (await call(clientOf(port, author), "POST", `/rooms/${id}/messages`, { body: sentence() })).seq;
    if (skipsGeneral && id === GENERAL) {
      const reply = { body: sentence(), reply_to: head };
      head = (await call(clientOf(port, members[0]), "POST", `/rooms/${id}/messages`, reply)).seq;
    }
    const { events } = await get(members[0], `/rooms/${id}/events?before=${head + 1}&limit=50`);
    const authors = events.filter(({ kind }) => kind === "message").map(({ author }) => author.id);
    rooms[id] = {
      head,
      authors: [...new Set(authors)],
      thread: events.findLast((event) => event.replies).seq,
    };
    for (const member of members) member.rooms.push(id);
  });
  progress("unread messages");
  return { people, rooms };
}
