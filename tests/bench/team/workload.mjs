// The working day: what the connected people do, and how often.

import { GENERAL } from "../../support/client.mjs";
import { WORDS } from "./organisation.mjs";
import { picker } from "./pacing.mjs";

/** @typedef {import("./user.mjs").User} User */

const TICK_MS = 10;
/** Beyond this backlog the generator drops actions, so that it still reads its sockets. */
const BACKLOG_MS_MAX = 1_000;

/** @type {(user: User, isDirect: boolean) => number[]} */
const roomsOf = (user, isDirect) =>
  user.person.rooms.filter((id) => !user.organisation.rooms[id].thread === isDirect);

/** @param {User} user */
function visitThreads(user) {
  user.listThreads();
  setTimeout(() => user.switchTo(user.open.id), 2_000);
}

/**
 * Actions per second of 10,000 connected people. docs/benchmark-method.md has the source of the rates. The last
 * number is a minimum rate, which gives a small team enough messages to time.
 * @type {[number, (user: User, pick: ReturnType<typeof picker>) => unknown, number?][]}
 */
const ACTIONS = [
  [48, (user, pick) => user.switchTo(pick(roomsOf(user, false)))],
  [7.2, (user, pick) => user.switchTo(pick(roomsOf(user, true)))],
  [17.2, (user) => user.scrollUp()],
  [21.9, (user) => user.type()],
  [6, (user) => user.post(), 2],
  [1.3, (user) => user.post({ replyTo: user.thread })],
  [0.1, (user) => user.post({ room: user.room(GENERAL) })],
  [1.3, (user) => user.react()],
  [4.4, visitThreads],
  [2.1, (user) => user.openThread()],
  [2.4, (user) => user.markThreadRead()],
  [0.24, (user, pick) => user.search(pick(WORDS))],
  [11, (user) => user.toggleAway()],
  [1.1, (user) => user.isLive && user.connect()],
  [0.35, (user) => user.isLive && user.reload()],
];

/**
 * Runs until the returned function is called. Actions do not wait for each other, and each run makes the same
 * choices, because a single post in a large room changes a short measurement.
 * @type {(users: User[], pace: number, seed: number) => () => void}
 */
export function work(users, pace, seed) {
  const streams = ACTIONS.map(([rate, act, least = 0], index) => ({
    rate: pace * Math.max(least, (rate * users.length) / 10_000),
    act,
    due: 0.5,
    pick: picker(100 * seed + index + 1),
  }));
  let last = performance.now();
  const timer = setInterval(() => {
    const now = performance.now();
    const seconds = Math.min(now - last, BACKLOG_MS_MAX) / 1_000;
    last = now;
    for (const stream of streams) {
      stream.due += stream.rate * seconds;
      for (; stream.due >= 1; stream.due -= 1) {
        const user = stream.pick(users);
        if (user?.connects > 0) stream.act(user, stream.pick);
      }
    }
  }, TICK_MS);
  return () => clearInterval(timer);
}
