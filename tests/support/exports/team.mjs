// A cluster with an owner and a folder for exports, for tests of `chatterbox import` and `chatterbox export`.

import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after } from "node:test";

import { CHATTERBOX, Cluster } from "../cluster.mjs";
import { PASSWORD } from "../../browser/src/page.mjs";
import { readZip, writeContent } from "./archive.mjs";
import { Command } from "../command.mjs";
import { Member } from "./member.mjs";
import { SlackExport } from "./slack.mjs";

/** @typedef {Record<string, any>} Json */
/** @typedef {SlackExport | import("./mattermost.mjs").MattermostExport} Source */

const SETTINGS = {
  CHATTERBOX_GATEWAY_SIGN_INS_PER_MINUTE: "100000",
  CHATTERBOX_GATEWAY_SIGN_INS_PER_MINUTE_ADDRESS: "100000",
};

/** What an import that finds nothing new reports as `added`. */
export const NOTHING = { people: 0, rooms: 0, messages: 0, replies: 0, reactions: 0, files: 0 };

/** @type {(object: Json, ...names: string[]) => Json} */
export const pick = (object, ...names) => Object.fromEntries(names.map((name) => [name, object[name]]));

/** What a report says that the export contains. @type {(report: Json) => Json} */
export const countsOf = (report) => pick(report, ...Object.keys(NOTHING), "skipped");

/** The reasons of a report's findings, sorted. @type {(report: Json) => string[]} */
export const reasonsOf = (report) => report.findings.map((finding) => finding.reason).sort();

export class MovingTeam {
  /** @type {Member} */
  owner;
  #paths = 0;
  /** @type {Command[]} */
  #commands = [];

  /**
   * It is stopped after the test `t`, or else after the tests of the file. `owner: null` leaves the cluster
   * without accounts. Further options are those of `Cluster.start`.
   * @param {{t?: import("node:test").TestContext, owner?: string | null, env?: Json | Function, replicas?: number}} [options]
   */
  static async start({ t, owner = "Owner", env = {}, ...options } = {}) {
    const team = new MovingTeam();
    team.folder = await mkdtemp(path.join(tmpdir(), "chatterbox-exports-"));
    const stop = async () => {
      await Promise.all(team.#commands.map((command) => command.kill()));
      await rm(team.folder, { recursive: true, force: true });
      await team.cluster?.stop();
    };
    if (t === undefined) after(stop);
    else t.after(stop);
    const settings = (cluster) => ({ ...SETTINGS, ...(typeof env === "function" ? env(cluster) : env) });
    team.cluster = await Cluster.start({ ...options, env: settings });
    if (owner !== null) team.owner = await team.signUp(owner);
    return team;
  }

  /** A path that nothing has yet. */
  path(name = "export.zip") {
    this.#paths += 1;
    return path.join(this.folder, `${this.#paths}-${name}`);
  }

  /** Returns the path of the new file. @type {(name: string, content: string | Buffer) => Promise<string>} */
  write(name, content) {
    return writeContent(this.path(name), content);
  }

  /** Starts `chatterbox` with these words. @type {(...words: string[]) => Command} */
  run(...words) {
    this.#commands.push(new Command(CHATTERBOX, [...words, "--data", this.cluster.data]));
    return this.#commands.at(-1);
  }

  /** Packs an export and starts its import. @type {(source: Source, ...flags: string[]) => Promise<Command>} */
  async begin(source, ...flags) {
    const format = source instanceof SlackExport ? "slack" : "mattermost";
    return this.run("import", format, await source.writeZip(this.path()), ...flags);
  }

  /** The report of an import that succeeds. @type {(source: Source, ...flags: string[]) => Promise<Json>} */
  async import(source, ...flags) {
    return (await this.begin(source, "--json", ...flags)).report();
  }

  /** Imports, and makes sure that the check passes. @type {(source: Source, ...flags: string[]) => Promise<Json>} */
  async move(source, ...flags) {
    const report = await this.import(source, ...flags);
    const check = await this.import(source, ...flags, "--check");
    assert.deepEqual([check.missing, check.added, countsOf(check)], [0, NOTHING, countsOf(report)]);
    return report;
  }

  /** @type {(...flags: string[]) => Promise<{file: string, report: Json, files: Map<string, Buffer>}>} */
  async export(...flags) {
    const file = this.path();
    const report = await this.run("export", file, "--json", ...flags).report();
    return { file, report, files: await readZip(file) };
  }

  visitor() {
    return new Member(this.cluster.url);
  }

  /** @type {(name: string, role?: string) => Promise<Member>} */
  async signUp(name, role) {
    const member = this.visitor();
    const { user } = await member.ok("POST", "/sign-up", { name, password: PASSWORD });
    if (role !== undefined) await this.owner.ok("PATCH", `/people/${user.id}`, { role });
    return member;
  }

  /** Signs in as an imported person, by a link of the owner. @type {(name: string) => Promise<Member>} */
  async claim(name) {
    const request = { people: [(await this.owner.person(name)).id], mail: false, language: "en" };
    const { links } = await this.owner.ok("POST", "/unclaimed/links", request);
    const member = this.visitor();
    await member.ok("POST", "/sign-in/password", { link: links[0].secret, password: PASSWORD });
    assert.equal(await member.signIn(name, PASSWORD), "signed_in");
    return member;
  }

  /** What any import changes, as far as the owner sees it. */
  async fingerprint() {
    const paths = ["/people", "/rooms", "/emoji", "/storage", "/audit"];
    return Promise.all(paths.map((one) => this.owner.ok("GET", one)));
  }

  /** The entries of the audit log with this action, the newest first. @type {(action: string) => Promise<Json[]>} */
  async audit(action) {
    return (await this.owner.ok("GET", `/audit?action=${action}`)).entries;
  }
}
