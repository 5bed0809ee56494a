// A real coturn with the configuration that the manual recommends.

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";

import { reservePorts } from "../cluster.mjs";
import { Command } from "../command.mjs";
import { findProgram } from "../not-run.mjs";
import { until } from "../waiting.mjs";

const CONFIGURATION = path.resolve(import.meta.dirname, "../../../docker/turnserver.conf");
const LOOPBACK = "127.0.0.1";

export class Coturn {
  secret = "test-turn-secret";
  #directory;
  #server;

  /**
   * @param {object} [options]
   * @param {string} [options.address] where it listens and relays. Only on loopback does it relay to loopback.
   * @param {string} [options.publicAddress] the address of the NAT in front of it
   * @param {number} [options.port] by default a free one
   * @param {string[]} [options.settings] further lines of the configuration
   * @param {string[]} [options.wrapper] a command that runs it, such as `ip netns exec NAME`
   */
  static async start({
    address = LOOPBACK,
    publicAddress = address,
    port,
    settings = [],
    wrapper = [],
  } = {}) {
    const coturn = Object.assign(new Coturn(), { publicAddress, port: port ?? (await reservePorts()) });
    try {
      await coturn.#start(address, settings, wrapper);
    } catch (error) {
      await coturn.stop();
      throw error;
    }
    return coturn;
  }

  async #start(address, settings, wrapper) {
    const turnserver = findProgram("turnserver") ?? assert.fail("coturn is missing: make setup FOR=browser");
    this.#directory = await mkdtemp(path.join(tmpdir(), "chatterbox-coturn-"));
    const file = (name) => path.join(this.#directory, name);
    const lines = [
      await readFile(CONFIGURATION, "utf8"),
      `static-auth-secret=${this.secret}`,
      `relay-ip=${address}`,
      `external-ip=${this.publicAddress}/${address}`,
      ...[`listening-ip=${address}`, `listening-port=${this.port}`, "relay-threads=1"],
      ...[`pidfile=${file("pid")}`, `userdb=${file("users")}`, `log-file=${file("log")}`, "simple-log"],
      ...(address === LOOPBACK ? ["allow-loopback-peers"] : []),
      ...settings,
    ];
    await writeFile(file("turnserver.conf"), `${lines.join("\n")}\n`);
    const [program, ...args] = [...wrapper, turnserver, "-c", file("turnserver.conf")];
    this.#server = new Command(program, args);
    const listener = new RegExp(`:${this.port.toString(16).padStart(4, "0")} 0+:0000 `, "i");
    await until("coturn", async () => {
      if (!this.#server.running) assert.fail((await this.#server.ended).stdout);
      const sockets = (kind) =>
        readFile(`/proc/${this.#server.child.pid}/net/${kind}`, "utf8").catch(() => "");
      return listener.test(await sockets("udp")) && listener.test(await sockets("tcp"));
    });
  }

  get urls() {
    return ["udp", "tcp"].map(
      (transport) => `turn:${this.publicAddress}:${this.port}?transport=${transport}`,
    );
  }

  /** The gateway's settings, for `gatewayEnv`. */
  get settings() {
    return { turn_urls: this.urls.join(","), turn_secret: this.secret };
  }

  async stop() {
    await this.#server?.kill();
    if (this.#directory) await rm(this.#directory, { recursive: true, force: true });
  }
}
