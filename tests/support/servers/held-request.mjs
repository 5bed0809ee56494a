// An HTTP request that stays unanswered until the test chooses the response.

import assert from "node:assert/strict";

export class HeldRequest {
  #response;

  /**
   * @param {import("node:http").ServerResponse} response
   * @param {Record<string, any>} content the verified and decoded body
   */
  constructor(response, content) {
    assert.equal(response.req.method, "POST");
    this.#response = response;
    /** With the query. */
    this.path = response.req.url;
    this.headers = response.req.headers;
    this.content = content;
  }

  /** Whether the sender has hung up, so that it cannot learn of a success. */
  get isAbandoned() {
    return this.#response.req.socket.destroyed;
  }

  /** @type {(status?: number, headers?: Record<string, string>, text?: string) => void} */
  respond(status = 200, headers = {}, text = "") {
    this.#response.writeHead(status, { "content-type": "text/plain; charset=utf-8", ...headers }).end(text);
  }

  /** Responds with JSON. @param {object} payload */
  reply(payload) {
    this.respond(200, { "content-type": "application/json" }, JSON.stringify(payload));
  }
}
