// Starts and controls a local cluster of `chatterbox up`, for tests, benchmarks and scripts.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { setTimeout as sleep } from "node:timers/promises";

import { childrenOf, waitForExit, waitForStop } from "./processes.mjs";
import { until } from "./waiting.mjs";

const run = promisify(execFile);
const root = path.resolve(import.meta.dirname, "../..");
const profile = process.env.CHATTERBOX_PROFILE ?? "debug";
export const CHATTERBOX = path.join(root, "target", profile, "chatterbox");

/** Settings of the gateway as environment variables. @param {Record<string, string | number>} settings */
export const gatewayEnv = (settings) =>
  Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [
      `CHATTERBOX_GATEWAY_${name.toUpperCase()}`,
      String(value),
    ]),
  );

/** Tests and load generators fill rooms faster than people do. */
const NO_SEND_LIMIT = gatewayEnv({
  sends_per_second: 1_000_000,
  sends_burst: 1_000_000,
  rooms_per_hour: 1_000_000,
  added_members_per_hour: 1_000_000,
});
/** In a debug build a normal password hash takes a second. */
const TEST_SETTINGS = { ...NO_SEND_LIMIT, ...gatewayEnv({ argon2_memory_kib: 8, argon2_passes: 1 }) };

/** The secret of the invitation link or setup link in a text. @type {(text: string) => string} */
export function invitationIn(text) {
  const found = /\/#\/invitation\/(\S+)/.exec(text);
  if (found === null) throw new Error(`no link in: ${text}`);
  return found[1];
}

/** Listens on a port; undefined if another process does. */
function listen(port) {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(undefined));
    server.listen(port, "127.0.0.1", () => resolve(server));
  });
}

async function isFree(port) {
  const server = await listen(port);
  if (server === undefined) return false;
  await new Promise((closed) => server.close(closed));
  return true;
}

/**
 * Returns the first of 20 consecutive free ports. The next one stays taken until this process ends, so
 * that no other test uses the ports while the cluster is down: its pages would find a foreign cluster.
 */
export async function reservePorts() {
  for (let first = 21_000; first < 31_000; first += 21) {
    const guard = await listen(first + 20);
    if (guard === undefined) continue;
    guard.unref();
    const free = await Promise.all(Array.from({ length: 20 }, (_, index) => isFree(first + index)));
    if (free.every(Boolean)) return first;
    guard.close();
  }
  throw new Error("no 20 free ports in a row between 21000 and 31000");
}

export class Cluster {
  #defaults = {};

  /**
   * @param {object} [options]
   * @param {number} [options.replicas] three are for tests that break one, or that look at the cluster
   * @param {number} [options.gateways]
   * @param {object | ((cluster: Cluster) => object)} [options.env] a function can use the cluster's `url`
   * @param {boolean} [options.production] the product's default settings instead of `TEST_SETTINGS`, and time
   *   limits that allow for a lot of data
   * @param {boolean} [options.trial] false for a closed server, whose first owner needs a setup link
   * @param {boolean} [options.deepCheck] false for tests that leave a disk damaged on purpose
   * @param {string} [options.program] the binary that `ctl` runs
   * @param {string} [options.data] the data directory; by default a temporary one
   * @param {number} [options.port] the first port; by default a free one
   * @param {(cluster: Cluster) => unknown} [options.prepare] runs before the start, for example to restore a backup
   */
  static async start({
    replicas = 1,
    gateways = 1,
    env = {},
    production = false,
    trial = true,
    deepCheck = !production,
    program = CHATTERBOX,
    data,
    port,
    prepare,
  } = {}) {
    const cluster = Object.assign(new Cluster(), { production, trial, deepCheck, program });
    cluster.data = data ?? (await mkdtemp(path.join(tmpdir(), "chatterbox-cluster-")));
    cluster.port = port ?? (await reservePorts());
    cluster.url = `http://localhost:${cluster.port}`;
    // `chatterbox up` gives the port after the first gateway to the membership service.
    cluster.ports = Array.from({ length: gateways }, (_, index) => cluster.port + (index && index + 1));
    cluster.urls = cluster.ports.map((one) => `http://localhost:${one}`);
    cluster.env = typeof env === "function" ? env(cluster) : env;
    cluster.replicas = Array.from({ length: replicas }, (_, index) => `r${index + 1}`);
    const sizes = ["--replicas", String(replicas), "--gateways", String(gateways)];
    const patience = production ? ["--timeout", "300"] : [];
    await prepare?.(cluster);
    cluster.#defaults = production ? {} : TEST_SETTINGS;
    try {
      await cluster.ctl("up", ...sizes, "--port", String(cluster.port), ...patience);
    } catch (error) {
      // The services that did start would outlive the test.
      await cluster.ctl("down").catch(() => undefined);
      throw error;
    }
    return cluster;
  }

  /** Runs a command of `chatterbox` on this cluster and returns its output. */
  async ctl(...words) {
    const { stdout } = await run(this.program, [...words, "--data", this.data], {
      timeout: this.production ? 3_600_000 : 60_000,
      maxBuffer: 2 ** 28,
      env: this.#environment(),
    });
    return stdout;
  }

  #environment() {
    return { ...process.env, CHATTERBOX_TRIAL: this.trial ? "1" : undefined, ...this.#defaults, ...this.env };
  }

  /** The secret of a new setup link, for `Client.signUp`. */
  async setupSecret() {
    return invitationIn(await this.ctl("setup-link"));
  }

  /** Runs `chatterbox node`. */
  async node(command, ...args) {
    await run(CHATTERBOX, ["node", command, "--data", this.data, ...args], { timeout: 60_000 });
  }

  /** Fills the cluster with sample data and returns the output. `home`: a separate home folder. */
  async demo(home = "home") {
    const env = { ...process.env, XDG_STATE_HOME: path.join(this.data, home) };
    const { stdout } = await run(CHATTERBOX, ["demo", "--url", this.url], { timeout: 60_000, env });
    return stdout;
  }

  async status() {
    try {
      return JSON.parse(await this.ctl("status", "--json"));
    } catch (error) {
      // Without a quorum, `status` prints the state and exits with 1.
      if (error.stdout) return JSON.parse(error.stdout);
      throw error;
    }
  }

  /** Waits for a leader and returns its name, such as `r1`. */
  async leader() {
    for (let attempt = 0; attempt < 200; attempt += 1) {
      const status = await this.status();
      const leader = status.replicas.find((replica) => replica.role === "leader");
      if (leader && status.quorum) return leader.name;
      await sleep(50);
    }
    throw new Error("no leader within 10 s");
  }

  /** The replicas that do not lead. */
  async followers() {
    if (this.replicas.length === 1) throw new Error("no followers: start the cluster with `replicas: 3`");
    const leader = await this.leader();
    return this.replicas.filter((name) => name !== leader);
  }

  /** Kills a process, which the supervisor restarts. */
  kill(name) {
    return this.ctl("kill", name);
  }

  /** Pauses the supervisor, so that killed processes are not restarted until `resumeRestarts`. */
  async pauseRestarts() {
    this.paused_supervisor = (await this.state()).supervisor;
    process.kill(this.paused_supervisor, "SIGSTOP");
    await waitForStop(this.paused_supervisor);
  }

  resumeRestarts() {
    if (this.paused_supervisor !== undefined) process.kill(this.paused_supervisor, "SIGCONT");
    this.paused_supervisor = undefined;
  }

  /**
   * Ends processes and keeps them down until `revive`.
   * @type {(names: string[], signal?: NodeJS.Signals) => Promise<void>}
   */
  async halt(names, signal = "SIGKILL") {
    await this.pauseRestarts();
    const { processes } = await this.state();
    const pids = names.map((name) => processes.find((one) => one.name === name).pid);
    for (const pid of pids) process.kill(pid, signal);
    for (const pid of pids) await waitForExit(pid);
  }

  /** Lets the supervisor restart what `halt` has ended, and waits until each gateway is ready. */
  async revive() {
    this.resumeRestarts();
    for (const url of this.urls)
      await until(`${url} to be ready`, async () => {
        const response = await fetch(`${url}/health/ready`).catch(() => undefined);
        await response?.body?.cancel();
        return response?.status === 200;
      });
  }

  /** Stops all processes gracefully, and starts them with the current `env`. */
  async restart() {
    await this.ctl("down");
    await this.ctl("up", "--port", String(this.port));
  }

  /** Kills all processes at once, including the supervisor. */
  async killAll() {
    const { supervisor } = await this.state();
    await this.pauseRestarts();
    // The state file may lack a process that was just restarted.
    const pids = [...(await childrenOf(supervisor)), supervisor];
    for (const pid of pids) process.kill(pid, "SIGKILL");
    this.paused_supervisor = undefined;
    for (const pid of pids) await waitForExit(pid);
  }

  /** Kills all processes, and starts them again. */
  async crash() {
    await this.killAll();
    await this.ctl("up", "--port", String(this.port));
  }

  /** The processes of the cluster, from the supervisor's state file. */
  async state() {
    return JSON.parse(await readFile(path.join(this.data, "cluster.json"), "utf8"));
  }

  /** Makes a process hang until `resume`. */
  pause(name) {
    return this.ctl("pause", name);
  }

  resume(name) {
    return this.ctl("resume", name);
  }

  /** Starts one more replica, which joins as a standby. */
  async addStandby() {
    const { membership } = await this.state();
    const listen = `127.0.0.1:${this.port + 19}`;
    this.standby = spawn(CHATTERBOX, ["replica"], {
      env: {
        ...process.env,
        CHATTERBOX_REPLICA_LISTEN: listen,
        CHATTERBOX_REPLICA_ADVERTISE: listen,
        CHATTERBOX_REPLICA_DATA: path.join(this.data, "standby"),
        CHATTERBOX_REPLICA_MEMBERSHIP: `http://${membership}`,
        // `chatterbox up` creates one certificate for all replicas.
        CHATTERBOX_REPLICA_TLS: path.join(this.data, "tls", "replica"),
      },
      stdio: "ignore",
    });
  }

  /**
   * Starts a gateway outside the supervisor, which competes for the lease on jobs. Returns a function that kills it.
   * @returns {Promise<() => Promise<void>>}
   */
  async addGateway(env = {}) {
    const gateway = spawn(this.program, ["gateway"], {
      env: {
        ...this.#environment(),
        CHATTERBOX_GATEWAY_LISTEN: `127.0.0.1:${this.port + 18}`,
        CHATTERBOX_GATEWAY_MEMBERSHIP: `http://${(await this.state()).membership}`,
        CHATTERBOX_GATEWAY_TLS: path.join(this.data, "tls", "gateway"),
        ...env,
      },
      stdio: "ignore",
    });
    const ended = once(gateway, "exit");
    return async () => {
      gateway.kill("SIGKILL");
      await ended;
    };
  }

  /** Stops the cluster and deletes its data. Fails if the deep check finds damage or a difference. */
  async stop() {
    this.resumeRestarts();
    if (this.standby !== undefined) {
      const ended = once(this.standby, "exit");
      this.standby.kill();
      await ended;
    }
    await this.ctl("down").catch(() => undefined);
    try {
      if (this.deepCheck) await this.checkFiles();
    } finally {
      await rm(this.data, { recursive: true, force: true });
    }
  }

  /** Runs the deep check on the files of the stopped replicas, which needs no quorum. */
  async checkFiles() {
    const directories = [...this.replicas, "standby"].map((name) => path.join(this.data, name));
    // A replica that was removed from the cluster has no log.
    const disks = directories.filter((directory) => existsSync(path.join(directory, "log.db")));
    if (disks.length === 0) throw new Error(`the deep check finds no replica in ${this.data}`);
    try {
      await this.ctl("verify", "--deep", ...disks.flatMap((directory) => ["--stopped", directory]));
    } catch (error) {
      const output = `${error.stdout}${error.message}`;
      throw new Error(`the deep check at the end of the cluster failed:\n${output}`, { cause: error });
    }
  }
}

/**
 * Calls `work` with a new cluster of three replicas, and removes it afterwards. Only the send limit differs from
 * production. The variable PORT sets the first port.
 * @type {<T>(program: string, work: (cluster: Cluster) => T) => Promise<Awaited<T>>}
 */
export async function withLoadCluster(program, work) {
  const port = Number(process.env.PORT ?? 1450);
  const cluster = await Cluster.start({ program, port, replicas: 3, production: true, env: NO_SEND_LIMIT });
  try {
    return await work(cluster);
  } finally {
    await cluster.stop();
  }
}
