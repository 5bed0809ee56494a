// A signed-in user with everything that offboarding must revoke: a session, an access token and a WebSocket.

import assert from "node:assert/strict";

import { Client } from "../../support/client.mjs";
import { newCid } from "../../support/credentials.mjs";
import { expect } from "../../support/expect.mjs";

/** @typedef {Record<string, any>} Frame */

export class Employee {
  #script;
  #socket;

  /**
   * @param {import("node:test").TestContext} t
   * @param {Client} client must be signed in
   */
  static async connect(t, client) {
    const employee = new Employee();
    employee.client = client;
    employee.id = (await client.me()).id;
    employee.#script = new Client(client.url, { token: await client.newToken("all") });
    employee.#socket = await client.connect();
    t.after(() => employee.#socket.close());
    employee.room = (await employee.#socket.find((frame) => frame.t === "ready")).rooms[0].id;
    await employee.hasAccess();
    return employee;
  }

  /** The HTTP statuses that the session and the token get. @param {string} path */
  async statuses(path) {
    return [(await this.client.send("GET", path)).status, (await this.#script.send("GET", path)).status];
  }

  async hasAccess() {
    assert.deepEqual(await this.statuses("/me"), [200, 200]);
    assert.equal(this.#socket.isClosed, false);
  }

  async losesAccess() {
    await expect.poll(() => this.statuses("/me")).toEqual([401, 401]);
    await expect.poll(() => this.#socket.isClosed).toBe(true);
  }

  /** Sends a request about the first room over the WebSocket, and returns the answer. @param {Frame} frame */
  request(frame) {
    return this.#socket.ask({ cid: newCid(), room: this.room, ...frame });
  }
}
