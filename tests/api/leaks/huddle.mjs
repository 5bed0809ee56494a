// A huddle in the scene's room. Its readers keep sending heartbeats after they have lost access.

import { until } from "../../support/waiting.mjs";
import { Participant } from "../features/src/huddles.mjs";
import { newToken, signUp } from "./readers.mjs";

const HEARTBEAT_MS = 3000;

export class Huddle {
  /** @param {import("./scene.mjs").Scene} scene */
  static async start(scene) {
    // Unlike a session, a token outlives the sign-in policies.
    const account = await newToken(scene.team, await signUp(scene.team));
    await scene.request({ t: "invite", user: account.id });
    const host = await Participant.connect(account, { id: scene.room });
    const huddle = Object.assign(new Huddle(), { scene, host });
    await huddle.#rejoin("participant");
    const heartbeats = setInterval(() => [host, huddle.reader].map((one) => one?.here()), HEARTBEAT_MS);
    scene.team.onStop(() => clearInterval(heartbeats));
    return huddle;
  }

  /** The host's new peer id is a marker of this kind. @param {string} kind */
  async #rejoin(kind) {
    const { host, scene } = this;
    const { seq, peer } = await host.client.ok("POST", `/rooms/${scene.room}/huddle`, {});
    scene.markers.aliases.set(peer, kind);
    await host.takeSeat({ seq, peer });
  }

  /** Gives a seat to the open socket of a reader who is a person in the room. */
  async admitReader() {
    const { clients, sockets, room, loss } = this.scene;
    const name = ["session", "token"].find((one) => one in clients);
    if (name === undefined || loss.isOutsider) return;
    const reader = Object.assign(new Participant(), { client: clients[name], socket: sockets[name], room });
    this.reader = await reader.join();
  }

  /** Changes the list of participants, and signals to the reader. */
  async continue() {
    const { host, reader, scene } = this;
    await this.#rejoin("laterparticipant");
    if (reader === undefined) return;
    host.signal(reader, scene.markers.of("latersignal"));
    const hasAnswer = () =>
      ["huddle_signal", "huddle_rejected"].some((type) => reader.frames(type).length > 0);
    await until(`a signal or a rejection (${scene.loss.name})`, () => reader.socket.isClosed || hasAnswer());
  }
}
