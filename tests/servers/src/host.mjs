// A host of the lab: a container that boots systemd from a copy-on-write view of this machine. Its disk is in memory.

import assert from "node:assert/strict";
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

import { eventually, until } from "../../support/waiting.mjs";
import { connect, disconnect, readdress, setFirewall, TEST_ADDRESS } from "./network.mjs";
import { sh, start } from "./shell.mjs";

const PATH = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Where a host with a movable clock has the library of tests/support/interpose, and its offset. */
const CLOCK_ENV = { LD_PRELOAD: "/opt/interpose.so", INTERPOSE_CLOCK: "/opt/clock" };

/** Removes what belongs to this machine: its services, its identity and any installation of Chatterbox. */
const PREPARE_ROOT = `
  cd "$1"
  mkdir changes work root
  mount -t overlay overlay -o lowerdir=/,upperdir=changes,workdir=work root
  cd root
  rm -rf etc/systemd/system/* etc/rc?.d/* etc/fstab etc/resolv.conf etc/machine-id var/lib/dbus/machine-id \\
    usr/sbin/policy-rc.d var/log/journal/* var/lib/chatterbox etc/chatterbox etc/default/chatterbox \\
    var/lib/systemd/deb-systemd-helper-enabled var/lib/man-db/auto-update
  mkdir -p var/log/journal
  for unit in timers.target getty.target console-getty.service systemd-logind.service systemd-tmpfiles-setup.service; do
    ln -s /dev/null "etc/systemd/system/$unit"
  done
  tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
  echo "$2" >etc/hostname
  printf '127.0.0.1 localhost\\n127.0.1.1 %s\\n' "$2" >etc/hosts
  echo "nameserver ${TEST_ADDRESS}" >etc/resolv.conf`;

export class Host {
  static #count = 0;
  /** The process id of the host's systemd, while the host runs. @type {number | undefined} */
  #init;
  #container;
  /** The environment of every command. */
  env = {};
  #isConnected = false;

  /** @type {(directory: string, name: string, address: string) => Host} */
  constructor(directory, name, address) {
    Object.assign(this, { name, address, id: `host${++Host.#count}` });
    this.directory = path.join(directory, this.id);
    this.cgroup = `/sys/fs/cgroup/${process.env.LAB_CGROUP}/${this.id}`;
  }

  /** @param {string} [clockLibrary] makes the wall clock movable */
  async create(clockLibrary) {
    mkdirSync(this.directory);
    await sh(PREPARE_ROOT, this.directory, this.name);
    await connect(this.id, this.address);
    this.#isConnected = true;
    if (clockLibrary === undefined) return;
    copyFileSync(clockLibrary, this.path(CLOCK_ENV.LD_PRELOAD));
    this.write(CLOCK_ENV.INTERPOSE_CLOCK, Buffer.alloc(16));
    const settings = Object.entries(CLOCK_ENV).map(([name, value]) => `Environment=${name}=${value}\n`);
    this.write("/etc/systemd/system/chatterbox.service.d/clock.conf", `[Service]\n${settings.join("")}`);
    this.env = CLOCK_ENV;
  }

  get isRunning() {
    return this.#init !== undefined;
  }

  /** The path at which the test finds a file of the host. @param {string} file */
  path(file) {
    return path.join(this.directory, "root", file);
  }

  /** @type {(file: string, content: string | Buffer) => void} */
  write(file, content) {
    mkdirSync(path.dirname(this.path(file)), { recursive: true });
    writeFileSync(this.path(file), content);
  }

  /** Copies a file of this machine to the host. @type {(source: string, file: string) => void} */
  copy(source, file) {
    copyFileSync(source, this.path(file));
  }

  /** Moves the time of Chatterbox's unit and of commands. @param {number} aheadMs */
  setClock(aheadMs) {
    const offset = Buffer.alloc(16);
    offset.writeBigInt64LE(BigInt(aheadMs));
    offset.writeBigInt64LE(BigInt(Math.max(0, aheadMs)), 8);
    // In place, because the processes have mapped the file.
    writeFileSync(this.path(CLOCK_ENV.INTERPOSE_CLOCK), offset, { flag: "r+" });
  }

  // Commands

  /**
   * Starts a shell command as root. `killAll` kills it with its child processes.
   * @type {(command: string, options?: {input?: string, env?: Record<string, string>}) => ReturnType<start> & {killAll(): void}}
   */
  start(command, { input, env } = {}) {
    assert.ok(this.isRunning, `${this.name} is off`);
    const variables = Object.entries({ PATH, HOME: "/root", ...this.env, ...env }).map((pair) =>
      pair.join("="),
    );
    const enter = ["nsenter", `--target=${this.#init}`, "--all", "env", "-i", ...variables];
    const child = start([...enter, "sh", "-ec", command], { input, detached: true });
    const killAll = () => {
      if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid, "SIGKILL");
    };
    return Object.assign(child, { killAll });
  }

  /** Returns the exit status and output of a command. @param {Parameters<Host["start"]>} command */
  attempt(...command) {
    return this.start(...command).ended;
  }

  /** Returns the standard output, and fails unless the command succeeds. @param {Parameters<Host["start"]>} command */
  async run(...command) {
    const { status, stdout, output } = await this.attempt(...command);
    assert.equal(status, 0, `${this.name}: ${command[0]}\n${output}`);
    return stdout;
  }

  /** Installs or upgrades a Debian package, and returns the output. @param {string} file */
  install(file) {
    this.copy(file, "/opt/chatterbox.deb");
    return this.run("dpkg --force-confold --install /opt/chatterbox.deb && rm /opt/chatterbox.deb");
  }

  /** What `chatterbox status --json` prints, whatever its exit status. @returns {Promise<Record<string, any>>} */
  async status() {
    const { stdout, output } = await this.attempt("chatterbox status --json");
    assert.match(stdout, /^\{/, `${this.name}: chatterbox status\n${output}`);
    return JSON.parse(stdout);
  }

  /** The journal and Chatterbox's log files. Also works while the host is off. */
  logs() {
    const script = `journalctl --quiet --directory "$1/var/log/journal" --output short-precise
      find "$1/var/lib/chatterbox" "$1/srv" -name '*.log' -exec tail -v -n 5000 {} + 2>&1 || true`;
    return sh(script, this.path("/"));
  }

  // Faults

  /** Replaces the firewall; without rules, opens it. @param {Parameters<setFirewall>[1]} [rules] */
  async firewall(rules = {}) {
    await setFirewall(this.id, rules);
  }

  /** Drops all packets to and from the other hosts. Browsers still reach this host. */
  isolate() {
    return this.firewall({
      input: [`ip saddr != ${TEST_ADDRESS} drop`],
      output: [`ip daddr != ${TEST_ADDRESS} drop`],
    });
  }

  /**
   * Kills all processes at once, and keeps the disk. The address then refuses connections, or with `silent`
   * drops every packet.
   */
  async powerOff({ silent = false } = {}) {
    if (silent) await this.firewall({ input: ["drop"], output: ["drop"] });
    if (!existsSync(this.cgroup)) return;
    this.#init = undefined;
    writeFileSync(`${this.cgroup}/cgroup.kill`, "1");
    await this.#container.ended;
    await eventually(() => sh(`find "$1" -depth -type d -delete`, this.cgroup));
  }

  /** Boots the host, which starts its enabled units. */
  async powerOn() {
    await this.firewall();
    mkdirSync(this.cgroup);
    const container = [
      ...["systemd-nspawn", "--quiet", "--boot", "--register=no", "--keep-unit", "--console=pipe"],
      ...["--resolv-conf=off", "--timezone=off", "--link-journal=no", `--hostname=${this.name}`],
      ...[
        `--machine=${this.id}`,
        `--directory=${this.path("/")}`,
        `--network-namespace-path=/run/netns/${this.id}`,
      ],
      ...["--", "systemd.unit=multi-user.target"],
    ];
    this.#container = start([
      "sh",
      "-ec",
      `echo $$ >${this.cgroup}/cgroup.procs; exec "$@"`,
      "sh",
      ...container,
    ]);
    const processes = `${this.cgroup}/payload/init.scope/cgroup.procs`;
    this.#init = await until(`${this.name} to boot`, async () => {
      if (this.#container.exitCode !== null) assert.fail((await this.#container.ended).output);
      return existsSync(processes) && Number.parseInt(readFileSync(processes, "utf8"), 10);
    });
    await eventually(() => this.run("systemctl is-active basic.target"));
  }

  /** @param {string} address */
  async moveTo(address) {
    this.address = address;
    await readdress(this.id, address);
  }

  /** Frees the host's IP address for another host. */
  async unplug() {
    if (!this.#isConnected) return;
    await this.powerOff();
    this.#isConnected = false;
    await disconnect(this.id);
  }
}
