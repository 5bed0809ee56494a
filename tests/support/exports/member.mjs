// A signed-in person without a browser, who reads what an import has brought.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { on } from "node:events";

import { WebSocket } from "ws";

import { ApiClient } from "../client.mjs";
import { newCid } from "../../browser/src/http.mjs";

/** @typedef {Record<string, any>} Json */

/** @type {(bytes: Buffer | string) => string} */
export const sha256 = (bytes) => createHash("sha256").update(bytes).digest("hex");

/** @type {(people: Json[]) => string[]} */
const namesOf = (people) => people.map((one) => one.name).sort();

/** @type {(fields: Json) => Json} */
const withoutUndefined = (fields) => JSON.parse(JSON.stringify(fields));

export class Member extends ApiClient {
  /** @param {string} url of a gateway */
  constructor(url) {
    super(url, []);
  }

  get headers() {
    return { origin: this.url, cookie: [...this.cookies].map((pair) => pair.join("=")).join("; ") };
  }

  /** For bodies that are not JSON. @type {(path: string, options?: RequestInit) => Promise<Response>} */
  fetch(path, options) {
    return fetch(`${this.url}/api/v1${path}`, {
      ...options,
      headers: { ...this.headers, ...options?.headers },
    });
  }

  /** @type {(path: string, options?: RequestInit) => Promise<Buffer>} */
  async bytes(path, options) {
    const response = await this.fetch(path, options);
    const bytes = Buffer.from(await response.arrayBuffer());
    assert.ok(response.ok, `${path}: ${response.status} ${bytes.subarray(0, 500)}`);
    return bytes;
  }

  /** Sends a request on a socket of its own, and returns the answer, also an `err`. @param {Json} frame */
  async ask(frame) {
    const cid = newCid();
    const socket = new WebSocket(`${this.url}/ws`, "chatterbox.v1.json", { headers: this.headers });
    try {
      for await (const [data] of on(socket, "message", { close: ["close"] })) {
        const answer = JSON.parse(data);
        if (answer.t === "hello")
          socket.send(JSON.stringify({ t: "start", useq: 0, min_slot: 0, rooms: {} }));
        if (answer.t === "ready") socket.send(JSON.stringify({ ...frame, cid }));
        if (answer.t !== "state" && (answer.cid ?? answer.ref) === cid) return answer;
      }
      throw new Error(`the socket closed before the answer to ${JSON.stringify(frame)}`);
    } finally {
      socket.terminate();
    }
  }

  /** Like `ask`, but fails on an error. @param {Json} frame */
  async request(frame) {
    const answer = await this.ask(frame);
    assert.notEqual(answer.t, "err", `${JSON.stringify(frame)}: ${answer.message}`);
    return answer;
  }

  /** @type {(room: Json, body: string, fields?: Json) => Promise<Json>} */
  post(room, body, fields) {
    return this.ok("POST", `/rooms/${room.id}/messages`, { body, ...fields });
  }

  /** Returns the id for the `files` of a message. @type {(name: string, bytes: Buffer) => Promise<string>} */
  async upload(name, body) {
    return JSON.parse(await this.bytes(`/files/${encodeURIComponent(name)}`, { method: "PUT", body })).file
      .id;
  }

  /** @type {(name: string, fields?: Json) => Promise<Json>} */
  async create(name, fields) {
    return { id: (await this.request({ t: "create", name, ...fields })).room, name, joined: true };
  }

  /** @returns {Promise<Json[]>} */
  async people() {
    return (await this.ok("GET", "/people")).people;
  }

  /** @type {(name: string) => Promise<Json>} */
  async person(name) {
    const people = await this.people();
    return people.find((one) => one.name === name) ?? assert.fail(`no ${name} among ${namesOf(people)}`);
  }

  /** @returns {Promise<Json[]>} */
  async rooms() {
    return (await this.ok("GET", "/rooms")).rooms;
  }

  /** A room that this person can read: a public one is joined first. @type {(room: string | Json) => Promise<Json>} */
  async room(wanted) {
    const rooms = await this.rooms();
    const room = rooms.find((one) => one.name === wanted || one.id === wanted.id);
    assert.ok(room, `no room ${JSON.stringify(wanted)} among ${namesOf(rooms)}`);
    if (!room.joined) await this.request({ t: "join", room: room.id });
    return room;
  }

  /** The names of the members, sorted. @param {string | Json} room */
  async members(room) {
    return namesOf((await this.ok("GET", `/rooms/${(await this.room(room)).id}/members`)).members);
  }

  /** The rooms of a kind that have exactly these members. @type {(kind: string, ...names: string[]) => Promise<Json[]>} */
  async roomsOf(kind, ...names) {
    const found = [];
    for (const room of await this.rooms())
      if (room.kind === kind && `${await this.members(room)}` === `${names.toSorted()}`) found.push(room);
    return found;
  }

  /** The whole history. @type {(room: string | Json) => Promise<Json[]>} */
  async events(room) {
    const { id } = await this.room(room);
    const all = [];
    for (;;) {
      const { events, head } = await this.ok(
        "GET",
        `/rooms/${id}/events?limit=200&after=${all.at(-1)?.seq ?? 0}`,
      );
      all.push(...events);
      if (all.at(-1).seq >= head) return all;
    }
  }

  /** @type {(room: string | Json) => Promise<Json[]>} */
  async messages(room) {
    return (await this.events(room)).filter((event) => event.kind === "message" && !event.deleted);
  }

  /** @type {(room: string | Json) => Promise<string[]>} */
  async texts(room) {
    return (await this.messages(room)).map((message) => message.body);
  }

  /** The messages without the numbers that a cluster gives, so that two clusters can be compared. @param {string | Json} room */
  async history(room) {
    const messages = await this.messages(room);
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
      const hash = async ({ id, name }) => [name, sha256(await this.bytes(`/files/${id}`))];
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

  /** All that this person can read, in the manner of `history`. It joins every public room. */
  async everything() {
    const hash = async (id) => id && sha256(await this.bytes(`/files/${id}`));
    const all = { people: {}, emoji: {}, rooms: {} };
    for (const { name, role, active, title, picture } of await this.people())
      all.people[name] = { role, active, title, picture: await hash(picture) };
    for (const { name, picture } of (await this.ok("GET", "/emoji")).emoji)
      all.emoji[name] = await hash(picture);
    for (const room of await this.rooms()) {
      const { kind, topic, archived } = room;
      const members = await this.members(room);
      const name = kind === "direct" ? members.join(", ") : room.name;
      assert.equal(all.rooms[name], undefined, `two rooms are called ${name}`);
      all.rooms[name] = { kind, topic, archived, members, history: await this.history(room) };
    }
    return withoutUndefined(all);
  }
}
