// The archive of a team, in a directory or a bucket: its key, its archiver and restores from it.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { after } from "node:test";

import { CHATTERBOX, Cluster } from "../../support/cluster.mjs";
import { Command } from "../../support/command.mjs";
import { findProgram, skipFile } from "../../support/not-run.mjs";
import { SeaweedFs } from "../../support/servers/seaweedfs.mjs";
import { eventually, until } from "../../support/waiting.mjs";
import { lastSlot, newKey } from "./objects.mjs";

/** @typedef {import("../../support/client.mjs").Client} Client */
/** @typedef {import("../../support/team.mjs").Team} Team */

if (findProgram("age") === undefined) await skipFile("age is not installed");

/** Starts SeaweedFS for all tests of a file. Call it first, because it skips the file without SeaweedFS. */
export async function startBucket() {
  if (findProgram("weed") === undefined) await skipFile("SeaweedFS is not installed");
  const bucket = await SeaweedFs.start();
  after(() => bucket.stop());
  return bucket;
}

export class Archive {
  /** The archiver that was started last. @type {Command | undefined} */
  archiver;
  /** More variables for the commands. @type {Record<string, string>} */
  env = {};
  /** The binary that runs the commands. */
  program = CHATTERBOX;

  /**
   * @param {Team} team stops everything that this archive starts
   * @param {{bucket?: SeaweedFs, key?: import("./objects.mjs").Key}} [options] a directory by default
   */
  constructor(team, { bucket, key = newKey(team.path("key.txt")) } = {}) {
    Object.assign(this, { team, bucket, key });
    this.folder = bucket ? randomUUID() : team.path("archive");
    this.location = bucket?.url(this.folder) ?? this.folder;
  }

  /** Starts `chatterbox` with the bucket's credentials. @type {(...args: string[]) => Command} */
  run(...args) {
    const command = new Command(this.program, args, {
      env: { ...process.env, ...this.bucket?.env, ...this.env },
    });
    this.team.onStop(() => command.kill());
    return command;
  }

  /** Starts an archiver. @type {(...options: string[]) => Command} */
  start(...options) {
    const target = ["--to", this.location, "--recipient", this.key.recipient];
    const directories = ["--data", this.team.cluster.data, "--work", this.team.path("work")];
    this.archiver = this.run("archive", "run", ...target, ...directories, ...options);
    return this.archiver;
  }

  stop(signal = "SIGTERM") {
    return this.archiver.kill(signal);
  }

  /** The sorted names of all objects, such as `CLUSTER_ID/log/…`. @returns {Promise<string[]>} */
  async names() {
    const paths = await (this.bucket?.keys(this.folder) ?? filesBelow(this.folder));
    return paths.map((one) => path.relative(this.folder, one)).sort();
  }

  /** @type {(name: string) => Promise<Buffer>} */
  read(name) {
    const object = path.join(this.folder, name);
    return this.bucket?.read(object) ?? readFile(object);
  }

  /** Decrypts an object with the `age` tool. @type {(name: string) => Promise<Buffer>} */
  async decrypt(name) {
    const options = { input: await this.read(name), maxBuffer: Infinity };
    return execFileSync("age", ["--decrypt", "--identity", this.key.identity], options);
  }

  /** Waits until the archive reaches a slot, such as that of a message, or else has a base backup. */
  async archived({ slot } = { slot: 1 }) {
    assert.ok(slot > 0, "expected an object with a slot");
    const { cluster_id: id } = await this.team.cluster.status();
    await until(`slot ${slot} in the archive`, async () => {
      if (this.archiver?.running === false) assert.fail((await this.archiver.ended).stderr);
      return lastSlot((await this.names()).filter((name) => name.startsWith(id))) >= slot;
    });
  }

  /** Waits until the cluster reports the archive as verified up to a slot, and returns that status. */
  healthy({ slot } = { slot: 1 }) {
    return until(`a healthy archive at slot ${slot}`, async () => {
      const { archive } = (await this.team.cluster.status()).backups;
      return archive?.slot >= slot && archive.verified_ms && !archive.problem && archive;
    });
  }

  /** Waits until the cluster reports the archive as broken for this reason. @param {RegExp} reason */
  async broken(reason) {
    const { issues } = await until(`a problem that matches ${reason}`, async () => {
      const status = await this.team.cluster.status();
      return reason.test(status.backups.archive?.problem ?? "") && status;
    });
    const issue = issues.find(({ message }) => reason.test(message));
    assert.match(issue.remedy, /backup-reference\.md/);
    assert.equal(issue.severe, false);
  }

  /**
   * Restores into a new cluster and starts it. `as` returns a client of the team for the new cluster.
   * @param {string[]} options of `chatterbox restore`
   * @returns {Promise<{cluster: Cluster, output: string, owner: Client, as: (client: Client) => Client}>}
   */
  async restore(...options) {
    let output;
    const cluster = await Cluster.start({
      prepare: async ({ data, port }) => {
        const source = [this.location, "--identity", this.key.identity];
        const target = ["--data", data, "--port", String(port), "--replicas", "1"];
        output = await this.run("restore", ...source, ...target, ...options).output();
      },
    });
    this.team.onStop(() => cluster.stop());
    const as = (client) => Object.assign(client.copy(), { url: cluster.url, id: client.id });
    return { cluster, output, as, owner: this.team.owner && as(this.team.owner) };
  }
}

/** @type {(directory: string) => Promise<string[]>} */
async function filesBelow(directory) {
  if (!existsSync(directory)) return [];
  // Pruning can remove a folder while it is being listed.
  const entries = await eventually(() => readdir(directory, { recursive: true, withFileTypes: true }));
  return entries.filter((entry) => entry.isFile()).map((entry) => path.join(entry.parentPath, entry.name));
}
