// What the tests of import, export and retention do on the page.

import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { expect } from "../../support/expect.mjs";
import { setRole } from "./administration.mjs";

/** @typedef {import("./page.mjs").Person} Person */
/** @typedef {import("../../support/cluster.mjs").Cluster} Cluster */

export const SIZES = { phone: [360, 740], desktop: [1280, 800] };

/**
 * Imports as an operator does. `source` is a builder of `exports/`.
 * @type {(cluster: Cluster, source: {writeZip(file: string): Promise<string>}, ...options: string[]) => Promise<void>}
 */
export async function importSlack(cluster, source, ...options) {
  const file = await source.writeZip(path.join(cluster.data, "slack.zip"));
  await promisify(execFile)(CHATTERBOX, [
    "import",
    "slack",
    file,
    "--allow-missing",
    "--data",
    cluster.data,
    ...options,
  ]);
}

/** Returns the file that `act` makes the browser save. @type {(person: Person, act: () => Promise<void>) => Promise<{name: string, bytes: Buffer}>} */
export async function downloaded({ page }, act) {
  const [download] = await Promise.all([page.waitForEvent("download"), act()]);
  return { name: download.suggestedFilename(), bytes: await readFile(await download.path()) };
}

/** Closes the topmost dialog. @type {(person: Person) => Promise<void>} */
export async function closeDialog({ page }) {
  const open = page.locator("dialog[open]");
  const count = await open.count();
  await page.keyboard.press("Escape");
  await expect(open).toHaveCount(count - 1);
}

/** Leaves the administration open. @type {(owner: Person, name: string) => Promise<void>} */
export async function makeAdmin(owner, name) {
  await setRole(owner, name, "admin");
}
