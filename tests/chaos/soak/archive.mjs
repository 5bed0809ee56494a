// Continuous archiving into a directory, and the final restore.

import path from "node:path";

import { lastSlot, newKey } from "../../api/archive/objects.mjs";
import { reservePorts } from "../../support/cluster.mjs";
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
    const port = String(await reservePorts());
    const run = (...words) => this.processes.run(...words, "--data", this.data);
    await run("restore", this.folder, "--identity", this.key.identity, "--replicas", "1", "--port", port);
    this.isRestored = true;
    await run("up", "--plain", "--timeout", "300");
    await run("verify", "--deep");
    return new Api([`http://127.0.0.1:${port}`]);
  }

  async stopRestored() {
    if (this.isRestored) await this.processes.run("down", "--data", this.data);
    this.isRestored = false;
  }
}
