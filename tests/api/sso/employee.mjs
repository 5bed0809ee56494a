// A signed-in user with everything that offboarding must revoke: a session, an access token and a WebSocket.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";

import { WebSocket } from "ws";

import { expect } from "../../support/expect.mjs";
import { newCid } from "../../browser/src/http.mjs";

/** @typedef {Record<string, any>} Frame */

export class Employee {
  /** @type {Frame[]} */
  #frames = [];
  #token;
  #socket;

  /**
   * @param {import("node:test").TestContext} t
   * @param {import("../../support/client.mjs").ApiClient} client must be signed in
   */
  static async connect(t, client) {
    const employee = new Employee();
    employee.client = client;
    employee.id = (await client.me()).id;
    const secret = randomBytes(20).toString("hex");
    employee.#token = (await client.ok("POST", "/me/tokens", { name: "script", scope: "all", secret })).token;
    const headers = { authorization: `Bearer ${client.cookies.get("chatterbox_session")}` };
    const socket = new WebSocket(`${client.url}/ws`, "chatterbox.v1.json", { headers });
    employee.#socket = socket;
    t.after(() => socket.terminate());
    socket.on("message", (data) => employee.#frames.push(JSON.parse(data)));
    await employee.#frame((frame) => frame.t === "hello");
    socket.send(JSON.stringify({ t: "start", useq: 0, min_slot: 0, rooms: {} }));
    employee.room = (await employee.#frame((frame) => frame.t === "ready")).rooms[0].id;
    await employee.hasAccess();
    return employee;
  }

  /** The HTTP statuses that the session and the token get. @param {string} path */
  async statuses(path) {
    const headers = { authorization: `Bearer ${this.#token}` };
    const withToken = await fetch(`${this.client.url}/api/v1${path}`, { headers });
    await withToken.arrayBuffer();
    return [(await this.client.send("GET", path)).status, withToken.status];
  }

  async hasAccess() {
    assert.deepEqual(await this.statuses("/me"), [200, 200]);
    assert.equal(this.#socket.readyState, WebSocket.OPEN);
  }

  async losesAccess() {
    await expect.poll(() => this.statuses("/me")).toEqual([401, 401]);
    await expect.poll(() => this.#socket.readyState).toBe(WebSocket.CLOSED);
  }

  /** Sends a request about the first room over the WebSocket, and returns the answer. @param {Frame} frame */
  request(frame) {
    const cid = newCid();
    this.#socket.send(JSON.stringify({ cid, room: this.room, ...frame }));
    return this.#frame((answer) => answer.t !== "state" && (answer.cid ?? answer.ref) === cid);
  }

  /** @param {(frame: Frame) => boolean} matches */
  async #frame(matches) {
    await expect
      .poll(() => this.#frames.some(matches), { intervals: [20], message: `${matches}` })
      .toBe(true);
    return this.#frames.find(matches);
  }
}
