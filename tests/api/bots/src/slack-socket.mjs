// A socket of Socket Mode without an SDK, which keeps what it receives.

import { once } from "node:events";

import { WebSocket } from "ws";

import { arrival } from "../../../support/waiting.mjs";
import { parseWithoutNull } from "./values.mjs";

export class SlackSocket {
  envelopes = [];
  /** The inner events of the envelopes. */
  events = [];

  /**
   * Returns after `hello`. Events are acknowledged unless `acknowledges` is false; commands and clicks are left to
   * the test. The other options are those of the package `ws`.
   */
  static async open(t, url, { acknowledges = true, ...options } = {}) {
    const socket = new SlackSocket();
    socket.ws = new WebSocket(url, options);
    socket.closed = new Promise((resolve) => socket.ws.on("close", resolve));
    socket.ws.on("message", (data) => {
      const envelope = parseWithoutNull(data);
      socket.envelopes.push(envelope);
      if (envelope.type !== "events_api") return;
      socket.events.push(envelope.payload.event);
      if (acknowledges) socket.acknowledge(envelope);
    });
    await once(socket.ws, "open");
    // A killed gateway resets the connection, which `closed` reports.
    socket.ws.on("error", () => {});
    t.after(() => socket.ws.terminate());
    await socket.envelope("hello");
    return socket;
  }

  acknowledge({ envelope_id }, payload) {
    this.ws.send(JSON.stringify({ envelope_id, payload }));
  }

  close() {
    this.ws.close();
    return this.closed;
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
