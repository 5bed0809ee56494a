// A program as teams write them for Slack or Mattermost: it receives slash commands and messages.

import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";

import { HeldRequest } from "./held-request.mjs";
import { Queue } from "./queue.mjs";

export class Program {
  /** How the next requests are answered; then by `defaultAnswer`. `hangs`: never. */
  answers = [];
  /** Gets the fields of a request. `{}` is an empty 200. */
  defaultAnswer = () => ({});
  /** With `manual`, the unanswered requests. Their `content` is the form. @type {Queue<HeldRequest>} */
  held = new Queue();
  #received = [];
  #waiting = [];

  /** `manual`: the test takes each request from `held` and responds. `now`: the cluster's clock. */
  static async start(secret, { manual = false, now = Date.now } = {}) {
    const program = Object.assign(new Program(), { secret, manual, now });
    program.server = createServer((request, response) => program.#receive(request, response));
    program.server.listen(0, "127.0.0.1");
    await once(program.server, "listening");
    program.url = `http://127.0.0.1:${program.server.address().port}`;
    return program;
  }

  stop() {
    this.server.close();
    this.server.closeAllConnections();
  }

  /** The fields of the next request, with its `path`. */
  async next() {
    if (this.#received.length > 0) return this.#received.shift();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  get count() {
    return this.#received.length;
  }

  async #receive(request, response) {
    const parts = [];
    for await (const part of request) parts.push(part);
    const body = Buffer.concat(parts).toString();
    this.#verify(request.headers, body);
    const fields = { path: request.url, ...Object.fromEntries(new URLSearchParams(body)) };
    if (this.manual) return this.held.push(new HeldRequest(response, fields));
    const answer = this.answers.shift() ?? this.defaultAnswer(fields);
    const { status = 200, headers = {}, body: text = "", hangs } = answer;
    const type = text.startsWith("{") ? "application/json" : "text/plain";
    if (!hangs) response.writeHead(status, { "Content-Type": type, ...headers }).end(text);
    const waiting = this.#waiting.shift();
    if (waiting === undefined) this.#received.push(fields);
    else waiting(fields);
  }

  /** As Slack and Mattermost describe it. */
  #verify(headers, body) {
    const time = headers["x-slack-request-timestamp"];
    assert.ok(Math.abs(this.now() / 1000 - Number(time)) < 300);
    const digest = createHmac("sha256", this.secret).update(`v0:${time}:${body}`).digest("hex");
    assert.equal(headers["x-slack-signature"], `v0=${digest}`);
    assert.equal(headers.authorization, `Token ${this.secret}`);
    assert.equal(new URLSearchParams(body).get("token"), this.secret);
  }
}
