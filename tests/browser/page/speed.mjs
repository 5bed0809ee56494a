// How fast the page is: `npm run speed`. The times depend on the machine, so most are only printed.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Person } from "../src/page.mjs";
import { numbered, sendAll } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";

const MESSAGES = 320;
/** The rows that the page keeps: web/src/features/messages/row-window.ts. */
const ROWS = 125;
const RUNS = 5;

const { browser, cluster, users, signUp } = await setUp({ cluster: { replicas: 3 }, users: ["alice"] });
const [alice] = users;

const median = (values) => [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)];

function print(what, values_ms) {
  const all = values_ms.map((value) => value.toFixed(0)).join(", ");
  console.log(`${what}: median ${median(values_ms).toFixed(0)} ms (${all} ms)`);
}

test("fills a room with messages", async () => {
  const texts = numbered("number", MESSAGES).map((text, index) =>
    index % 10 === 9 ? `${text} with **words** and \`code\`` : text,
  );
  await sendAll(alice, "general", texts);
  await alice.sees(`number ${MESSAGES}`);
});

test("measures the time to the first message with an empty cache", async () => {
  const [session] = await alice.context.cookies();
  const times_ms = [];
  for (let run = 0; run < RUNS; run += 1) {
    // A new context has no cache and no service worker.
    const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
    await context.addCookies([session]);
    const page = await context.newPage();
    const began = performance.now();
    await page.goto(cluster.url);
    await page.locator('[data-testid="message"]').last().waitFor();
    times_ms.push(performance.now() - began);
    await context.close();
  }
  assert.equal(times_ms.length, RUNS);
  print("first message with an empty cache", times_ms);
});

/** Scrolls up until the page has its maximum of rows, and returns their number. */
async function fillRows() {
  const rows = alice.id("message");
  const log = alice.id("history");
  for (let step = 0; step < 60 && (await rows.count()) < ROWS - 20; step += 1) {
    await log.hover();
    await alice.page.mouse.wheel(0, -4_000);
    await alice.page.waitForTimeout(60);
  }
  return rows.count();
}

test("measures rendering and typing with 125 rows", async () => {
  const rows = await fillRows();
  assert.ok(rows >= ROWS - 20, `${rows} rows`);

  // Changing the language renders every row again.
  const renders_ms = [];
  await alice.id("open-account-menu").click();
  await alice.id("language").waitFor();
  for (let run = 0; run < RUNS; run += 1) {
    const language = run % 2 === 0 ? "de" : "en";
    renders_ms.push(
      await alice.page.evaluate(async (wanted) => {
        const select = document.querySelector(".languages");
        select.value = wanted;
        const began = performance.now();
        select.dispatchEvent(new Event("change"));
        while (document.documentElement.lang !== wanted) await new Promise((done) => setTimeout(done));
        // The first task after the next frame, when style, layout and paint are done.
        await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
        return performance.now() - began;
      }, language),
    );
  }
  assert.equal(renders_ms.length, RUNS);
  print(`rendering ${rows} rows`, renders_ms);

  await alice.page.evaluate(() => {
    const measured = { long_ms: [], keys_ms: [] };
    globalThis.measured = measured;
    new PerformanceObserver((list) => {
      for (const entry of list.getEntries()) measured.long_ms.push(entry.duration);
    }).observe({ type: "longtask" });
    new PerformanceObserver((list) => {
      for (const entry of list.getEntries()) {
        if (entry.name === "keydown" || entry.name === "input") {
          measured.keys_ms.push(entry.processingEnd - entry.processingStart);
        }
      }
    }).observe({ type: "event", durationThreshold: 16 });
  });
  const text = "typed into a page with many messages";
  await alice.id("composer").pressSequentially(text, { delay: 20 });
  await alice.page.waitForTimeout(500);
  const { long_ms, keys_ms } = await alice.page.evaluate(() => globalThis.measured);
  const longest = (values) => Math.max(0, ...values).toFixed(1);
  console.log(
    `typing ${text.length} characters: the slowest took ${longest(keys_ms)} ms, ` +
      `${long_ms.length} tasks took over 50 ms (${longest(long_ms)} ms)`,
  );
  assert.equal(await alice.id("composer").evaluate(({ value }) => value), text);
});

test("shows on another device within a second that a room was read", async (t) => {
  const [bob, carol] = [await signUp(t, "bob"), await signUp(t, "carol")];
  await bob.createRoom("aside");
  const phone = await Person.visit(browser, cluster, bob.page.url(), {
    storageState: await bob.context.storageState(),
  });
  t.after(() => phone.close());
  await phone.opened("aside");
  await carol.createRoom("news");
  await bob.joinRoom("news");
  await bob.enter("aside");
  await bob.opened("aside");
  const news = (person, is_unread) =>
    person.page.locator(`[data-room-name="news"][data-unread="${is_unread}"]`).waitFor();
  await carol.send("read me");
  for (const device of [bob, phone]) await news(device, true);
  await bob.enter("news");
  await news(bob, false);
  const began = performance.now();
  await news(phone, false);
  const took_ms = performance.now() - began;
  print("read marker on another device", [took_ms]);
  assert.ok(took_ms < 1_000, `${took_ms} ms`);
});
