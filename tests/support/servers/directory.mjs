// A real directory on loopback: OpenLDAP's slapd, with a certificate of its own authority.

import { execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

import { issueCertificate } from "./authority.mjs";
import { reservePorts } from "../cluster.mjs";
import * as ldif from "./ldif.mjs";
import { findProgram, skipFile } from "../not-run.mjs";

/** @typedef {import("./ldif.mjs").Attributes} Attributes */

const SUFFIX = "dc=example,dc=org";
const ROOT = `cn=root,${SUFFIX}`;

/** The password of every person who is given no other. */
export const DIRECTORY_PASSWORD = "staple of the directory";

/** Ends the test file as not run if OpenLDAP is missing. Call it before anything is started. */
export async function needDirectory() {
  const missing = ["slapd", "ldapmodify", "openssl"].find((program) => findProgram(program) === undefined);
  if (missing !== undefined) await skipFile(`${missing} is not installed`);
}

export class Directory {
  baseDn = `ou=people,${SUFFIX}`;
  bindDn = `cn=chat,${SUFFIX}`;
  bindPassword = `service-secret-${randomUUID()}`;
  #rootPassword = randomUUID();
  #folder;
  #process;

  /**
   * `people`: as in `addPeople`. `groups`: the logins of the members of each. `sizeLimit`: slapd's
   * setting; like Active Directory, the default gives more than 500 entries only in pages.
   * `tls: false` leaves only `startTlsUrl`, which then refuses StartTLS. `names`: of the certificate.
   * @param {{people?: Record<string, Attributes>, groups?: Record<string, string[]>, sizeLimit?: string,
   *   tls?: boolean, names?: string}} [options]
   */
  static async start({
    people = {},
    groups = {},
    sizeLimit = "size.soft=500 size.hard=500 size.prtotal=unlimited",
    tls = true,
    names,
  } = {}) {
    const directory = new Directory();
    const port = await reservePorts();
    directory.startTlsUrl = `ldap://127.0.0.1:${port}`;
    directory.url = tls ? `ldaps://127.0.0.1:${port + 1}` : directory.startTlsUrl;
    await directory.#configure(sizeLimit, tls, names);
    await directory.up();
    await directory.add({
      [SUFFIX]: { objectClass: ["dcObject", "organization"], o: "Example" },
      [directory.baseDn]: { objectClass: "organizationalUnit" },
      [`ou=groups,${SUFFIX}`]: { objectClass: "organizationalUnit" },
      [directory.bindDn]: { objectClass: "person", sn: "chat", userPassword: directory.bindPassword },
    });
    await directory.addPeople(people);
    for (const [name, members] of Object.entries(groups)) await directory.setGroup(name, members);
    return directory;
  }

  /** Ends the server and deletes its data. */
  async stop() {
    await this.down();
    await rm(this.#folder, { recursive: true, force: true });
  }

  /** Ends the server until `up`. */
  async down() {
    const running = this.#process;
    this.#process = undefined;
    if (running === undefined) return;
    running.kill("SIGKILL");
    await once(running, "exit");
  }

  async up() {
    if (this.#process !== undefined) return;
    const urls = [...new Set([this.url, this.startTlsUrl])].join(" ");
    const args = ["-d", "none", "-f", path.join(this.#folder, "slapd.conf"), "-h", urls];
    const server = spawn(findProgram("slapd"), args, { stdio: ["ignore", "ignore", "pipe"] });
    const kill = () => server.kill("SIGKILL");
    process.once("exit", kill);
    server.once("exit", () => process.off("exit", kill));
    let log = "";
    server.stderr.on("data", (data) => {
      log += data;
    });
    const answers = () => this.#run("ldapwhoami").then(Boolean, () => false);
    while (!(await answers())) {
      if (server.exitCode !== null) throw new Error(`slapd has ended: ${log}`);
      await sleep(20);
    }
    this.#process = server;
  }

  /** Makes the server hang until `resume`. */
  pause() {
    this.#process.kill("SIGSTOP");
  }

  resume() {
    this.#process.kill("SIGCONT");
  }

  /** The `provider` of `POST /api/v1/providers`. @param {Record<string, any>} [changes] */
  settings({ directory, ...changes } = {}) {
    return {
      name: "Directory",
      enabled: true,
      creates_accounts: true,
      default_role: "member",
      secret: this.bindPassword,
      certificate: this.certificate,
      ...changes,
      directory: {
        url: this.url,
        bind_dn: this.bindDn,
        base_dn: this.baseDn,
        compare_minutes: 0,
        ...directory,
      },
    };
  }

  /** @param {string} login */
  dn(login) {
    return `uid=${ldif.escapeDn(login)},${this.baseDn}`;
  }

  /** @param {string} name */
  groupDn(name) {
    return `cn=${ldif.escapeDn(name)},ou=groups,${SUFFIX}`;
  }

  /** @param {Record<string, Attributes>} people by login, with attributes such as `cn` and `mail` */
  addPeople(people) {
    const entries = Object.entries(people).map(([login, attributes]) => [
      this.dn(login),
      { objectClass: "inetOrgPerson", cn: login, sn: login, userPassword: DIRECTORY_PASSWORD, ...attributes },
    ]);
    return this.add(Object.fromEntries(entries));
  }

  /** @param {Record<string, Attributes>} entries by DN */
  add(entries) {
    return this.#modify(Object.entries(entries).map(([dn, attributes]) => ldif.add(dn, attributes)));
  }

  /** Replaces attributes of a person; `[]` removes one. @type {(login: string, to: Attributes) => Promise<void>} */
  change(login, to) {
    return this.#replace(this.dn(login), to);
  }

  /** Changes a login, and with it the DN. @type {(login: string, to: string) => Promise<void>} */
  rename(login, to) {
    return this.#modify([ldif.rename(this.dn(login), `uid=${ldif.escapeDn(to)}`)]);
  }

  /** A person who is added again has another `entryUUID`. @param {...string} logins */
  remove(...logins) {
    return this.#modify(logins.map((login) => ldif.remove(this.dn(login))));
  }

  /** Creates a group or replaces its members. @type {(name: string, logins: string[]) => Promise<void>} */
  async setGroup(name, logins) {
    const ALREADY_EXISTS = 68;
    const dn = this.groupDn(name);
    // The schema allows no group without a member.
    await this.add({ [dn]: { objectClass: "groupOfNames", member: this.bindDn } }).catch((error) => {
      if (error.code !== ALREADY_EXISTS) throw error;
    });
    await this.#replace(dn, { member: [this.bindDn, ...logins.map((login) => this.dn(login))] });
  }

  /** @type {(dn: string, to: Attributes) => Promise<void>} */
  #replace(dn, to) {
    return this.#modify([ldif.replace(dn, to)]);
  }

  /** @param {string[]} records in LDIF */
  async #modify(records) {
    const running = this.#run("ldapmodify");
    running.child.stdin.end(records.join(""));
    await running;
  }

  /** @param {string} client */
  #run(client) {
    const args = ["-x", "-H", this.startTlsUrl, "-D", ROOT, "-w", this.#rootPassword];
    return promisify(execFile)(client, args, { env: { ...process.env, LDAPNOINIT: "1" } });
  }

  /** @type {(sizeLimit: string, tls: boolean, names?: string) => Promise<void>} */
  async #configure(sizeLimit, tls, names) {
    const folder = await mkdtemp(path.join(tmpdir(), "chatterbox-directory-"));
    const { authority, cert, key } = await issueCertificate(names);
    this.#folder = folder;
    this.certificate = authority;
    const lines = [
      ...["core", "cosine", "inetorgperson", "nis"].map(
        (schema) => `include /etc/ldap/schema/${schema}.schema`,
      ),
      "modulepath /usr/lib/ldap",
      "moduleload back_mdb",
      "moduleload memberof",
      "moduleload ppolicy",
      ...(tls
        ? [`TLSCertificateFile "${folder}/cert.pem"`, `TLSCertificateKeyFile "${folder}/key.pem"`]
        : []),
      // As in Active Directory, a bind with a DN and an empty password succeeds.
      "allow bind_anon_dn",
      `sizelimit ${sizeLimit}`,
      "database mdb",
      `directory "${folder}/data"`,
      "dbnosync",
      `suffix "${SUFFIX}"`,
      `rootdn "${ROOT}"`,
      `rootpw ${this.#rootPassword}`,
      "access to attrs=userPassword by anonymous auth",
      "access to * by users read",
      "overlay memberof",
      "memberof-refint true",
    ];
    await mkdir(path.join(folder, "data"));
    await writeFile(path.join(folder, "cert.pem"), cert);
    await writeFile(path.join(folder, "key.pem"), key);
    await writeFile(path.join(folder, "slapd.conf"), `${lines.join("\n")}\n`);
  }
}
