// Fault injection: an owner breaks replicas, and all users see the effect.

import assert from "node:assert/strict";
import { test } from "node:test";

import { findings } from "../src/axe.mjs";
import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({
  cluster: { replicas: 3, env: { CHATTERBOX_REPLICA_DEMO: "true", CHATTERBOX_GATEWAY_DEMO: "true" } },
  users: ["owner", "member"],
});
const [owner, member] = users;

const summary = (person) => person.id("cluster-summary");
const row = (name) => owner.page.locator(`[data-testid="replica"][data-node="${name.slice(1)}"]`);

async function allReplicasUp() {
  await summary(owner).filter({ hasText: /^3 of 3 servers/ }).waitFor({ timeout: 30_000 });
  await cluster.leader();
}

test("allows fault injection to an owner, but not to a member", async () => {
  for (const person of [owner, member]) {
    await person.id("safety-details").click();
    await person.id("replica").first().waitFor();
  }
  await owner.id("demo-buttons").waitFor();
  await expect(owner.page.locator('[data-testid^="demo-kill-"]')).toHaveCount(3);
  await expect(member.id("demo-buttons")).toHaveCount(0);
  const status = await member.page.evaluate(async () => {
    const answer = await fetch("/api/v1/demo/1", {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify({ fault: "kill" }),
    });
    return answer.status;
  });
  assert.equal(status, 403);
  assert.deepEqual(await findings(owner.page), []);
});

test("shows a paused replica as down until it continues", async () => {
  const [paused] = await cluster.followers();
  await owner.id(`demo-pause-${paused}`).click();
  await summary(owner).filter({ hasText: /^2 of 3 servers/ }).waitFor();
  await summary(member).filter({ hasText: /^2 of 3 servers/ }).waitFor();
  await member.page.keyboard.press("Escape");
  await member.send("one is paused");
  await owner.sees("one is paused");
  await allReplicasUp();
});

test("shows the lag of a disconnected replica until it has caught up", async () => {
  const [cut] = await cluster.followers();
  await owner.id(`demo-cut_off-${cut}`).click();
  const lags = (expected) =>
    owner.page.waitForFunction(
      ([node, wanted]) => {
        const cells = document.querySelectorAll(`[data-node="${node}"] dd`);
        return Number(cells[3]?.textContent) > 0 === wanted;
      },
      [cut.slice(1), expected],
    );
  await member.send("one is cut off");
  await member.send("and receives nothing");
  await owner.sees("and receives nothing");
  await lags(true);
  await lags(false);
  await allReplicasUp();
});

test("keeps a message that is sent while the leader is killed", async () => {
  const killed = await cluster.leader();
  await owner.id(`demo-kill-${killed}`).click();
  await member.send("who leads now?");
  await owner.sees("who leads now?");
  await owner.id("cluster-timeline").filter({ hasText: "took over as leader after" }).waitFor();
  // The killed leader can appear as a follower before its failure is noticed, so only its uptime shows the restart.
  await expect(row(killed)).toContainText(/up (\d+ ms|\d(\.\d)? s)/);
  await expect(row(killed)).toHaveAttribute("data-role", "follower");
  await allReplicasUp();
  const texts = (await member.messages()).map((message) => message.text);
  assert.equal(texts.filter((text) => text.includes("who leads now?")).length, 1);
});

test("asks for confirmation before a fault that ends the quorum", async () => {
  const [paused, other] = await cluster.followers();
  await owner.id(`demo-pause-${paused}`).click();
  await summary(owner).filter({ hasText: /^2 of 3 servers/ }).waitFor();
  await owner.id(`demo-pause-${other}`).click();
  await owner.id("demo-words").filter({ hasText: "Sending will pause" }).waitFor();
  await expect(row(other)).toHaveAttribute("data-role", "follower");
  await owner.id(`demo-pause-${other}`).click();
  await summary(owner).filter({ hasText: "sending paused" }).waitFor();
  await allReplicasUp();
});
