// Continuous archiving into a directory, and the final restore.

import path from "node:path";

import { lastSlot, newKey } from "../../api/archive/objects.mjs";
import { Cluster } from "../../support/cluster.mjs";
import { Api, waitFor } from "./api.mjs";
import { filesIn } from "./resources.mjs";

export class Archive {
  /** Every object that `pruned` has seen. @type {Set<string>} */
  seen = new Set();

  /** Starts the archiver. @param {import("./processes.mjs").Processes} processes @param {number} baseSeconds */
  constructor(processes, baseSeconds) {
    this.processes = processes;
    this.folder = path.join(processes.folder, "archive");
    this.data = path.join(processes.folder, "restored");
    this.key = newKey(path.join(processes.folder, "key.txt"));
    processes.start("archiver", processes.program, ["archive", "run", "--membership", processes.membership], {
      CHATTERBOX_ARCHIVE_TO: this.folder,
      CHATTERBOX_BACKUP_RECIPIENTS: this.key.recipient,
      CHATTERBOX_ARCHIVE_BASE_EVERY: `${baseSeconds}s`,
      CHATTERBOX_ARCHIVE_WINDOW: `${3 * baseSeconds}s`,
    });
  }

  names() {
    return filesIn(this.folder)
      .map(({ name }) => name)
      .filter((name) => name.endsWith(".age"));
  }

  /** How many objects have disappeared so far. */
  pruned() {
    const names = this.names();
    for (const name of names) this.seen.add(name);
    return this.seen.size - names.length;
  }

  /** @param {number} slot */
  reach(slot) {
    return waitFor(`slot ${slot} in the archive`, () => lastSlot(this.names()) >= slot);
  }

  /** Starts a new cluster from the archive, and runs its integrity check. */
  async restore() {
    const cluster = await Cluster.start({
      program: this.processes.program,
      data: this.data,
      env: this.processes.env,
      production: true,
      prepare: async (empty) => {
        const target = ["--replicas", "1", "--port", String(empty.port)];
        await empty.ctl("restore", this.folder, "--identity", this.key.identity, ...target);
        this.restored = empty;
      },
    });
    await cluster.ctl("verify", "--deep");
    return new Api(cluster.urls);
  }

  /** Keeps the data, which helps to examine a failure. */
  async stopRestored() {
    await this.restored?.ctl("down");
    this.restored = undefined;
  }
}
