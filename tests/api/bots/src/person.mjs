// A user of the chat, who does what the page does: by HTTP, and by a WebSocket.

import assert from "node:assert/strict";

import { WebSocket } from "ws";

import { ApiClient } from "../../../support/client.mjs";
import { newCid } from "../../../browser/src/http.mjs";
import { slackId, slackTs } from "./ids.mjs";
import { arrival, eventually } from "../../../support/waiting.mjs";

export const newSecret = () => crypto.randomUUID().replaceAll("-", "");

export class Person extends ApiClient {
  /** What the person's sockets have received. */
  frames = [];
  #socket;

  static async signUp(url, name) {
    const person = new Person(url, []);
    const { user } = await person.ok("POST", "/sign-up", { name, password: "correct horse battery" });
    Object.assign(person, { name, id: user.id, user: slackId("U", user.id) });
    await person.connect();
    return person;
  }

  get cookie() {
    return [...this.cookies].map((pair) => pair.join("=")).join("; ");
  }

  async connect() {
    const headers = { cookie: this.cookie, origin: this.url };
    const socket = new WebSocket(`${this.url}/ws?cluster=changes`, "chatterbox.v1.json", { headers });
    const own = [];
    // A killed gateway resets the connection; `request` then opens another.
    socket.on("error", (error) => own.push({ t: "error", message: error.message }));
    socket.on("message", (data) => {
      const frame = JSON.parse(data);
      own.push(frame);
      this.frames.push(frame);
    });
    this.#socket = socket;
    await arrival(own, ({ t }) => t === "hello");
    socket.send(JSON.stringify({ t: "start", useq: 0, min_slot: 0, rooms: {} }));
    await arrival(own, ({ t }) => t === "ready");
  }

  close() {
    this.#socket.terminate();
  }

  /** Sends a frame with a `cid`, and returns its `done`. */
  async request(t, fields) {
    if (this.#socket.readyState !== WebSocket.OPEN) await this.connect();
    const cid = newCid();
    this.#socket.send(JSON.stringify({ t, cid, ...fields }));
    const answer = await arrival(
      this.frames,
      (one) => one.ref === cid || (one.cid === cid && one.t === "done"),
    );
    assert.equal(answer.t, "done", `${t}: ${answer.message}`);
    return answer;
  }

  /** Posts a message once, also through an outage. Returns its `seq` and Slack's `ts`. */
  async say(room, body, fields = {}) {
    const message = { cid: newCid(), body, ...fields };
    const posted = await eventually(() => this.ok("POST", `/rooms/${room.id}/messages`, message));
    return { seq: posted.seq, ts: slackTs(posted) };
  }

  /** The newest events of a room, oldest first. */
  async events(room) {
    return (await this.ok("GET", `/rooms/${room.id}/events?limit=200`)).events;
  }

  async messages(room) {
    return (await this.events(room)).filter(({ kind }) => kind === "message");
  }

  /** Waits for a message whose present state matches. */
  sees(room, matches) {
    return eventually(async () => {
      const messages = await this.messages(room);
      return messages.find(matches) ?? assert.fail(`nothing matches ${matches}: ${JSON.stringify(messages)}`);
    });
  }

  /** The messages that this person alone was shown in a room. */
  ephemerals(room) {
    const all = this.frames.filter(({ t }) => t === "ephemeral").map(({ message }) => message);
    return all.filter((message) => message.room === room.id);
  }

  /** Waits for such a message with this text. */
  async seesAlone(room, body) {
    const matches = ({ t, message }) =>
      t === "ephemeral" && message.room === room.id && message.body === body;
    return (await arrival(this.frames, matches)).message;
  }

  /** Runs a slash command. */
  run(room, text) {
    return this.ok("POST", `/rooms/${room.id}/commands`, { cid: undefined, text });
  }

  /** Returns the whole answer, because a click may be refused. */
  click(room, action) {
    return this.send("POST", `/rooms/${room.id}/actions`, { cid: undefined, ...action });
  }

  async download(file) {
    const response = await fetch(`${this.url}/api/v1/files/${file.id}`, { headers: { cookie: this.cookie } });
    assert.equal(response.status, 200);
    return Buffer.from(await response.arrayBuffer());
  }

  /** A new personal access token. */
  async token(scope) {
    return (await this.ok("POST", "/me/tokens", { name: scope, scope, secret: newSecret() })).token;
  }
}
