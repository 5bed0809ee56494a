// The cluster room and the number of replicas in the header follow what happens to the cluster,
// without reloading the page.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({
  cluster: { replicas: 3 },
  users: ["alice", ["bob", { locale: "de-DE" }]],
});
const [alice, bob] = users;

before(async () => {
  // A mark that is lost if the page is reloaded.
  for (const { page } of users) await page.evaluate(() => (globalThis.is_first_load = true));
});

/** The system messages of the open room, without their time. */
function systemMessages(person) {
  return person.id("notice").evaluateAll((nodes) =>
    nodes.map(({ dataset, firstChild }) => {
      return { seq: Number(dataset.seq), what: dataset.what, text: firstChild.textContent };
    }),
  );
}

async function seesEvent(person, what, text, timeout = 20_000) {
  const events = person.page.locator(`[data-testid="notice"][data-what="${what}"]`);
  const event = events.filter({ hasText: text }).first();
  await event.waitFor({ timeout }).catch(async () => {
    const shown = (await systemMessages(person)).map((message) => message.text);
    throw new Error(`${person.name} sees no "${text}": ${JSON.stringify(shown)}`);
  });
}

/** Waits until the header shows `up` of 3 replicas. */
async function seesReplicas(person, up, timeout = 20_000) {
  const chip = `[data-testid="cluster-chip"][data-up="${up}"][data-voters="3"]`;
  await person.page.locator(chip).waitFor({ timeout });
}

test("gives all users a read-only cluster room", async () => {
  for (const person of [alice, bob]) {
    const names = await person.id("room-item").evaluateAll((nodes) =>
      nodes.map((node) => node.dataset.roomName),
    );
    assert.deepEqual(names, ["general"], "the cluster room is behind the status of the servers");
    await person.enter("cluster");
    const leader = await cluster.leader();
    await seesEvent(person, "elected", person === alice ? `${leader} took over` : `${leader} hat`);
    await expect(person.id("composer")).toHaveCount(0);
    await expect(person.id("leave-room")).toHaveCount(0);
    await person.enter("general");
  }
});

test("reports a new leader and the number of replicas, without an unread count", async () => {
  await alice.enter("cluster");
  await seesEvent(alice, "elected", "took over");
  const [before] = (await systemMessages(alice)).slice(-1);
  const killed = await cluster.leader();
  await cluster.pauseRestarts();
  await cluster.kill(killed);
  await alice.page.waitForFunction(
    (seq) =>
      [...document.querySelectorAll('[data-testid="notice"][data-what="elected"]')].some(
        (node) => Number(node.dataset.seq) > seq,
      ),
    before.seq,
    { timeout: 20_000 },
  );
  const after = (await systemMessages(alice)).find((message) => message.seq > before.seq);
  assert.match(after.text, /^r\d took over as leader after [\d.]+ (ms|s) \(ballot \d+\.\d\)$/);
  for (const person of [alice, bob]) await seesReplicas(person, 2);
  cluster.resumeRestarts();
  for (const person of [alice, bob]) await seesReplicas(person, 3);
  await expect(bob.page.locator('[data-unread="true"]')).toHaveCount(0);
  await expect(bob.page, "the title shows no unread count").not.toHaveTitle(/\(/);
});

test("reports a replica that hangs and recovers, in each language", async () => {
  const [hanging] = await cluster.followers();
  await bob.enter("cluster");
  await cluster.pause(hanging);
  await seesReplicas(alice, 2);
  await seesEvent(alice, "silent", `${hanging} has not responded for 2`);
  await seesEvent(bob, "silent", `${hanging} antwortet seit 2`);
  await cluster.resume(hanging);
  await seesEvent(alice, "heard", `${hanging} is back`);
  await seesEvent(bob, "heard", `${hanging} ist`);
  // Only the leader that reported the silence knows how long it lasted.
  const events = await systemMessages(alice);
  const since = events.slice(events.findLastIndex(({ what }) => what === "silent") + 1);
  if (!since.some(({ what }) => what === "elected")) {
    assert.match(since.find(({ what }) => what === "heard").text, /is back after [\d.]+ s$/);
  }
  await seesReplicas(bob, 3);
});

test("reports that a standby has replaced a voter", async () => {
  const [drained] = await cluster.followers();
  const others = ["r1", "r2", "r3"].filter((name) => name !== drained);
  await cluster.addStandby();
  await cluster.node("drain", drained);
  // The event contains the id of the standby, which the cluster assigns.
  await seesEvent(alice, "voters", `${drained}`, 60_000);
  const messages = await systemMessages(alice);
  const { text } = messages.filter((message) => /epoch 2/.test(message.text)).at(-1);
  const standby = /r\d{4,}/.exec(text)?.[0];
  assert.ok(standby, text);
  for (const name of [...others, standby]) assert.match(text, new RegExp(`\\b${name}\\b`));
  await seesEvent(bob, "voters", standby);
  await seesReplicas(alice, 3);
  await alice.enter("general");
  await alice.send("after the replacement");
  await bob.enter("general");
  await bob.sees("after the replacement");
  for (const person of [alice, bob]) await person.enter("cluster");
});

test("has shown all events to both users, without reloading the page", async () => {
  for (const person of [alice, bob]) await seesEvent(person, "voters", "");
  // An event may reach one user before the other.
  await expect(async () => {
    const [hers, his] = [await systemMessages(alice), await systemMessages(bob)];
    const seqs = hers.map((message) => message.seq);
    assert.deepEqual(his.map((message) => message.seq), seqs);
    assert.deepEqual(seqs, seqs.map((_, index) => index + 1), "each event once, from the first on");
  }).toPass({ timeout: 15_000 });
  for (const { name, page } of [alice, bob])
    assert.ok(await page.evaluate(() => globalThis.is_first_load), `${name}'s page was reloaded`);
});
