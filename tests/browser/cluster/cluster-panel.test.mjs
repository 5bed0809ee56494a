// The cluster panel and the details of a message, on a cluster that loses its leader.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({ cluster: { replicas: 3 }, users: ["alice"] });
const [alice] = users;

const row = (name) => alice.page.locator(`[data-testid="replica"][data-node="${name.slice(1)}"]`);
const summary = alice.id("cluster-summary");

async function openPanel() {
  await alice.id("safety-details").click();
  await alice.id("replica").first().waitFor();
}

async function openDetailsOfLastMessage() {
  await alice.id("message").last().focus();
  await alice.page.keyboard.press("Enter");
  await alice.id("menu-xray").press("Enter");
}

test("receives slot numbers only while the panel is open", async (t) => {
  const watcher = await Person.signIn(browser, cluster, "alice", PASSWORD);
  t.after(() => watcher.close());
  const { page } = watcher;
  await watcher.id("composer").waitFor();
  const [sent, states] = [[], []];
  page.on("websocket", (socket) => {
    socket.on("framesent", ({ payload }) => sent.push(JSON.parse(String(payload))));
    socket.on("framereceived", ({ payload }) => {
      const frame = JSON.parse(String(payload));
      if (frame.t === "cluster") states.push(frame.replicas.some((replica) => replica.decided !== undefined));
    });
  });
  await page.reload();
  await expect.poll(() => states.length).toBeGreaterThan(0);
  assert.ok(!states.includes(true), "slot numbers before the panel is open");
  await watcher.id("safety-details").click();
  await expect(watcher.id("replica").first()).toHaveText(/up \d/);
  await expect.poll(() => states.at(-1)).toBe(true);
  await page.keyboard.press("Escape");
  await watcher.id("replica").first().waitFor({ state: "detached" });
  await expect.poll(() => states.at(-1)).toBe(false);
  assert.equal(sent.findLast((frame) => frame.t === "slots").on, false);
});

test("shows the state of each replica and the commit latency of the user's messages", async () => {
  for (let n = 1; n <= 12; n += 1) await alice.send(`message ${n}`);
  await alice.committed(12);
  await openPanel();
  await summary.filter({ hasText: "3 of 3 servers up · one can fail safely" }).waitFor();
  const leader = await cluster.leader();
  await expect(row(leader)).toHaveAttribute("data-role", "leader");
  // Alice is the owner, but fault injection is off.
  await expect(alice.id("demo-buttons")).toHaveCount(0);
  for (const name of ["r1", "r2", "r3"]) {
    await expect(row(name)).toHaveText(/up \d.*log [\d.]+ MB/);
    const text = await row(name).textContent();
    assert.match(text, /\d+\.\d/, `${name} has a ballot: ${text}`);
  }
  // Without messages that the page had to repeat, which happens on a busy machine.
  const latency = alice.id("commit-latency");
  const count = Number(await latency.getAttribute("data-count"));
  assert.ok(count >= 6 && count <= 12, `${count} of 12 messages`);
  assert.match(
    await latency.textContent(),
    new RegExp(`Your last ${count} messages: typically [\\d.]+ ms, almost always under [\\d.]+ ms`),
  );
  await expect(alice.id("commit-latency").locator(".sparkline path")).toHaveCount(1);
  await alice.id("cluster-timeline").locator('[data-what="elected"]').first().waitFor();
  await alice.page.keyboard.press("Escape");
});

test("stays beside the room while the user types, and returns the focus when it closes", async () => {
  await openPanel();
  await expect(alice.id("cluster-details")).toBeFocused();
  await alice.page.keyboard.press("Escape");
  await expect(alice.id("cluster-chip")).toBeFocused();

  await alice.id("composer").focus();
  await alice.page.keyboard.press("Control+.");
  await expect(alice.id("cluster-details")).toBeFocused();
  await alice.page.keyboard.type("typed beside the servers\n");
  await alice.committed(13);
  const message = await alice.message("typed beside the servers").boundingBox();
  assert.ok(message.x + message.width <= (await alice.id("side-panel").boundingBox()).x);
  await alice.page.keyboard.press("Control+.");
  await expect(alice.id("side-panel")).toHaveCount(0);

  await alice.page.keyboard.press("Control+k");
  await alice.page.keyboard.type("Server status\n");
  await expect(alice.id("cluster-details")).toBeFocused();
  await alice.id("list-mentions").click();
  await alice.enter("general");
  await expect(summary).toBeVisible();
  await alice.page.reload();
  await expect(summary).toBeVisible();
  await alice.id("close-panel").click();
});

test("closes with Back on a phone, and when a tablet's user chooses a room", async (t) => {
  const { page } = alice;
  const desktop = page.viewportSize();
  t.after(() => page.setViewportSize(desktop));
  await page.setViewportSize({ width: 800, height: 900 });
  await openPanel();
  await alice.room("general").click();
  await expect(alice.id("side-panel")).toHaveCount(0);

  await page.setViewportSize({ width: 390, height: 844 });
  await page.locator(".bar-back").click();
  await openPanel();
  assert.equal((await alice.id("side-panel").boundingBox()).width, 390);
  await expect.poll(() => page.evaluate(() => [history.state.depth, history.state.panel?.kind])).toEqual([1, "cluster"]);
  await page.goBack();
  await expect(alice.id("side-panel")).toHaveCount(0);
  await alice.room("general").click();
});

test("shows a replica that hangs while the panel is open", async () => {
  await openPanel();
  const [hanging] = await cluster.followers();
  await cluster.pause(hanging);
  await alice.page
    .locator(`[data-node="${hanging.slice(1)}"][data-role="unreachable"]`)
    .waitFor({ timeout: 20_000 });
  await summary.filter({ hasText: "2 of 3 servers up · no more can fail" }).waitFor();
  await summary.filter({ hasText: "If another server fails, sending pauses" }).waitFor();
  await alice.id("cluster-timeline").filter({ hasText: `${hanging} has not responded` }).waitFor();
  // In a wide font the label of the chip wraps: "1 of 3 servers d…" would read as one server left.
  const label = alice.id("cluster-chip").getByText("1 of 3 servers down");
  await label.evaluate((element) => element.style.setProperty("letter-spacing", "4px"));
  await expect(label).toBeInViewport({ ratio: 1 });
  assert.ok(await label.evaluate((element) => element.scrollWidth <= element.clientWidth));
  await cluster.resume(hanging);
  await summary.filter({ hasText: "3 of 3 servers" }).waitFor({ timeout: 20_000 });
  await alice.page.keyboard.press("Escape");
});

test("shows the slot, the latency and the replicas of a message", async () => {
  await openDetailsOfLastMessage();
  const details = alice.id("xray");
  await details.waitFor();
  const seq = await alice.id("message").last().getAttribute("data-seq");
  await expect(details).toHaveAttribute("data-seq", seq);
  const text = await details.textContent();
  assert.match(text, /slot [\d,]+ in the log/);
  assert.match(text, /Stored by a majority(after|within) [\d.,]+ m?s/);
  await details.filter({ hasText: "Visible onr1, r2, r3" }).waitFor();
  await details.filter({ hasText: "Stored onr1, r2, r3" }).waitFor();
  await expect(details).toHaveText(/Ballot\d+\.\d+, proposed by r[123]/);
  await alice.page.keyboard.press("Escape");
  await details.waitFor({ state: "detached" });
  // The times outlast the page that measured them.
  await alice.page.reload();
  await alice.sees("message 12");
  await alice.id("message").first().press("Enter");
  await alice.id("menu-xray").press("Enter");
  await alice.id("xray").waitFor();
  const timeline = await alice.id("xray-step").allTextContents();
  assert.match(timeline.join("\n"), /^Written on this device.*\n(.*(after|within) [\d.,]+ m?s\n)+Shown on this deviceafter/);
  await alice.page.keyboard.press("Escape");
});

test("shows which replicas accepted a message, and which one does not answer", async () => {
  const [hanging] = await cluster.followers();
  const others = ["r1", "r2", "r3"].filter((name) => name !== hanging).join(", ");
  await cluster.pause(hanging);
  await alice.send("while one hangs");
  await alice.id("message").last().filter({ hasText: "while one hangs" }).waitFor();
  await openDetailsOfLastMessage();
  const details = alice.id("xray");
  await details.filter({ hasText: `Stored on${others}` }).waitFor();
  await details.filter({ hasText: `Visible on${others}` }).waitFor();
  await details.filter({ hasText: `Not responding${hanging}` }).waitFor();
  await alice.page.keyboard.press("Escape");
  await cluster.resume(hanging);
  await alice.sees("while one hangs");
});

test("refuses fault injection without the setting, even to the owner", async () => {
  await openPanel();
  await expect(alice.id("demo-buttons")).toHaveCount(0);
  // Not sent by `fetch`, which would report the status as an error of the page.
  const here = new URL(alice.page.url());
  const answer = await alice.page.request.post(new URL("/api/v1/demo/1", here).href, {
    headers: { Origin: here.origin },
    data: { fault: "kill" },
  });
  assert.equal(answer.status(), 404);
  assert.match(await answer.text(), /the demo setting is off/);
  await summary.filter({ hasText: "3 of 3 servers" }).waitFor();
  await alice.page.keyboard.press("Escape");
});
