// A bot that speaks Slack's Web API and Socket Mode, step by step as a test tells it to.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";

import { WebSocket } from "ws";

import { expect } from "../../support/expect.mjs";
import { api } from "./http.mjs";

export const plain = (text) => ({ type: "plain_text", text });
export const mrkdwn = (text) => ({ type: "mrkdwn", text });
export const section = (text, more = {}) => ({ type: "section", text: mrkdwn(text), ...more });
export const actions = (...elements) => ({ type: "actions", elements });
/** Its `action_id` and its `value` are its label. */
export const button = (label, more = {}) => ({
  type: "button",
  text: plain(label),
  action_id: label,
  value: label,
  ...more,
});
export const select = (label, options, more = {}) => ({
  type: "static_select",
  placeholder: plain(label),
  action_id: label,
  options: options.map((value) => ({ text: plain(value), value })),
  ...more,
});

export class SocketBot {
  /** The envelopes of clicks and commands that `next` has not returned yet. Events are only acknowledged. */
  waiting = [];

  /** `base`: the address that ends with `/slack/api/`. */
  constructor(base, token) {
    this.base = base;
    this.token = token;
  }

  static async create(admin, cluster, name) {
    const { token } = await api(admin, "POST", "/bots", {
      name,
      secret: randomBytes(36).toString("base64url"),
    });
    return new SocketBot(`${cluster.url}/slack/api/`, `xoxb-${token}`);
  }

  /** The answer, also if it is an error. */
  async attempt(method, body = {}) {
    const response = await fetch(this.base + method, {
      method: "POST",
      headers: { authorization: `Bearer ${this.token}`, "content-type": "application/json" },
      body: JSON.stringify(body),
    });
    return response.json();
  }

  async call(method, body) {
    const answer = await this.attempt(method, body);
    assert.ok(answer.ok, `${method}: ${JSON.stringify(answer)}`);
    return answer;
  }

  /** Has `person` add the bot to their open room. Returns the room's id at Slack's API. */
  async invitedBy(person) {
    const { user } = await this.call("auth.test");
    await person.send(`/invite @${user}`);
    const [, room] = /#\/rooms\/(\d+)/.exec(person.page.url());
    const channel = `C${room.padStart(8, "0")}`;
    // The room's notice may not name the bot, because it merges several joins.
    await expect(() => this.call("conversations.info", { channel })).toPass({ timeout: 30_000 });
    return channel;
  }

  async connect() {
    const { url } = await this.call("apps.connections.open");
    const socket = new WebSocket(url);
    this.socket = socket;
    socket.on("message", (data) => {
      const envelope = JSON.parse(data);
      if (envelope.type === "events_api") socket.send(JSON.stringify({ envelope_id: envelope.envelope_id }));
      else if (envelope.envelope_id !== undefined) this.waiting.push(envelope);
    });
    const [hello] = await once(socket, "message");
    assert.equal(JSON.parse(hello).type, "hello");
  }

  async disconnect() {
    if (this.socket === undefined || this.socket.readyState === WebSocket.CLOSED) return;
    this.socket.close();
    await once(this.socket, "close");
  }

  /** The payload of the next click or command, with `ack(answer)` and `respond(message)`. */
  async take() {
    const polling = { message: "a click or a command", intervals: [20] };
    await expect.poll(() => this.waiting.length, polling).toBeGreaterThan(0);
    const { envelope_id, payload } = this.waiting.shift();
    const ack = (answer) => this.socket.send(JSON.stringify({ envelope_id, payload: answer }));
    const respond = async (message) => {
      const response = await fetch(payload.response_url, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify(message),
      });
      assert.equal(response.status, 200, await response.text());
    };
    return { ...payload, ack, respond };
  }

  /** Takes the next click or command, and acknowledges it. */
  async next(answer) {
    const taken = await this.take();
    taken.ack(answer);
    return taken;
  }
}
