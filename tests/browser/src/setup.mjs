// Starts a cluster, a browser and users for one test file, and stops them after its tests.

import assert from "node:assert/strict";
import path from "node:path";
import { after, afterEach } from "node:test";

import { Cluster } from "../../support/cluster.mjs";
import { skipFile, TEST_FILE } from "../../support/not-run.mjs";
import { findChromium, launch, OUTPUT, Person } from "./page.mjs";

// Tests expect "Today" for what they have just written. Before midnight, they run two time zones further west.
if (new Date().getHours() === 23) {
  const hoursWest = Math.round(new Date().getTimezoneOffset() / 60) + 2;
  process.env.TZ = `Etc/GMT${hoursWest < 0 ? "" : "+"}${hoursWest}`;
}

/**
 * `cluster`: options of `Cluster.start`. `chromium`: those of `findChromium`, and further `flags`.
 * `users`: their names, or pairs of a name and options of `Person.open`. They sign up in this order, so the
 * first one owns the chat. The returned `signUp(t, name, options)` adds a user whose page is closed after the
 * test `t`.
 *
 * After the tests, fails if a page has reported an error. This includes people whom a test adds to the
 * returned `users`. Further preparations belong into a `before` hook, so that everything is stopped
 * even if they fail.
 */
export async function setUp({ cluster: options = {}, chromium = {}, users: names = [] } = {}) {
  const executable = findChromium(chromium);
  if (executable === undefined) await skipFile("Chromium is not installed, and CHROMIUM is not set");
  const users = [];
  let browser;
  let cluster;
  const stop = async () => {
    await browser?.close();
    await cluster?.stop();
  };
  try {
    cluster = await Cluster.start(options);
    browser = await launch(executable, process.env, chromium.flags);
    for (const entry of names) users.push(await Person.open(browser, cluster, ...[entry].flat()));
  } catch (error) {
    if (browser !== undefined) await savePages(browser, "setup");
    // A finding of the deep check would hide this error.
    if (cluster !== undefined) cluster.deepCheck = false;
    await stop();
    throw error;
  }
  afterEach(async (t) => {
    if (!t.passed) await savePages(browser, t.name);
  });
  after(async () => {
    // A finding of the deep check must not hide the errors of the pages.
    const findings = [];
    await stop().catch((error) => findings.push(error.message));
    assert.deepEqual([...users.flatMap((user) => user.errors), ...findings], []);
  });
  const signUp = async (t, name, context) => {
    const user = await Person.open(browser, cluster, name, context);
    users.push(user);
    t.after(() => user.close());
    return user;
  };
  return { browser, cluster, users, signUp };
}

/** Saves each open page as `output/FILE-TEST-NUMBER.png`. */
async function savePages(browser, test) {
  const name = `${TEST_FILE.replace(".test.mjs", "")} ${test}`.replace(/\W+/g, "-").slice(0, 120);
  const pages = browser.contexts().flatMap((context) => context.pages());
  for (const [index, page] of pages.entries()) {
    const file = path.join(OUTPUT, `${name}-${index + 1}.png`);
    // A page that hangs must not hide the failure of the test.
    await page.screenshot({ path: file, timeout: 5_000 }).catch(() => undefined);
  }
}
