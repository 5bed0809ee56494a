// A real Active Directory domain controller: Samba, serving only LDAP. Its ports are fixed, so each
// instance gets its own loopback address.

import { execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

import { issueCertificate } from "./authority.mjs";
import { reservePorts } from "../cluster.mjs";
import * as ldif from "./ldif.mjs";
import { findProgram, skipFile } from "../not-run.mjs";

/** @typedef {import("./ldif.mjs").Attributes} Attributes */

const run = promisify(execFile);
const DOMAIN = "DC=corp,DC=test";
const ALREADY_EXISTS = 68;

/** The password of every user. */
export const SAMBA_PASSWORD = "Staple-of-the-domain-1";

/** The `env` of a cluster whose gateways may reach Samba. */
export const SAMBA_ENV = { CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.0/8" };

/** Ends the test file as not run if Samba cannot start here. Call it before anything is started. */
export async function needSamba() {
  const programs = ["samba", "samba-tool", "ldapmodify", "openssl"];
  if (!programs.every(findProgram) || !existsSync("/usr/share/samba/setup")) {
    await skipFile("Samba is not installed (make setup FOR=sso)");
  }
  if (process.getuid() !== 0) await skipFile("a Samba domain controller needs root");
}

export class Samba {
  /** Contains the users. Groups are outside it, as in many real domains. */
  baseDn = `OU=People,${DOMAIN}`;
  /** The service account: an ordinary user without extra rights. */
  bindDn = `CN=chat,CN=Users,${DOMAIN}`;
  bindPassword = `Service-1-${randomUUID()}`;
  #adminPassword = `Admin-1-${randomUUID()}`;
  #folder;
  #process;

  /**
   * Provisions the domain CORP (corp.test), which is slow: share one instance between tests.
   * @param {{people?: Record<string, Attributes>, groups?: Record<string, string[]>}} [options]
   */
  static async start({ people = {}, groups = {} } = {}) {
    const samba = new Samba();
    const unique = await reservePorts();
    samba.address = `127.${unique >> 8}.${unique & 255}.1`;
    samba.url = `ldaps://${samba.address}`;
    samba.startTlsUrl = `ldap://${samba.address}`;
    await samba.#provision();
    await samba.up();
    await samba.modify(
      ldif.add(samba.baseDn, { objectClass: "organizationalUnit" }),
      ldif.add(samba.bindDn, user("chat", samba.bindPassword)),
    );
    await samba.addPeople(people);
    for (const [name, members] of Object.entries(groups)) await samba.setGroup(name, members);
    return samba;
  }

  /** Stops the server and deletes its data. */
  async stop() {
    await this.down();
    await rm(this.#folder, { recursive: true, force: true });
  }

  /** Stops the server until `up`. */
  async down() {
    const running = this.#process;
    this.#process = undefined;
    if (running === undefined) return;
    running.kill("SIGKILL");
    await once(running, "exit");
  }

  /** `generatedCertificate`: Samba makes its own certificate, as it does by default. */
  async up({ generatedCertificate = false } = {}) {
    if (this.#process !== undefined) return;
    const files = generatedCertificate ? [] : ["key", "cert", "ca"];
    const tls = files.map((name) => `--option=tls ${name}file=${this.#folder}/${name}.pem`);
    const args = ["-s", this.#config, "--interactive", "--model=single", ...tls];
    const server = spawn(findProgram("samba"), args);
    const kill = () => server.kill("SIGKILL");
    process.once("exit", kill);
    server.once("exit", () => process.off("exit", kill));
    let log = "";
    for (const output of [server.stdout, server.stderr]) {
      output.on("data", (data) => {
        log += data;
      });
    }
    const answers = () =>
      this.#client("ldapsearch", "-H", this.startTlsUrl, "-b", "", "-s", "base").then(Boolean, () => false);
    while (!(await answers())) {
      if ((server.exitCode ?? server.signalCode) !== null) throw new Error(`Samba has exited: ${log}`);
      await sleep(100);
    }
    this.#process = server;
  }

  /** A file that Samba generated, in PEM. @param {"ca" | "cert"} name */
  generated(name) {
    return readFile(`${this.#folder}/private/tls/${name}.pem`, "utf8");
  }

  /** The `provider` of `POST /api/v1/providers`, like the web app's preset. @param {Record<string, any>} [changes] */
  settings({ directory, ...changes } = {}) {
    return {
      name: "Active Directory",
      enabled: true,
      creates_accounts: true,
      trusts_addresses: true,
      default_role: "member",
      secret: this.bindPassword,
      certificate: this.certificate,
      ...changes,
      directory: {
        url: this.url,
        bind_dn: this.bindDn,
        base_dn: this.baseDn,
        filter:
          "(&(objectCategory=person)(objectClass=user)(!(userAccountControl:1.2.840.113556.1.4.803:=2)))",
        login_attribute: "sAMAccountName",
        id_attribute: "objectGUID",
        name_attribute: "displayName",
        compare_minutes: 0,
        ...directory,
      },
    };
  }

  /** @param {string} login */
  dn(login) {
    return `CN=${ldif.escapeDn(login)},${this.baseDn}`;
  }

  /** @param {string} name */
  groupDn(name) {
    return `CN=${ldif.escapeDn(name)},CN=Users,${DOMAIN}`;
  }

  /** @param {Record<string, Attributes>} people by login, with attributes such as `displayName` and `mail` */
  addPeople(people) {
    const records = Object.entries(people).map(([login, attributes]) =>
      ldif.add(this.dn(login), { ...user(login, SAMBA_PASSWORD), ...attributes }),
    );
    return this.modify(...records);
  }

  /** Replaces attributes of a user. @type {(login: string, to: Attributes) => Promise<void>} */
  change(login, to) {
    return this.modify(ldif.replace(this.dn(login), to));
  }

  /** @param {string} login */
  disable(login) {
    return this.tool("user", "disable", login);
  }

  /** @param {string} login */
  expire(login) {
    return this.tool("user", "setexpiry", login, "--days=0");
  }

  /** @param {string} login */
  remove(login) {
    return this.modify(ldif.remove(this.dn(login)));
  }

  /**
   * Creates a group or replaces its members, which are users and other groups.
   * @type {(name: string, logins: string[], groups?: string[]) => Promise<void>}
   */
  async setGroup(name, logins, groups = []) {
    const dn = this.groupDn(name);
    await this.modify(ldif.add(dn, { objectClass: "group", sAMAccountName: name })).catch((error) => {
      if (error.code !== ALREADY_EXISTS) throw error;
    });
    const member = [...logins.map((one) => this.dn(one)), ...groups.map((one) => this.groupDn(one))];
    await this.modify(ldif.replace(dn, { member }));
  }

  /** Runs `samba-tool` on the domain's database. @param {...string} args */
  async tool(...args) {
    await run("samba-tool", [...args, "-s", this.#config, "-H", `${this.#folder}/private/sam.ldb`]);
  }

  /** Applies LDIF records as the domain's administrator. @param {...string} records */
  async modify(...records) {
    const admin = ["-D", `CN=Administrator,CN=Users,${DOMAIN}`, "-w", this.#adminPassword];
    const running = this.#client("ldapmodify", "-H", this.url, ...admin);
    running.child.stdin.end(records.join(""));
    await running;
  }

  get #config() {
    return `${this.#folder}/etc/smb.conf`;
  }

  /** @param {string} program @param {...string} args */
  #client(program, ...args) {
    return run(program, ["-x", ...args], { env: { ...process.env, LDAPTLS_CACERT: this.certificateFile } });
  }

  async #provision() {
    const folder = await mkdtemp(path.join(tmpdir(), "chatterbox-samba-"));
    const { authority, cert, key } = await issueCertificate(`IP:${this.address}`);
    this.#folder = folder;
    this.certificate = authority;
    this.certificateFile = `${folder}/ca.pem`;
    await writeFile(this.certificateFile, authority);
    await writeFile(`${folder}/cert.pem`, cert);
    await writeFile(`${folder}/key.pem`, key, { mode: 0o600 });
    // An empty file keeps the machine's own smb.conf out.
    await mkdir(path.dirname(this.#config));
    await writeFile(this.#config, "");
    const options = [
      `interfaces=${this.address}/8`,
      "bind interfaces only=yes",
      "server services=ldap",
      `pid directory=${folder}/run`,
      `ncalrpc dir=${folder}/ncalrpc`,
      `log file=${folder}/log`,
    ];
    await run("samba-tool", [
      ...["domain", "provision", "-s", this.#config, `--targetdir=${folder}`],
      ...["--realm=CORP.TEST", "--domain=CORP", "--server-role=dc", "--dns-backend=NONE"],
      ...["--host-name=dc1", `--host-ip=${this.address}`, `--adminpass=${this.#adminPassword}`],
      ...options.map((option) => `--option=${option}`),
    ]);
  }
}

/** An enabled user. @type {(login: string, password: string) => Attributes} */
function user(login, password) {
  return {
    objectClass: "user",
    sAMAccountName: login,
    userPrincipalName: `${login}@corp.test`,
    displayName: login,
    userAccountControl: "512",
    unicodePwd: Buffer.from(`"${password}"`, "utf16le"),
  };
}
