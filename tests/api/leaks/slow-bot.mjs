// A Socket Mode client that holds the gateway back without relying on time. The gateway stops when its window of
// unconfirmed events is full, so the bot withholds the first acknowledgement of a backlog of that size.

import { WebSocket } from "ws";

import { Socket } from "../../support/socket.mjs";
import { until } from "../../support/waiting.mjs";
import { gatewaySource } from "./surface.mjs";

/** @typedef {import("./readers.mjs").Account} Account */

const WINDOW = Number(
  /EVENTS_IN_FLIGHT_MAX: usize = (\d+)/.exec(gatewaySource("features/slack/src/limits.rs"))[1],
);

/** @type {(bot: Account) => Promise<string | undefined>} */
const socketUrl = async (bot) => (await bot.slack("apps.connections.open")).url;

/**
 * Gives each bot enough undelivered events to fill its window, and returns their room.
 * @type {(team: import("../../support/team.mjs").Team, bots: Account[]) => Promise<number>}
 */
export async function createBacklog(team, bots) {
  const { room } = await team.socket.request({ t: "create", name: "backlog", private: true });
  for (const bot of bots) await team.socket.request({ t: "invite", room, user: bot.id });
  for (const bot of bots) {
    // A bot's events begin with its first socket.
    const socket = new Socket(new WebSocket(await socketUrl(bot)));
    await socket.find((frame) => frame.type === "hello");
    await socket.close();
  }
  // A mention is two events.
  const body = bots.map((bot) => `@${bot.name}`).join(" ");
  for (let events = 0; bots.length > 0 && events < WINDOW; events += 20)
    await Promise.all(Array.from({ length: 10 }, () => team.socket.request({ t: "send", room, body })));
  return room;
}

export class SlowBot {
  /** @type {(account: Account, onText: (text: string) => void) => SlowBot} */
  constructor(account, onText) {
    this.account = account;
    this.onText = onText;
  }

  /** Connects, and returns when the gateway has to wait. */
  async stall() {
    let events = 0;
    // A pong would confirm the events before it.
    const raw = new WebSocket(await socketUrl(this.account), { autoPong: false });
    this.socket = new Socket(raw, { onText: (text) => this.#receive(text, () => ++events > 1) });
    await until("a full Socket Mode window", () => events >= WINDOW || this.socket.isClosed);
    this.spareUrl = await socketUrl(this.account);
  }

  resume() {
    this.socket.raw.on("ping", (data) => this.socket.raw.pong(data));
    this.socket.send({ envelope_id: this.socket.frames[1].envelope_id });
  }

  /**
   * Reads up to an event with this text. If the gateway closes the socket, the bot tries a URL that it got while it
   * had access, and then a new one.
   * @param {string} text
   */
  async readUntil(text) {
    const arrives = () => this.socket.find((frame) => frame.payload?.event.text === text);
    for (const nextUrl of [() => this.spareUrl, () => socketUrl(this.account)]) {
      const url = !(await arrives()) && (await nextUrl());
      if (url)
        this.socket = new Socket(new WebSocket(url), { onText: (frame) => this.#receive(frame, () => true) });
    }
    await arrives();
    await this.socket.close();
  }

  #receive(text, shouldAcknowledge) {
    this.onText(text);
    const { envelope_id } = JSON.parse(text);
    if (envelope_id && shouldAcknowledge()) this.socket.send({ envelope_id });
  }
}
