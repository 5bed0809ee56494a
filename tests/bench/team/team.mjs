// A running copy of the organisation with its connected users, and the measurement that all steps share.

import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";

import { Cluster, gatewayEnv } from "../../support/cluster.mjs";
import { CurrentApp } from "./apps.mjs";
import { files } from "./http.mjs";
import { Ledger, Period } from "./ledger.mjs";
import { partnersOf, routeOf } from "./organisation.mjs";
import { inParallel, picker, secondsSince, within } from "./pacing.mjs";
import { startStopwatch, untilIdle } from "./processes.mjs";
import { startWitness } from "./witness.mjs";
import { work } from "./workload.mjs";

/** @typedef {Record<string, number | string | object | undefined>} Figures */

const DRAIN_SECONDS = 10;

export class Team {
  /** @type {import("./user.mjs").User[]} */
  users = [];
  /** @type {Cluster | undefined} */
  cluster;
  /** The most lost, duplicated or reordered deliveries that any measurement of the current step has found. */
  wrongMax = 0;

  /**
   * @param {Parameters<typeof Cluster.start>[0]} clusterOptions
   * @param {{cache: string, logs: string, connected: number, seconds: number, patience: number}} options
   */
  constructor(clusterOptions, options) {
    this.clusterOptions = clusterOptions;
    this.options = options;
  }

  /** Keeps the cluster of the previous step if that has recovered. */
  async boot(gateways = 1) {
    const { clusterOptions, options } = this;
    if (this.isHealthy && this.cluster.ports.length === gateways) return;
    await this.shutDown();
    this.organisation = JSON.parse(readFileSync(path.join(options.cache, "organisation.json"), "utf8"));
    this.ledger = new Ledger();
    this.periods = 0;
    await Cluster.start({
      ...clusterOptions,
      gateways,
      // The only setting that differs from its default: the push service is on this machine.
      env: gatewayEnv({ outgoing_networks: "127.0.0.1/32" }),
      prepare: (cluster) => {
        // Assigned before the start, so that `shutDown` also cleans up after a failed one.
        this.cluster = cluster;
        execFileSync("cp", ["-a", path.join(options.cache, "data"), cluster.data]);
        execFileSync("sync", ["-f", cluster.data]);
      },
    });
    await untilIdle(this.cluster, 30);
    this.isHealthy = true;
  }

  async shutDown() {
    const { cluster } = this;
    this.disconnect();
    this.isHealthy = false;
    if (!cluster) return;
    this.cluster = undefined;
    await cluster.ctl("down");
    cpSync(path.join(cluster.data, "logs"), path.join(this.options.logs, new Date().toISOString()), {
      recursive: true,
    });
    rmSync(cluster.data, { recursive: true });
  }

  /** Two of the last people to connect. They have a direct room already. */
  get witnesses() {
    const { people } = this.organisation;
    const last = people.at(-1);
    return [last, people.findLast((_, index) => partnersOf(people, index).includes(last))];
  }

  disconnect(keep = 0) {
    for (const user of this.users.splice(keep)) user.close();
  }

  /** Adds users until there are `count`, and returns the new ones. Beyond the team's size, people get a second tab. @param {number} count */
  add(count) {
    const {
      organisation,
      users,
      cluster: { ports },
    } = this;
    const before = users.length;
    for (let index = before; index < count; index += 1) {
      const person = organisation.people[index % organisation.people.length];
      const route = routeOf(ports[index % ports.length], person);
      users.push(new CurrentApp(this.ledger, route, organisation, person, picker(index + 1)(person.rooms)));
    }
    return users.slice(before);
  }

  /** Connects users gradually, as tabs that have been open for hours. */
  async connect({ count = this.options.connected, gateways = 1 } = {}) {
    await this.boot(gateways);
    this.disconnect(count);
    let isStuck = false;
    await inParallel(this.add(count), 64, async (user) => {
      if (isStuck) return;
      user.resume();
      if (!(await within(20, () => user.isLive, 10))) isStuck = true;
    });
    if (isStuck) throw new Error(`only ${this.count((user) => user.isLive)} of ${count} users could connect`);
    await within(DRAIN_SECONDS, () =>
      this.users.every((user) => user.loading === 0 && user.requests.size === 0),
    );
  }

  /** @param {(user: import("./user.mjs").User) => unknown} condition */
  count(condition) {
    return this.users.filter(condition).length;
  }

  /** Sets the load as a multiple of the working day. @param {number} pace */
  setPace(pace) {
    this.stopWork?.();
    this.periods += 1;
    this.stopWork = pace > 0 ? work(this.users, pace, this.periods) : undefined;
  }

  /** Runs `act` during the working day, and then waits for the messages. @type {(act: () => Promise<Figures | void>, pace?: number) => Promise<Figures>} */
  async measure(act, pace = 1) {
    const { ledger, users } = this;
    const stopWitness = await startWitness(this.cluster.ports[0], this.witnesses);
    const period = new Period();
    ledger.period = period;
    files.shortages = 0;
    const [start, stopwatch] = [performance.now(), startStopwatch(this.cluster)];
    this.setPace(pace);
    const figures = await act().finally(() => this.setPace(0));
    const [seconds, cpu] = [secondsSince(start), stopwatch()];
    const witness = await stopWitness();
    const isDrained = () =>
      period.messages.every((message) => message.isAcknowledged) &&
      users.every((user) => user.isLive) &&
      ledger.audit(users).pending === 0;
    this.isHealthy =
      (await within(DRAIN_SECONDS, isDrained, 500)) &&
      (await within(3, () => users.every((user) => user.loading === 0)));
    const audit = ledger.audit(users, period);
    this.wrongMax = Math.max(this.wrongMax, audit.lost + audit.duplicated + audit.reordered);
    return {
      ...figures,
      "delivery: median, ms": period.quantile(0.5),
      "delivery: p99, ms": period.quantile(0.99),
      ...witness,
      "messages posted": period.messages.length,
      "deliveries still pending": audit.pending,
      "lost, duplicated or reordered": this.wrongMax,
      "requests that failed for good": period.visibleErrors,
      ...Object.fromEntries(
        Object.entries(cpu).map(([name, used]) => [`${name}, % of a core`, (100 * used) / seconds]),
      ),
      details: { seconds, ...audit, errors: { ...period.errors }, fileShortages: files.shortages },
    };
  }
}
