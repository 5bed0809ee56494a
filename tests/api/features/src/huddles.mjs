// A participant of a huddle without WebRTC: its seat and its signalling.

import { newCid } from "../../../support/credentials.mjs";
import { until } from "../../../support/waiting.mjs";

export class Participant {
  /** Opens a socket, which the caller must close. `options` are those of `connect`. */
  static async connect(client, room, options) {
    const socket = await client.connect(options);
    return Object.assign(new Participant(), { client, room: room.id, socket });
  }

  /** Starts or joins the huddle as a new peer, and waits for the seat. */
  async join() {
    return this.takeSeat(await this.client.ok("POST", `/rooms/${this.room}/huddle`, { cid: newCid() }));
  }

  /** Like the web app, it repeats `take` in its heartbeats until it has the seat. */
  async takeSeat(joined) {
    Object.assign(this, joined, { take: true }).here();
    await this.sees((peers) => peers.includes(this.peer));
    return Object.assign(this, { take: false });
  }

  here(fields) {
    const { room, seq, peer, take } = this;
    this.socket.send({ t: "huddle_here", room, seq, peer, take, ...fields });
  }

  /** Sends a heartbeat, and returns the reason for its rejection. */
  async rejection(fields) {
    const before = this.frames("huddle_rejected").length;
    this.here(fields);
    return (await until("a rejection", () => this.frames("huddle_rejected")[before])).reason;
  }

  signal(to, data) {
    this.socket.send({ t: "huddle_signal", to: to.peer, data });
  }

  frames(type) {
    return this.socket.frames.filter(({ t, room = this.room }) => t === type && room === this.room);
  }

  /** The latest list of participants. */
  get peers() {
    return (
      this.frames("huddle")
        .at(-1)
        ?.people.map(({ peer }) => peer) ?? []
    );
  }

  /** Waits until the list matches a function, or has exactly these participants. */
  sees(wanted) {
    const sorted = (peers) => peers.toSorted().join();
    const isExact = (peers) => sorted(peers) === sorted(wanted.map(({ peer }) => peer));
    return until("the participants", () => (Array.isArray(wanted) ? isExact : wanted)(this.peers));
  }
}
