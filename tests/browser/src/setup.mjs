// Starts a cluster, a browser and users for one test file, and stops them after its tests.

import assert from "node:assert/strict";
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { after } from "node:test";

import { Cluster } from "./cluster.mjs";
import { launch, OUTPUT, Person } from "./page.mjs";

/**
 * `cluster`: options of `Cluster.start`. `chromium`: those of `launch`. `users`: their names, or pairs
 * of a name and options of `Person.open`. They sign up in this order, so the first one owns the chat.
 *
 * After the tests, saves the last state of each page as a screenshot, and fails if a page has
 * reported an error. This includes people whom a test adds to the returned `users`. Further
 * preparations belong into a `before` hook, so that everything is stopped even if they fail.
 */
export async function setUp({ cluster: options = {}, chromium = {}, users: names = [] } = {}) {
  const users = [];
  let browser;
  let cluster;
  const stop = async () => {
    const file = path.basename(process.argv[1], ".test.mjs");
    // A test may have closed the page.
    for (const user of users) await user.screenshot(`last-${file}`).catch(() => undefined);
    await browser?.close();
    await cluster?.stop();
  };
  try {
    await mkdir(OUTPUT, { recursive: true });
    cluster = await Cluster.start(options);
    browser = await launch(chromium);
    for (const entry of names) users.push(await Person.open(browser, cluster, ...[entry].flat()));
  } catch (error) {
    await stop();
    throw error;
  }
  after(async () => {
    await stop();
    assert.deepEqual(users.flatMap((user) => user.errors), []);
  });
  return { browser, cluster, users };
}
