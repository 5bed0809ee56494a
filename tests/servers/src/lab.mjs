// A lab of hosts with systemd, a DNS server, an ACME CA and a browser on a private network. It runs only under
// tests/servers/isolate.sh. See docs/test-suites.md for an example.

import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { test } from "node:test";

import { findChromium, launch } from "../../browser/src/page.mjs";
import { CHATTERBOX } from "../../support/cluster.mjs";
import { Dns } from "./dns.mjs";
import { Host } from "./host.mjs";
import { addressOf, createNetwork, TEST_ADDRESS } from "./network.mjs";
import { debianPackage, ROOT } from "./package.mjs";
import { CA_HOST, Pebble } from "./pebble.mjs";
import { sh } from "./shell.mjs";

export const DOMAIN = "chat.example.org";
export const URL = `https://${DOMAIN}`;

const OUTPUT = path.join(ROOT, "target/servers/logs");
const CLOCK_LIBRARY = path.join(ROOT, "target/debug/deps/libinterpose.so");
const ACME_CA = "/etc/ssl/pebble.crt";
const FIRST_HOST = 11;

/**
 * @typedef {object} Options
 * @property {number} [validitySeconds] the lifetime of Pebble's certificates
 * @property {boolean} [rotates] whether DNS responses change their order
 * @property {boolean} [clocks] whether `Host.setClock` works
 */

export class Lab {
  /** Includes destroyed hosts. @type {Host[]} */
  hosts = [];
  #browsers = [];

  /** One lab can run at a time in a process. @param {Options} [options] */
  static async start({ validitySeconds, rotates = true, clocks = false } = {}) {
    assert.ok(process.env.LAB_CGROUP, "run this with tests/servers/isolate.sh");
    if (!existsSync("/run/netns/switch")) await createNetwork();
    const lab = Object.assign(new Lab(), { clocks, directory: mkdtempSync("/run/lab-") });
    await sh(`mount -t tmpfs tmpfs "$1"`, lab.directory);
    lab.dns = new Dns(lab.directory, { rotates });
    await lab.dns.set(CA_HOST, [TEST_ADDRESS]);
    lab.ca = await Pebble.start(lab.directory, { validitySeconds });
    /** The options of `chatterbox up` that select the lab's CA. */
    lab.acme = `--acme-directory ${lab.ca.directoryUrl} --acme-ca ${ACME_CA}`;
    return lab;
  }

  /**
   * Boots a new host, gives it the DNS record NAME.example.org, and installs the package of `CHATTERBOX`.
   * @param {string} name
   * @param {{address?: string, install?: boolean, diskMib?: number}} [options] `address`: that of a host that is off
   */
  async addHost(name, { address = addressOf(FIRST_HOST + this.hosts.length), install = true, diskMib } = {}) {
    const host = new Host(this.directory, name, address);
    const previous = this.hostAt(address);
    this.hosts.push(host);
    await previous?.unplug();
    await host.create(this.clocks ? CLOCK_LIBRARY : undefined);
    if (diskMib !== undefined)
      await sh(`mount --mkdir -t tmpfs -o size=${diskMib}m tmpfs "$1"`, host.path("/var/lib/chatterbox"));
    host.write(ACME_CA, this.ca.endpointCertificate);
    await this.dns.set(`${name}.example.org`, [address]);
    await host.powerOn();
    if (install) await host.install(await debianPackage(CHATTERBOX));
    return host;
  }

  /** Gives `DOMAIN` one A record per host. @param {Host[]} hosts */
  publish(hosts) {
    return this.dns.set(
      DOMAIN,
      hosts.map((host) => host.address),
    );
  }

  /** The latest host with this IP address. @param {string} address */
  hostAt(address) {
    return this.hosts.findLast((host) => host.address === address);
  }

  /** The `connection` option of a `Client` that reaches `DOMAIN` at this host only. @param {Host} host */
  connectionTo(host) {
    const lookup = (_name, _options, found) => found(null, [{ address: host.address, family: 4 }]);
    // A pooled connection could lead to another host.
    return { ca: this.ca.root, lookup, autoSelectFamily: true, agent: false };
  }

  /** Creates an NSS database that trusts `root`, as HOME/.pki/nssdb of a new home directory. Returns its path. */
  async certificateStore(root = this.ca.root) {
    const store = path.join(mkdtempSync(path.join(this.directory, "home-")), ".pki/nssdb");
    const trust = `mkdir -p "$1" && certutil -d "sql:$1" -N --empty-password
      echo "$2" | certutil -d "sql:$1" -A -n lab -t C,,`;
    await sh(trust, store, root);
    return store;
  }

  /** Starts a Chromium that has `root` in its certificate store, and checks certificates as usual. */
  async browser(root = this.ca.root) {
    const home = path.resolve(await this.certificateStore(root), "../..");
    const browser = await launch(findChromium({ full: true }), {
      PATH: process.env.PATH,
      HOME: home,
      TMPDIR: home,
    });
    this.#browsers.push(browser);
    return browser;
  }

  /** Removes the lab, and saves the logs of the hosts and the CA in target/servers/logs/NAME. */
  async stop(name = "lab") {
    const output = path.join(OUTPUT, name.replace(/\W+/g, "-").slice(0, 80));
    await sh(`rm -rf "$1"`, output);
    mkdirSync(output, { recursive: true });
    for (const browser of this.#browsers) await browser.close();
    for (const host of this.hosts) {
      writeFileSync(path.join(output, `${host.name}-${host.id}.log`), await host.logs());
      await host.unplug();
    }
    writeFileSync(path.join(output, "pebble.log"), await this.ca.stop());
    await this.dns.stop();
    await sh(`umount --recursive --lazy "$1"`, this.directory);
  }
}

/** Declares a test with a lab of its own. @type {(name: string, options: Options, run: (lab: Lab, t: import("node:test").TestContext) => Promise<void>) => void} */
export function labTest(name, options, run) {
  test(name, async (t) => {
    const lab = await Lab.start(options);
    t.after(() => lab.stop(name));
    await run(lab, t);
  });
}
