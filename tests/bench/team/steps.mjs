// The measurements of the series `team`. docs/benchmark-method.md describes each of them.

import { createECDH, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

import { firstVisit } from "../../browser/src/first-visit.mjs";
import { findChromium, launch } from "../../browser/src/page.mjs";
import { GENERAL } from "../../support/client.mjs";
import { newCid, PASSWORD } from "../../support/credentials.mjs";
import { Browser } from "./http.mjs";
import { sendSignal, startStopwatch } from "./processes.mjs";
import { SLOW_MS } from "./ledger.mjs";
import { addressOf, call, clientOf } from "./organisation.mjs";
import { inParallel, secondsSince, within } from "./pacing.mjs";

/**
 * @typedef {import("./team.mjs").Team} Team
 * @typedef {import("./team.mjs").Figures} Figures
 */

const SIGN_UPS = 100;
const PROBE_MS = 5_000;
const NORMAL_FOR_SECONDS = 3;

/** Waits until each of `users` has been live on a new socket, and has then loaded everything. @type {(team: Team, users?: Team["users"]) => Promise<Figures>} */
async function comeBack({ options: { patience }, users: all }, users = all) {
  const start = performance.now();
  const offline = new Map(users.map((user) => [user, user.connects]));
  const loading = new Set(users);
  let seconds;
  const isDone = await within(patience, () => {
    for (const [user, connects] of offline) if (user.isLive && user.connects > connects) offline.delete(user);
    for (const user of loading) if (!offline.has(user) && user.isSettled) loading.delete(user);
    if (offline.size === 0) seconds ??= secondsSince(start);
    return loading.size === 0;
  });
  const share = ({ size }) => `${Math.floor(100 - (100 * size) / users.length)} % after ${patience}`;
  return {
    "all live, s": seconds ?? share(offline),
    "all loaded, s": isDone ? secondsSince(start) : share(loading),
  };
}

/** @type {(team: Team) => Promise<Figures>} */
async function restart(team) {
  await team.connect();
  return team.measure(() => {
    sendSignal(team.cluster, "gateway-1", "SIGTERM");
    return comeBack(team);
  });
}

/** @type {(team: Team, figures: Figures) => boolean} */
const keepsUp = (team, figures) => team.isHealthy && !(figures["delivery: p99, ms"] >= SLOW_MS);

/** The ballots that the replicas have promised. Every election raises one. @param {Team} team */
async function ballots({ cluster }) {
  const { replicas } = JSON.parse(await cluster.ctl("status", "--json"));
  return JSON.stringify(replicas.map((replica) => replica.ballot));
}

/** In the order in which they reuse most of each other's connections. @type {Record<string, (team: Team) => Promise<Figures>>} */
export const STEPS = {
  async "first-visit"(team) {
    await team.connect({ count: 0 });
    const chromium = findChromium();
    if (!chromium) return { "not run": "Chromium is missing" };
    const url = `http://127.0.0.1:${team.cluster.port}/#/rooms/${GENERAL}`;
    const cookies = [
      { name: "chatterbox_session", value: team.organisation.people.at(-1).token, url: new URL(url).origin },
    ];
    const browser = await launch(chromium);
    try {
      // This visit also warms up Chromium and the gateway, so it is not timed.
      const { requests, bytes, all } = await firstVisit(browser, { url, cookies });
      const figures = {
        "requests until the room shows": requests,
        "kB until then": bytes / 1_000,
        "all requests": all.length,
      };
      for (const latencyMs of [0, 100]) {
        const times = [];
        while (times.length < 3) times.push((await firstVisit(browser, { url, cookies, latencyMs })).ms);
        figures[`room shown with ${latencyMs} ms of latency, ms`] = times.sort((a, b) => a - b)[1];
      }
      return figures;
    } finally {
      await browser.close();
    }
  },

  async costs(team) {
    await team.connect({ count: 0 });
    const users = team.add(200);
    const figures = {};
    for (const [name, act] of [
      ["start", (user) => user.start()],
      ["reconnect", (user) => user.connect()],
    ]) {
      const [{ bytes }, stopwatch] = [team.ledger.period, startStopwatch(team.cluster)];
      await inParallel(users, users.length / 4, async (user) => {
        act(user);
        if (!(await within(30, () => user.isSettled, 20))) throw new Error(`a ${name} did not finish`);
      });
      await within(5, () => users.every((user) => user.requests.size === 0));
      const { gateways, replicas } = stopwatch();
      figures[`one ${name}: kB`] = (team.ledger.period.bytes - bytes) / users.length / 1_000;
      figures[`one ${name}: server CPU, ms`] = (1_000 * (gateways + replicas)) / users.length;
    }
    team.disconnect();
    return { ...figures, details: { errors: { ...team.ledger.period.errors } } };
  },

  async day(team) {
    await team.connect();
    return team.measure(() => sleep(team.options.seconds * 1_000));
  },

  async "sign-ups"(team) {
    await team.connect();
    const signUp = async (_, index) => {
      await sleep(100 * index);
      const browser = new Browser({ port: team.cluster.port, address: addressOf(50_000 + index) });
      const body = {
        cid: newCid(),
        name: `New ${newCid().slice(-12)}`,
        password: PASSWORD,
        secret: newCid(),
      };
      const { status } = await browser.request("POST", "/sign-up", { body });
      browser.close();
      return status < 300;
    };
    return team.measure(async () => {
      const results = await Promise.all(Array.from({ length: SIGN_UPS }, signUp));
      // Clients react to the last accounts with a delay.
      await sleep(3_000);
      return { [`of ${SIGN_UPS}, succeeded at the first try`]: results.filter(Boolean).length };
    });
  },

  restart: (team) => restart(team),

  async capacity(team) {
    await team.boot();
    const most = Math.max(team.organisation.people.length, team.options.connected);
    let carried = `under ${Math.round(0.75 * most)}`;
    let figures;
    for (const count of [Math.round(0.75 * most), most]) {
      await team.connect({ count });
      figures = {
        "last stage: connected": count,
        ...(await team.measure(() => sleep(team.options.seconds * 500))),
      };
      if (!keepsUp(team, figures)) break;
      carried = count;
    }
    return { "connected with p99 under 1 s": carried, ...figures };
  },

  async overload(team) {
    await team.connect();
    /** @param {number} pace */
    const probe = async (pace) => {
      const figures = await team.measure(() => sleep(PROBE_MS), pace);
      console.error(`at ${pace} times the working day, the p99 is ${figures["delivery: p99, ms"]} ms`);
      return figures;
    };
    // The previous step's extra users have just left, all at once. That must not end the ramp.
    await probe(1);
    let limit = 1;
    for (let pace = 4; keepsUp(team, await probe(pace)); ) {
      limit = pace;
      pace = Math.round(1.4 * pace);
    }
    await team.connect();
    const { ledger, options } = team;
    const before = await ballots(team);
    const figures = await team.measure(async () => {
      await sleep(options.seconds * 2_000);
      team.setPace(1);
      const end = performance.now();
      let slowAt = end;
      const isNormal = await within(options.patience / 2, () => {
        const now = performance.now();
        const isStuck = ledger.period.messages.some(
          (message) => !message.isAcknowledged && now - message.postedAt >= SLOW_MS,
        );
        slowAt =
          isStuck || team.count((user) => user.attempt > 0) > 0 ? now : Math.max(slowAt, ledger.lastSlowAt);
        return secondsSince(slowAt) >= NORMAL_FOR_SECONDS;
      });
      return { "normal again, s": isNormal ? (slowAt - end) / 1_000 : `over ${options.patience / 2}` };
    }, 3 * limit);
    const election = (await ballots(team)) === before ? "no" : "yes";
    // The next step gets data without this flood of messages.
    team.isHealthy = false;
    return { "load, in working days": 3 * limit, election, ...figures };
  },

  async open(team) {
    await team.connect({ count: 0 });
    const users = team.add(team.options.connected);
    return team.measure(() => {
      const result = comeBack(team);
      for (const user of users) user.start();
      return result;
    });
  },

  async channel(team) {
    await team.connect();
    const { organisation, users, witnesses } = team;
    const absent = organisation.people.slice(users.length).filter((person) => !witnesses.includes(person));
    const notified = new Set();
    const service = createServer((request, response) => {
      notified.add(request.url);
      response.writeHead(201).end();
    });
    await once(service.listen(0, "127.0.0.1"), "listening");
    const keys = {
      auth: randomBytes(16).toString("base64url"),
      p256dh: createECDH("prime256v1").generateKeys("base64url"),
    };
    try {
      // The first such request creates the key that browsers subscribe with.
      await call(clientOf(team.cluster.port, absent[0]), "GET", "/me/notifications");
      await inParallel(absent, 48, (person) => {
        const endpoint = `http://127.0.0.1:${service.address().port}/${person.id}`;
        return call(clientOf(team.cluster.port, person), "PUT", "/me/push", { endpoint, keys });
      });
      notified.clear();
      return await team.measure(async () => {
        const [start, [author], { patience }] = [performance.now(), team.users, team.options];
        author.post({ room: author.room(GENERAL), text: "@channel the office closes early" });
        const isDone = await within(patience, () => notified.size === absent.length, 20);
        return { pushes: notified.size, "last push, s": isDone ? secondsSince(start) : `over ${patience}` };
      });
    } finally {
      // The subscriptions must not outlive their push service.
      await team.shutDown();
      service.close();
    }
  },

  async failover(team) {
    await team.connect({ gateways: 2 });
    const [survivor, victim] = team.cluster.ports;
    const displaced = team.users.filter((user) => user.route.port === victim);
    for (const user of displaced) {
      user.isTimed = false;
      // A load balancer would send them there.
      user.route.port = survivor;
    }
    return team.measure(async () => {
      sendSignal(team.cluster, "gateway-2", "SIGKILL");
      const [figures] = await Promise.all([comeBack(team, displaced), sleep(PROBE_MS)]);
      return figures;
    });
  },
};
