// A Socket Mode client that holds the gateway back without relying on time. The gateway stops when its window of
// unconfirmed events is full, so the bot withholds the first acknowledgement of a backlog of that size.

import { until } from "../../support/waiting.mjs";
import { SlackSocket } from "../bots/src/slack-socket.mjs";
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
    const socket = new SlackSocket(await socketUrl(bot), { acknowledges: false });
    await socket.find((frame) => frame.type === "hello");
    await socket.terminate();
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
    this.socket = new SlackSocket(await socketUrl(this.account), {
      onText: this.onText,
      acknowledges: () => ++events > 1,
      // A pong would confirm the events before it.
      autoPong: false,
    });
    await until("a full Socket Mode window", () => events >= WINDOW || this.socket.isClosed);
    this.spareUrl = await socketUrl(this.account);
  }

  resume() {
    this.socket.raw.on("ping", (data) => this.socket.raw.pong(data));
    this.socket.acknowledge(this.socket.envelopes[1]);
  }

  /**
   * Reads up to an event with this text. If the gateway closes the socket, the bot tries a URL that it got while it
   * had access, and then a new one.
   * @param {string} text
   */
  async readUntil(text) {
    // A new socket gets the whole backlog again, one event at a time, so the deadline applies to each frame.
    const arrives = async () => {
      const { socket } = this;
      for (let count = 0; !socket.texts.includes(text) && !socket.isClosed; count = socket.frames.length)
        await until(
          `frame ${count + 1} on the way to "${text}"`,
          () => socket.frames[count] || socket.isClosed,
        );
      return socket.texts.includes(text);
    };
    for (const nextUrl of [() => this.spareUrl, () => socketUrl(this.account)]) {
      const url = !(await arrives()) && (await nextUrl());
      if (url) this.socket = new SlackSocket(url, { onText: this.onText });
    }
    await arrives();
    await this.socket.terminate();
  }
}
