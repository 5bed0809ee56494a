// A user whom someone else has put into 20,000 rooms. The times are reported, but not asserted.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { Client } from "../../support/client.mjs";
import { gatewayEnv } from "../../support/cluster.mjs";
import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { setUp } from "../src/setup.mjs";

const ROOMS = 20_000;
/** Group conversations with an unread message each. The other rooms are public. */
const GROUPS = 3_000;
const LAST = "zz-sorts-last";
const MAX_FRAME = 64 * 1024;
const SLOW = { timeout: 120_000 };

const env = gatewayEnv({ rooms_per_hour: 1_000_000, added_members_per_hour: 1_000_000 });
const { cluster, users } = await setUp({ cluster: { env }, users: ["alice"] });
const [alice] = users;
/** The frames that Alice's web app sends. @type {string[]} */
const sent = [];
let bob;
let lastRoom;

/** Runs `work` for each item, with as many requests in flight as a socket allows. */
async function inParallel(items, work) {
  const queue = items.values();
  const worker = async () => {
    for (const item of queue) await work(item);
  };
  await Promise.all(Array.from({ length: 16 }, worker));
}

async function timed(t, name, work) {
  const start = performance.now();
  await work();
  t.diagnostic(`${name}: ${Math.round(performance.now() - start)} ms`);
}

before(async () => {
  const { user } = await api(alice, "GET", "/me");
  await alice.page.goto("about:blank");
  const others = [];
  for (let n = 1; n <= 13; n += 1) others.push((await new Client(cluster.url).signUp(`person${n}`)).id);
  bob = await new Client(cluster.url, { retries: true }).signUp("bob");
  await bob.stayConnected();
  bob.socket.stopRecording();
  const request = (frame) => bob.socket.request(frame);
  const addRoom = async (name) => {
    const { room } = await request({ t: "create", name });
    await request({ t: "invite", room, user: user.id });
    return room;
  };
  const groups = Array.from({ length: 2 ** others.length }, (_, bits) =>
    others.filter((_, at) => bits & (1 << at)),
  )
    .filter(({ length }) => length >= 1 && length <= 6)
    .slice(0, GROUPS);
  await inParallel(groups, async (people) => {
    const { room } = await request({ t: "direct", people: [user.id, ...people] });
    await request({ t: "send", room, body: "Read me" });
  });
  // Besides #general and the last room.
  const names = Array.from({ length: ROOMS - GROUPS - 2 }, (_, n) => `project-${String(n).padStart(5, "0")}`);
  await inParallel(names, addRoom);
  lastRoom = await addRoom(LAST);
  alice.page.on("websocket", (socket) => socket.on("framesent", ({ payload }) => sent.push(payload)));
});

test("opens the web app, and finds the room that sorts last", async (t) => {
  await timed(t, "until the message field", async () => {
    await alice.page.goto(cluster.url);
    await alice.id("composer").waitFor(SLOW);
  });
  await timed(t, "until the last room is open", async () => {
    await alice.page.keyboard.press("Control+k");
    await alice.id("palette-field").pressSequentially("zz-sorts");
    await expect(alice.id("palette").getByRole("option").first()).toContainText(LAST, SLOW);
    await alice.page.keyboard.press("Enter");
    await alice.page.locator("h1", { hasText: LAST }).waitFor(SLOW);
  });
  await timed(t, "until a message is sent", async () => {
    await alice.send("Found it");
    await alice.message("Found it").and(alice.page.locator('[data-state="applied"]')).waitFor(SLOW);
  });
  await expect(alice.id("list-unread")).toContainText(`${GROUPS}`);
  assert.ok((await alice.id("room-item").count()) < 300);
  assert.ok((await alice.page.evaluate(() => JSON.stringify(localStorage).length)) < 500_000);
});

test("says that there are more matches than the palette shows", async () => {
  await alice.page.keyboard.press("Control+k");
  await alice.id("palette-field").fill("project");
  await alice.id("palette").getByTestId("hidden-count").waitFor();
  await alice.page.keyboard.press("Escape");
});

test("finds the last room while browsing, mentioning and forwarding", async (t) => {
  await timed(t, "browse", async () => {
    await alice.id("browse-rooms").click();
    await alice.id("show-more").waitFor(SLOW);
    await alice.id("find-room").pressSequentially("zz-sorts");
    await alice.page.getByRole("button", { name: `Open ${LAST}` }).click(SLOW);
  });
  await timed(t, "autocomplete", async () => {
    await alice.id("composer").pressSequentially("#zz-s");
    await alice.id("completion").locator(`[data-name="${LAST}"]`).waitFor(SLOW);
    await alice.id("composer").fill("");
  });
  await timed(t, "forward", async () => {
    await alice.act("Found it", "forward");
    await alice.id("hidden-count").waitFor(SLOW);
    await alice.id("forward-find").pressSequentially("zz-sorts");
    await expect(alice.id("forward-target")).toHaveText([new RegExp(LAST)], SLOW);
    await alice.page.keyboard.press("Escape");
  });
});

test("reconnects with a start frame that any gateway accepts, and misses no unread message", async (t) => {
  await alice.context.setOffline(true);
  await expect(alice.id("banner")).toHaveAttribute("data-kind", "offline", SLOW);
  // The frame has no space for this room.
  const unlisted = lastRoom - 1;
  await bob.socket.request({ t: "send", room: unlisted, body: "While you were away" });
  await bob.socket.request({ t: "send", room: lastRoom, body: "Welcome back" });
  await timed(t, "until the missed message", async () => {
    await alice.context.setOffline(false);
    await alice.sees("Welcome back", SLOW.timeout);
  });
  await expect(alice.id("list-unread")).toContainText(`${GROUPS + 1}`, SLOW);
  const start = sent.findLast((text) => text.startsWith('{"t":"start"'));
  assert.ok(start.length > MAX_FRAME / 2 && start.length <= MAX_FRAME, `${start.length} bytes`);
  assert.equal(JSON.parse(start).rooms[unlisted], undefined);
});

test("lists thousands of unread conversations, and marks them all as read", async (t) => {
  await timed(t, "until the first card", async () => {
    await alice.id("list-unread").click();
    await alice.id("unread-room").filter({ hasText: "Read me" }).first().waitFor(SLOW);
  });
  await timed(t, "until the list is empty", async () => {
    await alice.id("mark-all-read").click();
    await expect(alice.id("unread-room")).toHaveCount(0, SLOW);
  });
  assert.ok((await api(alice, "GET", "/unread")).rooms.every(({ unread }) => !unread));
});
