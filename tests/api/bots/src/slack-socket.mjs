// A socket of Socket Mode without an SDK, which keeps what it receives.

import { once } from "node:events";

import { WebSocket } from "ws";

import { Socket } from "../../../support/socket.mjs";
import { arrival } from "../../../support/waiting.mjs";
import { parseWithoutNull } from "./values.mjs";

export class SlackSocket extends Socket {
  envelopes = this.frames;
  /** The inner events of the envelopes. */
  events = [];
  ws = this.raw;
  /** Resolves with the close code. */
  closed = new Promise((resolve) => this.ws.on("close", resolve));

  /**
   * Events are acknowledged unless `acknowledges` is false, or a function that returns false. Commands and clicks
   * are left to the test. `onText` sees every frame. The other options are those of the package `ws`.
   */
  constructor(url, { acknowledges = true, onText, ...options } = {}) {
    super(new WebSocket(url, options), { onText });
    this.ws.on("message", (data) => {
      const envelope = parseWithoutNull(data);
      if (envelope.type !== "events_api") return;
      this.events.push(envelope.payload.event);
      if (typeof acknowledges === "function" ? acknowledges() : acknowledges) this.acknowledge(envelope);
    });
  }

  /** Returns after `hello`. The socket ends with the test `t`, if there is one. */
  static async open(t, url, options) {
    const socket = new SlackSocket(url, options);
    await once(socket.ws, "open");
    t?.after(() => socket.terminate());
    await socket.envelope("hello");
    return socket;
  }

  acknowledge({ envelope_id }, payload) {
    this.send({ envelope_id, payload });
  }

  close() {
    this.ws.close();
    return this.closed;
  }

  /** Drops the connection without a closing handshake. */
  terminate() {
    return super.close();
  }

  /** Waits for an envelope of this type that no earlier call has returned. */
  async envelope(type) {
    const envelope = await arrival(this.envelopes, (one) => one.type === type && !this.#taken.has(one));
    this.#taken.add(envelope);
    return envelope;
  }

  #taken = new Set();

  /** Waits for an event that has the values of these fields. */
  event(fields) {
    const matches = (event) => Object.entries(fields).every(([name, value]) => event[name] === value);
    return arrival(this.events, Object.assign(matches, { toString: () => JSON.stringify(fields) }));
  }

  /** The texts of the new messages so far. */
  get texts() {
    return this.events.filter(({ type, hidden }) => type === "message" && !hidden).map(({ text }) => text);
  }
}
