// Searches the bytes of the replicas' files.

import assert from "node:assert/strict";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";

import { soon } from "../../src/checks.mjs";

/** @typedef {import("../../../../support/team.mjs").Team} Team */

/**
 * The files of a replica that contain one of the lower-case words, in any case.
 * @type {(team: Team, replica: string, words: string[]) => Promise<{file: string, word: string}[]>}
 */
export async function filesWith(team, replica, words) {
  const folder = path.join(team.cluster.data, replica);
  const found = [];
  for (const file of await readdir(folder, { recursive: true })) {
    if (file.endsWith("log.ballast")) continue;
    const text = await readFile(path.join(folder, file), "latin1").catch((error) => {
      // The replica may delete a file meanwhile.
      if (error.code === "ENOENT" || error.code === "EISDIR") return "";
      throw error;
    });
    const lower = text.toLowerCase();
    for (const word of words) if (lower.includes(word)) found.push({ file, word });
  }
  return found;
}

/** Waits until every replica has each word in some file. @type {(team: Team, words: string[]) => Promise<void>} */
export async function untilStored(team, words) {
  for (const replica of team.cluster.replicas)
    await soon(async () => {
      const found = await filesWith(team, replica, words);
      assert.deepEqual(new Set(found.map(({ word }) => word)), new Set(words));
    });
}

/**
 * Moves the clock past the deadline for wiping deleted text, and waits until no file of any replica has
 * one of the words. It sends no request meanwhile.
 * @type {(team: Team & {clock: import("../../../../support/moved-clock.mjs").MovedClock}, words: string[]) => Promise<void>}
 */
export async function untilWiped(team, words) {
  // A replica that looks for deletions before it has applied this one would look again only ten minutes later.
  await soon(async () => {
    const slots = (await team.cluster.status()).replicas.flatMap(({ decided, applied }) => [
      decided,
      applied,
    ]);
    assert.ok(slots[0] > 0 && new Set(slots).size === 1, `the replicas differ: ${slots}`);
  });
  team.clock.advance(70);
  for (const replica of team.cluster.replicas)
    await soon(async () => assert.deepEqual(await filesWith(team, replica, words), []));
}
