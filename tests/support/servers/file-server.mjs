// A server on loopback with the files that an export links to.

import { once } from "node:events";
import { createServer } from "node:http";

/** @typedef {(response: import("node:http").ServerResponse) => void} Answer */

export class FileServer {
  /** The path and query of each request so far. @type {string[]} */
  requests = [];
  connections = 0;
  /** @type {Map<string, Answer>} */
  #answers = new Map();

  /**
   * It is stopped after the test.
   * @param {import("node:test").TestContext} t
   * @param {string} [host] a loopback address
   */
  static async start(t, host = "127.0.0.1") {
    const files = new FileServer();
    const server = createServer((request, response) => {
      files.requests.push(request.url);
      const answer = files.#answers.get(request.url.split("?")[0]);
      if (answer === undefined) response.writeHead(404).end();
      else answer(response);
    });
    server.on("connection", () => {
      files.connections += 1;
    });
    await once(server.listen(0, host), "listening");
    files.url = `http://${host}:${server.address().port}`;
    t.after(() => server.close().closeAllConnections());
    return files;
  }

  /** Returns the link. @type {(name: string, answer: Answer) => string} */
  answer(name, answer) {
    this.#answers.set(`/${name}`, answer);
    return `${this.url}/${name}`;
  }

  /** Returns the link. @type {(name: string, bytes: Buffer | string, type?: string) => string} */
  serve(name, bytes, type = "application/octet-stream") {
    const headers = { "content-type": type, "content-length": Buffer.byteLength(bytes) };
    return this.answer(name, (response) => response.writeHead(200, headers).end(bytes));
  }

  /** Returns the link. @type {(name: string, location: string) => string} */
  redirect(name, location) {
    return this.answer(name, (response) => response.writeHead(302, { location }).end());
  }
}
