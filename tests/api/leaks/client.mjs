// HTTP and WebSocket clients that authenticate with a session or an access token.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import http from "node:http";
import { finished } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";

import { WebSocket } from "ws";

import { newCid } from "../../browser/src/http.mjs";

/** @typedef {Record<string, any>} Json */
/** @typedef {{status: number, headers: Json, bytes: Buffer, json?: Json, complete: boolean}} Reply */

export const PASSWORD = "correct horse";
export const newSecret = () => randomBytes(32).toString("base64url");

/**
 * Polls for a truthy result. The deadline only ends a hung test.
 * @type {<T>(what: string, find: () => T) => Promise<Awaited<T>>}
 */
export async function until(what, find) {
  const deadline = Date.now() + 150_000;
  for (let pause = 2; Date.now() < deadline; pause = Math.min(2 * pause, 200)) {
    const found = await find();
    if (found) return found;
    await sleep(pause);
  }
  assert.fail(`gave up waiting for ${what}`);
}

/** Also returns the part of an aborted response. @type {(response: http.IncomingMessage) => Promise<Reply>} */
export async function readReply(response) {
  const parts = [];
  await finished(response.on("data", (part) => parts.push(part))).catch(() => {});
  const { statusCode: status, headers, complete } = response;
  const bytes = Buffer.concat(parts);
  const isJson = bytes.length > 0 && headers["content-type"]?.startsWith("application/json");
  return { status, headers, bytes, complete, json: isJson ? JSON.parse(bytes) : undefined };
}

export class Client {
  /** @type {(url: string, token: string) => Client} */
  constructor(url, token) {
    this.url = url;
    this.token = token;
  }

  /**
   * Returns the response with its body unread.
   * @type {(method: string, path: string, body?: Json | Buffer, options?: http.RequestOptions) => Promise<http.IncomingMessage>}
   */
  async open(method, path, body, options) {
    const headers = {
      authorization: `Bearer ${this.token}`,
      "content-type": "application/json",
      ...options?.headers,
    };
    const request = http.request(this.url + path, { ...options, method, headers });
    request.end(Buffer.isBuffer(body) ? body : JSON.stringify(body));
    return new Promise((resolve, reject) => request.on("response", resolve).on("error", reject));
  }

  /**
   * Retries on 503, which says nothing about access.
   * @type {(...request: Parameters<Client["open"]>) => Promise<Reply>}
   */
  send(...request) {
    return until(`a response to ${request[1]}`, async () => {
      const reply = await readReply(await this.open(...request));
      return reply.status !== 503 && reply;
    });
  }

  /**
   * Calls our API and fails on an error.
   * @type {(method: string, path: string, body?: Json | Buffer) => Promise<Json>}
   */
  async api(method, path, body) {
    const sent = body === undefined || Buffer.isBuffer(body) ? body : { cid: newCid(), ...body };
    const { status, bytes, json } = await this.send(method, `/api/v1${path}`, sent);
    if (status >= 300) assert.fail(`${method} ${path}: ${status} ${bytes}`);
    return json ?? String(bytes);
  }

  /** Calls Slack's API. @type {(method: string, body?: Json) => Promise<Json>} */
  async slack(method, body = {}) {
    return (await this.send("POST", `/slack/api/${method}`, body)).json;
  }

  /** @type {(method: string, params?: Json) => Promise<Reply>} */
  mcp(method, params) {
    return this.send("POST", "/mcp", { jsonrpc: "2.0", id: 1, method, params });
  }

  async isAccepted() {
    return (await this.send("GET", "/api/v1/team")).status === 200;
  }

  /**
   * Returns after the replay of all rooms, or a rejection.
   * @type {(onText?: (text: string) => void, start?: Json) => Promise<Socket>}
   */
  async connect(onText, start) {
    const headers = { authorization: `Bearer ${this.token}` };
    const socket = new Socket(
      new WebSocket(`${this.url}/ws?cluster=changes`, "chatterbox.v1.json", { headers }),
      onText,
    );
    await socket.find((frame) => frame.t === "hello");
    socket.send({ t: "start", useq: 0, min_slot: 0, rooms: {}, changes: true, ...start });
    // Active users get neither push nor email.
    socket.send({ t: "away", away: true });
    const ready = await socket.find((frame) => frame.t === "ready");
    for (const { id } of ready?.rooms ?? [])
      await socket.find((frame) => frame.t === "live" && frame.room === id);
    return socket;
  }
}

export class Socket {
  /** @type {Json[]} */
  frames = [];
  isClosed = false;
  #pings = 0;

  /** @type {(raw: WebSocket, onText?: (text: string) => void) => Socket} */
  constructor(raw, onText) {
    this.raw = raw;
    raw.on("message", (data) => {
      onText?.(String(data));
      this.frames.push(JSON.parse(data));
    });
    // `close` follows every error.
    raw
      .on("error", () => {})
      .on("close", () => {
        this.isClosed = true;
      });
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
    await until(`the frame ${matches}`, () => this.frames.findLast(matches) || this.isClosed);
    return this.frames.findLast(matches);
  }

  /**
   * Returns the response, or for a frame that has none, the next `pong`.
   * @type {(frame: Json) => Promise<Json | undefined>}
   */
  async ask(frame) {
    this.send(frame);
    if (frame.cid === undefined) return this.ping();
    const reply = await this.find((one) => one.t !== "state" && (one.cid ?? one.ref) === frame.cid);
    if (!reply?.temporary) return reply;
    this.frames.splice(this.frames.indexOf(reply), 1);
    await sleep(reply.retry_ms);
    return this.ask(frame);
  }

  /** Fails on an error. @type {(frame: Json) => Promise<Json>} */
  async request(frame) {
    const reply = await this.ask({ cid: newCid(), ...frame });
    assert.ok(reply?.slot, `${JSON.stringify(frame)}: ${JSON.stringify(reply)}`);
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
