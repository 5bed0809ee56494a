// Fills an empty cluster with people, rooms and history.

import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";

import { call, newCid } from "./http.mjs";
import { inParallel, picker } from "./pacing.mjs";
import { openWebSocket } from "./websocket.mjs";

/**
 * `authors` and `thread` describe a room's latest page, so that clients need not unpack it.
 * @typedef {{head: number, authors: number[], thread?: number}} RoomFacts
 * @typedef {{id: number, name: string, token: string, rooms: number[]}} Member
 * @typedef {{people: Member[], rooms: Record<number, RoomFacts>}} Organisation
 * @typedef {import("./servers.mjs").Servers} Cluster
 */

export const GENERAL = 1;
export const PASSWORD = "correct horse battery";
/** Settings of the gateway that speed up `populate`. */
export const SET_UP = { argon2_memory_kib: 8, argon2_passes: 1, sign_ups_per_second: 100_000 };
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
  const waiting = new Map();
  const ask = (frame, key = frame.cid) =>
    new Promise((resolve, reject) => {
      waiting.set(key, { frame, resolve, reject });
      if (frame) socket.send(frame);
    });
  const received = (text) => {
    const answer = JSON.parse(text);
    const request = waiting.get(answer.ref ?? answer.cid ?? answer.t);
    if (!request || answer.t === "state") return;
    if (answer.t !== "err") request.resolve(answer);
    else if (answer.temporary) setTimeout(() => socket.send(request.frame), 200);
    else request.reject(new Error(text));
  };
  const socket = openWebSocket(routeOf(port, person), "/ws?cluster=changes", received, (reason) => {
    for (const { reject } of waiting.values()) reject(new Error(`the socket closed: ${reason}`));
  });
  await ask(undefined, "hello");
  const heads = Object.fromEntries([GENERAL, ...person.rooms].map((id) => [id, rooms[id].head]));
  await ask({ t: "start", useq: 0, min_slot: 0, rooms: heads }, "ready");
  await inParallel(partners, partners.length, async (partner) => {
    const { room } = await ask({ t: "direct", cid: newCid(), people: [partner.id] });
    const post = () => ask({ t: "send", cid: newCid(), room, body: sentence() });
    const [, { seq }] = await Promise.all([post(), post()]);
    rooms[room] = { head: seq, authors: [person.id] };
    for (const member of [person, partner]) member.rooms.push(room);
  });
  socket.close();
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
    const { user, session } = await call({ port, address: addressOf(index) }, "POST", "/sign-up", fields);
    Object.assign(person, { id: user.id, token: session });
  });
  people.sort((a, b) => a.id - b.id);
  const get = (person, url) => call(routeOf(port, person), "GET", url);
  progress("accounts");

  const rooms = { [GENERAL]: { head: size } };
  await inParallel(people, 48, (person, index) => {
    const partners = [1, 2, 3].map((step) => people[(index + step * Math.floor(size / 7)) % size]);
    return writeTo(partners, person, port, rooms);
  });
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
      head = (await call(routeOf(port, author), "POST", `/rooms/${id}/messages`, { body: sentence() })).seq;
    if (skipsGeneral && id === GENERAL) {
      const reply = { body: sentence(), reply_to: head };
      head = (await call(routeOf(port, members[0]), "POST", `/rooms/${id}/messages`, reply)).seq;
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
