// Two quiet users who time a direct message and a page of history. They run in a process of their own, so their
// figures show the server's delay even when the load generator is short of CPU time or file descriptors.

import { fork } from "node:child_process";
import { once } from "node:events";
import { setInterval as every, setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

import { newCid } from "../../support/credentials.mjs";
import { Period } from "./ledger.mjs";
import { call, clientOf } from "./organisation.mjs";

const THIS_FILE = fileURLToPath(import.meta.url);
const INTERVAL_MS = 1_000;
const RETRY_MS = 500;

/**
 * Resolves once both users are connected. The returned function ends the process and gives its figures.
 * @type {(port: number, people: import("./organisation.mjs").Member[]) => Promise<() => Promise<import("./team.mjs").Figures>>}
 */
export async function startWitness(port, people) {
  const child = fork(THIS_FILE, [JSON.stringify({ port, people })]);
  const exit = once(child, "exit").then(([code]) =>
    Promise.reject(new Error(`the witness exited with ${code}`)),
  );
  const next = async () => (await Promise.race([once(child, "message"), exit]))[0];
  await next();
  return () => {
    child.send("report");
    return next().finally(() => child.kill());
  };
}

/** Times an action from its first attempt. One that has not succeeded yet counts with its age. */
class Timings {
  /** @type {{start: number, end?: number}[]} */
  all = [];

  /** @param {() => Promise<boolean>} attempt */
  async time(attempt) {
    const timing = { start: performance.now() };
    this.all.push(timing);
    while (!(await attempt().catch(() => false))) await sleep(RETRY_MS);
    timing.end = performance.now();
  }

  get p99() {
    const period = new Period();
    for (const { start, end = performance.now() } of this.all) period.record(end - start);
    return period.quantile(0.99);
  }
}

/** Returns a function that gives an open socket, and connects again if necessary. @param {import("../../support/client.mjs").Client} client @param {number} room @param {(text: string) => void} [onText] */
function keepConnected(client, room, onText) {
  let connecting;
  return async () => {
    const earlier = connecting;
    const socket = await earlier?.catch(() => undefined);
    if (socket && !socket.isClosed) return socket;
    if (connecting === earlier) connecting = client.connect({ start: { lazy: true, focus: room }, onText });
    return connecting;
  };
}

/** @param {{port: number, people: import("./organisation.mjs").Member[]}} setUp */
async function watch({ port, people }) {
  const [writer, reader] = people.map((person) => clientOf(port, person));
  const { room } = await call(writer, "POST", "/direct-rooms", { people: [people[1].id] });
  const arrivals = new Map();
  const writerSocket = keepConnected(writer, room);
  const readerSocket = keepConnected(reader, room, (text) => arrivals.get(JSON.parse(text).ev?.cid)?.());
  await Promise.all([writerSocket(), readerSocket()]);
  reader.retries = false;

  const [messages, pages] = [new Timings(), new Timings()];
  process.on("message", () =>
    process.send({ "witness: message p99, ms": messages.p99, "witness: page p99, ms": pages.p99 }),
  );
  process.on("disconnect", () => process.exit());
  process.send("connected");
  for await (const _ of every(INTERVAL_MS)) {
    const cid = newCid();
    const arrived = new Promise((resolve) => arrivals.set(cid, () => resolve(true)));
    messages.time(async () => {
      const [from, to] = await Promise.all([writerSocket(), readerSocket()]);
      await from.request({ t: "send", cid, room, body: "Are you there?" });
      return Promise.race([arrived, to.find(() => false).then(Boolean)]);
    });
    pages.time(async () => {
      const { status, body } = await reader.send("GET", `/rooms/${room}/events?limit=50`);
      if (status !== 200) await sleep((body?.error?.retry_ms ?? RETRY_MS) - RETRY_MS);
      return status === 200;
    });
  }
}

if (process.argv[1] === THIS_FILE) await watch(JSON.parse(process.argv[2]));
