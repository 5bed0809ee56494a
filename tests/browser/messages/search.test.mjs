// Search finds new messages of the user's rooms, but no deleted ones, and leads to each of them.

import assert from "node:assert/strict";
import { readdir, rm } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { numbered, sendAll } from "../src/requests.mjs";
import { finds, search } from "../src/search.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users, signUp } = await setUp({
  cluster: { replicas: 3 },
  users: ["alice", ["bob", { colorScheme: "dark" }]],
});
const [alice, bob] = users;

const highlighted = ({ page }) =>
  page.evaluate(() =>
    [...CSS.highlights.get("search-match")].map((one) => one.startContainer.data.slice(one.startOffset, one.endOffset)),
  );

test("finds messages of the user's rooms and highlights the words", async () => {
  await alice.send("The quorum came back at nine");
  await alice.createRoom("lab", { is_private: true });
  await alice.enter("lab");
  await alice.send("a quorum of one is no Quorum");
  await finds(alice, "quorum", 2);
  assert.deepEqual(await highlighted(alice), ["quorum", "Quorum", "quorum"]);
  await finds(bob, "quorum", 1);
});

test("supports operators, and shows why the gateway refuses a search", async () => {
  await finds(alice, "quorum in:lab", 1);
  await finds(alice, "quorum from:alice -nine", 1);
  await finds(alice, "quorum from:bob", 0);
  await finds(alice, "quorum after:2020-01-01", 2);
  await finds(alice, "quorum before:2020-01-01", 0);
  await finds(alice, "quorum is:red", 0);
  await expect(alice.id("search-unknown")).toContainText("is:red is not a filter");
  await search(alice, "quorum has:wings");
  await alice.id("search-failure").filter({ hasText: /has:.*file/ }).waitFor();
});

test("explains each kind of refusal in the language of the page", async () => {
  await bob.chooseLanguage("de");
  for (const [query, reason] of [
    ["quorum has:wings", "has:wings ist kein Filter."],
    ["quorum -from:alice", "Ein Minus schließt"],
    ["quorum on:2026-13-01", "on: braucht ein Datum"],
    ["-quorum", "Gib mindestens ein Wort ein"],
  ]) {
    await search(bob, query);
    await expect(bob.id("search-failure")).toContainText(reason);
  }
  await bob.chooseLanguage("en");
});

test("searches by a filter alone", async () => {
  await finds(alice, "from:alice", 2);
  await alice.id("search-field").fill("");
  await alice.id("search-room").fill("lab");
  await expect(alice.id("search-hit")).toHaveText([/a quorum of one/]);
  await alice.id("close-panel").click();
});

test("sorts by relevance on request", async () => {
  await alice.send("zeppelin");
  await alice.send("we may talk about a few zeppelins after lunch");
  await finds(alice, "zeppelin", 2);
  await expect(alice.id("search-hit").first()).toContainText("after lunch");
  await alice.id("search-order").selectOption({ label: "Most relevant" });
  await expect(alice.id("search-hit").last()).toContainText("after lunch");
  assert.deepEqual((await highlighted(alice)).sort(), ["zeppelin", "zeppelins"]);
  await alice.id("search-order").selectOption({ label: "Newest first" });
  await expect(alice.id("search-hit").first()).toContainText("after lunch");
});

test("takes days as those of the device's time zone", async (t) => {
  // At any time, the date in one of these zones differs from that in UTC.
  for (const [name, timezoneId] of [["east", "Pacific/Kiritimati"], ["west", "Etc/GMT+12"]]) {
    const user = await signUp(t, name, { timezoneId });
    await finds(user, "nine", 1);
    const written = Date.parse(await user.id("search-hit").locator("time").getAttribute("datetime"));
    const day = new Date(written).toLocaleDateString("sv", { timeZone: timezoneId });
    await finds(user, `nine on:${day}`, 1);
    await user.id("search-date").selectOption({ label: "Today" });
    for (const [days, hits] of [[0, 1], [1, 0]]) {
      await user.page.clock.setSystemTime(written + days * 86_400_000);
      await finds(user, "nine", hits);
    }
  }
});

test("finds texts as people type them, in every script", async () => {
  await alice.enter("lab");
  await alice.send("Die Straße in Łódź, 明天下午开会 with C++");
  for (const query of ["STRASSE lodz", "开会", "c++", "„die strasse“ from: Ali in: lab"]) {
    await finds(alice, query, 1);
    assert.notDeepEqual(await highlighted(alice), [], query);
  }
  await finds(alice, "c#", 0);
  await finds(alice, "开会", 1);
  await search(alice, "a whole paragraph ".repeat(20));
  await alice.id("side-panel").filter({ hasText: /too long/ }).waitFor();
});

test("opens a hit in its room", async () => {
  await finds(alice, "nine", 1);
  await alice.id("search-hit").click();
  await alice.page.locator(".message-target").filter({ hasText: "back at nine" }).waitFor();
  await alice.page.locator('[data-testid="room-item"][data-room-name="general"][aria-current]').waitFor();
});

test("finds messages from the palette, which else finds names", async () => {
  await alice.id("close-panel").click();
  await alice.page.keyboard.press("Control+k");
  await alice.id("palette-field").fill("back at nine");
  await alice.id("palette-field").press("Enter");
  await alice.id("search-hit").filter({ hasText: "back at nine" }).waitFor();
});

test("finds an edited message by its new text, and no deleted message", async () => {
  await alice.enter("general");
  await alice.act("back at nine", "edit");
  await alice.id("edit-field").fill("The majority came back at nine");
  await alice.id("edit-field").press("Enter");
  await finds(bob, "majority", 1);
  await finds(bob, "quorum", 0);
  await alice.act("The majority", "delete");
  await alice.id("confirm").click();
  await finds(bob, "majority", 0);
});

test("loads further hits on demand, each once", async () => {
  await sendAll(alice, "general", numbered("needle", 25));
  await alice.sees("needle 25");
  // Each search may ask another replica. The first page must come from one whose index has the
  // latest message, or the pages after it do not add up to all.
  const newest = alice.id("search-hit").first().filter({ hasText: "needle 25" });
  do await finds(alice, "needle", 20);
  while ((await newest.count()) === 0);
  await alice.id("search-more").click();
  await alice.page.waitForFunction(
    () => document.querySelectorAll('[data-testid="search-hit"]').length === 25,
  );
  const seqs = await alice.id("search-hit").evaluateAll((nodes) =>
    nodes.map((node) => Number(node.dataset.seq)),
  );
  assert.equal(new Set(seqs).size, 25);
});

test("rebuilds a deleted index", async () => {
  const files = await readdir(cluster.data, { recursive: true });
  const indexes = files.filter((file) => /search\.db/.test(file));
  assert.ok(indexes.length >= 3, `one per replica: ${indexes}`);
  for (const file of indexes) await rm(path.join(cluster.data, file));
  for (const replica of ["r1", "r2", "r3"]) {
    await cluster.kill(replica);
    await cluster.leader();
  }
  await finds(alice, "needle", 20);
});
