// A user without a browser, who speaks the protocol of docs/protocol.md in the first room.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";

import { WebSocket } from "ws";

import { expect } from "../../support/expect.mjs";
import { PASSWORD } from "./page.mjs";

/** A UUIDv7. */
export function newCid() {
  const ms = Date.now().toString(16).padStart(12, "0");
  return `${ms.slice(0, 8)}-${ms.slice(8)}-7${randomUUID().slice(15)}`;
}

export class ScriptedUser {
  #frames = [];

  static async signUp(cluster, name) {
    const response = await fetch(`${cluster.url}/api/v1/sign-up`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ cid: newCid(), name, password: PASSWORD }),
    });
    assert.ok(response.ok, `cannot sign up ${name}: ${await response.text()}`);
    const [, token] = response.headers.get("set-cookie").match(/chatterbox_session=([^;]+)/);
    const user = new ScriptedUser();
    user.url = cluster.url;
    user.headers = { authorization: `Bearer ${token}` };
    user.socket = new WebSocket(`${cluster.url}/ws`, "chatterbox.v1.json", { headers: user.headers });
    user.socket.on("message", (data) => user.#frames.push(JSON.parse(data)));
    await user.#frame(({ t }) => t === "hello");
    user.socket.send(JSON.stringify({ t: "start", useq: 0, min_slot: 0, rooms: {} }));
    user.room = (await user.#frame(({ t }) => t === "ready")).rooms[0].id;
    return user;
  }

  /** Returns once the message is committed. Repeats the request after a temporary error. */
  async send(body, fields = {}) {
    const cid = newCid();
    await expect(async () => {
      const from = this.#frames.length;
      this.socket.send(JSON.stringify({ t: "send", cid, room: this.room, body, ...fields }));
      const isAnswer = (frame) => (frame.t === "ack" && frame.cid === cid) || frame.ref === cid;
      const answer = await this.#frame(isAnswer, from);
      assert.equal(answer.t, "ack", answer.message);
    }).toPass({ timeout: 60_000, intervals: [250] });
  }

  /** The events so far that have the values of these fields. */
  events(fields) {
    const events = this.#frames.filter(({ t }) => t === "ev").map(({ ev }) => ev);
    return events.filter((event) => Object.entries(fields).every(([name, value]) => event[name] === value));
  }

  /** Waits for such an event and returns it. */
  async receives(fields) {
    const message = `an event with ${JSON.stringify(fields)}`;
    await expect.poll(() => this.events(fields), { message, timeout: 30_000 }).not.toEqual([]);
    return this.events(fields)[0];
  }

  /** The body of a response. `path` follows `/api/v1`. */
  async get(path) {
    const response = await fetch(`${this.url}/api/v1${path}`, { headers: this.headers });
    assert.equal(response.status, 200, `GET ${path}`);
    return Buffer.from(await response.arrayBuffer());
  }

  close() {
    this.socket.terminate();
  }

  async #frame(matches, from = 0) {
    const find = () => this.#frames.slice(from).find(matches);
    await expect.poll(find, { message: `a frame with ${matches}` }).toBeDefined();
    return find();
  }
}
