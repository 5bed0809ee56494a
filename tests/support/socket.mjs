// A WebSocket that records the JSON frames it receives.

import assert from "node:assert/strict";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";

import { newCid } from "./credentials.mjs";
import { until } from "./waiting.mjs";

/** @typedef {Record<string, any>} Json */

export class Socket {
  /** @type {Json[]} */
  frames = [];
  isClosed = false;
  /** @type {number | undefined} */
  closeCode;
  #pings = 0;
  /** The calls of `find` that wait, once recording has stopped. @type {Set<{matches: Function, resolve: Function}> | undefined} */
  #waiting;

  /**
   * @param {import("ws").WebSocket} raw
   * @param {{onText?: (text: string) => void, retries?: boolean}} [options] `retries`: on transient errors
   */
  constructor(raw, { onText, retries = false } = {}) {
    this.retries = retries;
    this.raw = raw;
    raw.on("message", (data) => {
      onText?.(String(data));
      this.#receive(JSON.parse(data));
    });
    // `close` follows every error.
    raw
      .on("error", () => {})
      .on("close", (code) => {
        this.isClosed = true;
        this.closeCode = code;
        for (const { resolve } of this.#waiting ?? []) resolve(undefined);
      });
  }

  /** For load generators: keeps no more frames, and `find` returns the next match the moment it arrives. */
  stopRecording() {
    this.frames = [];
    this.#waiting = new Set();
  }

  /** @param {Json} frame */
  #receive(frame) {
    if (!this.#waiting) this.frames.push(frame);
    for (const waiter of this.#waiting ?? []) {
      if (!waiter.matches(frame)) continue;
      this.#waiting.delete(waiter);
      waiter.resolve(frame);
    }
  }

  /** @param {Json} frame */
  send(frame) {
    if (!this.isClosed) this.raw.send(JSON.stringify(frame));
  }

  /**
   * Waits for a frame; undefined if the socket closes first.
   * @type {(matches: (frame: Json) => boolean) => Promise<Json | undefined>}
   */
  async find(matches) {
    if (this.#waiting && !this.isClosed)
      return new Promise((resolve) => this.#waiting.add({ matches, resolve }));
    await until(`the frame ${matches}`, () => this.frames.findLast(matches) || this.isClosed);
    return this.frames.findLast(matches);
  }

  /**
   * Returns the response, or for a frame that has none, the next `pong`.
   * @type {(frame: Json) => Promise<Json | undefined>}
   */
  async ask(frame, deadline = Date.now() + 60_000) {
    this.send(frame);
    if (frame.cid === undefined) return this.ping();
    const reply = await this.find((one) => one.t !== "state" && (one.cid ?? one.ref) === frame.cid);
    if (!this.retries || !reply?.temporary) return reply;
    this.frames.splice(this.frames.indexOf(reply), 1);
    assert.ok(Date.now() < deadline, `${JSON.stringify(frame)}: ${JSON.stringify(reply)}`);
    await sleep(reply.retry_ms);
    return this.ask(frame, deadline);
  }

  /** Fails on an error. @type {(frame: Json) => Promise<Json>} */
  async request(frame) {
    const reply = await this.ask({ cid: newCid(), ...frame });
    if (!reply?.slot) assert.fail(`${JSON.stringify(frame)}: ${JSON.stringify(reply)}`);
    return reply;
  }

  ping() {
    const n = ++this.#pings;
    this.send({ t: "ping", n });
    return this.find((frame) => frame.t === "pong" && frame.n === n);
  }

  async close() {
    if (this.isClosed) return;
    this.raw.terminate();
    await once(this.raw, "close");
  }
}
