// The HTTP/1.1 connections of one browser: at most six, kept open. Bodies are unpacked only on demand.
// Only measured traffic uses it, because `node:http` would cost the generator more than twice the CPU time.

import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";

import { dial, requestHead } from "./websocket.mjs";

/** `status` is a text if no response came. @typedef {{status: number | string, bytes: number, retryMs?: number, json?: any}} Response */

const CONNECTIONS_MAX = 6;
const TIMEOUT_MS = 15_000;
const FILES_MAX = Number(readFileSync("/proc/self/limits", "utf8").match(/open files\s+(\d+)/)[1]) - 300;

/** File descriptors of this process. Each browser counts one for its WebSocket. */
export const files = { used: 0, shortages: 0 };
/** The idle connections of all browsers, oldest first. */
const idle = new Set();

class Connection {
  /** @param {Browser} browser */
  constructor(browser) {
    this.browser = browser;
    this.socket = dial(
      browser.route,
      (bytes, end) => this.parse(bytes.subarray(0, end)),
      (reason) => this.close(reason),
    );
    browser.connections.add(this);
    files.used += 1;
  }

  send(job) {
    Object.assign(this, { job, isReused: idle.delete(this), head: undefined, parts: [], left: 0 });
    job.connection = this;
    this.socket.write(job.text);
  }

  /** @param {Buffer} bytes */
  parse(bytes) {
    if (!this.job) return bytes.length;
    let at = 0;
    if (!this.head) {
      at = bytes.indexOf("\r\n\r\n") + 4;
      if (at < 4) return 0;
      this.head = bytes.latin1Slice(0, at);
      this.left = Number(this.head.match(/content-length: (\d+)/)?.[1] ?? 0);
      this.hasChunks = this.head.includes("transfer-encoding: chunked");
      this.size = at;
    }
    for (;;) {
      const length = Math.min(this.left, bytes.length - at);
      if (this.job.parses) this.parts.push(Buffer.from(bytes.subarray(at, at + length)));
      at += length;
      this.size += length;
      this.left -= length;
      if (this.left > 0) return at;
      if (!this.hasChunks) break;
      const line = bytes
        .toString("latin1", at, at + 16)
        .match(/^(?:\r\n)?(?:0\r\n|([1-9a-f][0-9a-f]*))\r\n/i);
      if (!line) return at;
      at += line[0].length;
      if (!line[1]) break;
      this.left = Number.parseInt(line[1], 16);
    }
    this.finish();
    return at;
  }

  finish() {
    const { job, head } = this;
    const retryMs = 1_000 * Number(head.match(/retry-after: (\d+)/)?.[1] ?? 0);
    const response = { status: Number(head.slice(9, 12)), bytes: this.size, retryMs };
    if (job.parses && head.includes("application/json")) {
      const body = Buffer.concat(this.parts);
      response.json = JSON.parse(head.includes("content-encoding: gzip") ? gunzipSync(body) : body);
    }
    this.job = undefined;
    job.end(response);
    idle.add(this);
    if (head.includes("connection: close")) this.close("closed");
    else this.browser.dispatch();
  }

  /** @param {string} reason */
  close(reason) {
    const { browser, job } = this;
    if (!browser.connections.delete(this)) return;
    files.used -= 1;
    idle.delete(this);
    this.socket.destroy();
    // Browsers silently repeat a request if the server was just closing the idle connection.
    if (job && this.isReused && !this.head && reason !== "timeout") browser.queue.add(job);
    else job?.end({ status: reason, bytes: 0 });
    browser.dispatch();
  }
}

export class Browser {
  /** @type {Set<Connection>} */
  connections = new Set();
  queue = new Set();

  /** @param {import("./websocket.mjs").Route} route */
  constructor(route) {
    this.route = route;
    files.used += 1;
  }

  /** Never rejects. @type {(method: string, path: string, options?: {body?: object, parses?: boolean}) => Promise<Response>} */
  request(method, path, { body, parses } = {}) {
    const json = body ? JSON.stringify(body) : "";
    const headers = ["Accept-Encoding: gzip"];
    if (body) headers.push("Content-Type: application/json", `Content-Length: ${Buffer.byteLength(json)}`);
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        job.end({ status: "timeout", bytes: 0 });
        job.connection?.close("timeout");
      }, TIMEOUT_MS);
      const end = (response) => {
        clearTimeout(timer);
        this.queue.delete(job);
        resolve(response);
      };
      const job = { text: requestHead(this.route, `${method} /api/v1${path}`, headers) + json, parses, end };
      this.queue.add(job);
      this.dispatch();
    });
  }

  dispatch() {
    for (const job of this.queue) {
      if (this.isClosed) job.end({ status: "cancelled", bytes: 0 });
      else {
        const connection = [...this.connections].find((one) => !one.job) ?? this.connect();
        if (!connection) return;
        this.queue.delete(job);
        connection.send(job);
      }
    }
  }

  connect() {
    if (this.connections.size >= CONNECTIONS_MAX) return undefined;
    while (files.used >= FILES_MAX && idle.size > 0) idle.values().next().value.close("closed");
    if (files.used < FILES_MAX) return new Connection(this);
    files.shortages += 1;
    if (this.connections.size === 0)
      this.retry = this.retry?.refresh() ?? setTimeout(() => this.dispatch(), 500);
    return undefined;
  }

  close() {
    this.isClosed = true;
    files.used -= 1;
    for (const connection of this.connections) connection.close("cancelled");
  }
}
