// A user without a browser, who speaks the protocol of docs/protocol.md in the first room.

import { Client } from "../../support/client.mjs";
import { expect } from "../../support/expect.mjs";

export class ScriptedUser {
  #client;

  static async signUp(cluster, name) {
    const user = new ScriptedUser();
    user.#client = await new Client(cluster.url, { retries: true }).signUp(name);
    const { socket } = await user.#client.stayConnected();
    user.room = (await socket.find(({ t }) => t === "ready")).rooms[0].id;
    return user;
  }

  /** Returns once the message is committed. Retries on transient errors. */
  send(body, fields) {
    return this.#client.socket.request({ t: "send", room: this.room, body, ...fields });
  }

  /** The events so far that have the values of these fields. */
  events(fields) {
    const events = this.#client.socket.frames.filter(({ t }) => t === "ev").map(({ ev }) => ev);
    return events.filter((event) => Object.entries(fields).every(([name, value]) => event[name] === value));
  }

  /** Waits for such an event and returns it. */
  async receives(fields) {
    const message = `an event with ${JSON.stringify(fields)}`;
    await expect.poll(() => this.events(fields), { message, timeout: 30_000 }).not.toEqual([]);
    return this.events(fields)[0];
  }

  /** The body of a response. `path` follows `/api/v1`. */
  get(path) {
    return this.#client.bytes(path);
  }

  close() {
    return this.#client.socket.close();
  }
}
