// Nobody stays in a huddle after their tab, their browser or their access is gone.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import {
  FAKE_DEVICES,
  hears,
  inOneHuddle,
  joinHuddle,
  leaveHuddle,
  liveTracks,
  PATIENT,
  roomOf,
} from "../src/huddles.mjs";
import { findChromium, launch, Person } from "../src/page.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users, signUp } = await setUp({ chromium: FAKE_DEVICES, users: ["alice"] });
const [alice] = users;

/** Alice and the guest talk in a new room. Returns the room's path in the API. */
async function call(guest, room) {
  await alice.createRoom(room);
  await guest.joinRoom(room);
  await joinHuddle(alice);
  await joinHuddle(guest);
  await inOneHuddle(alice, guest);
  return `/rooms/${await roomOf(alice, room)}`;
}

async function lists(room, names) {
  const listed = async () =>
    (await api(alice, "GET", `${room}/huddle`)).people.map(({ name }) => name).sort();
  await expect.poll(listed, PATIENT).toEqual(names);
}

/** A user with a browser of their own. */
async function withOwnBrowser(t, name) {
  const browser = await launch(findChromium(), process.env, FAKE_DEVICES.flags);
  const session = await browser.newBrowserCDPSession();
  let frozen = [];
  const thaw = () => {
    for (const id of frozen.splice(0)) process.kill(id, "SIGCONT");
  };
  const freeze = async () => {
    frozen = (await session.send("SystemInfo.getProcessInfo")).processInfo.map(({ id }) => id);
    for (const id of frozen) process.kill(id, "SIGSTOP");
  };
  // Frozen first, so that no process can say goodbye when another one dies.
  const kill = async () => {
    await freeze();
    for (const id of frozen.splice(0).reverse()) process.kill(id, "SIGKILL");
  };
  t.after(() => {
    thaw();
    return browser.close();
  });
  return Object.assign(await Person.open(browser, cluster, name), { freeze, thaw, kill });
}

/** The browser keeps its connections and its microphone, and says no goodbye. */
function stopCooperating({ page }) {
  return page.evaluate(() => {
    RTCPeerConnection.prototype.close = () => {};
    RTCDataChannel.prototype.send = () => {};
    MediaStreamTrack.prototype.stop = () => {};
  });
}

async function hasHungUpOnEveryone({ page }) {
  const states = await page.evaluate(() =>
    recorded.connections.map(({ connectionState }) => connectionState),
  );
  assert.deepEqual(new Set(states), new Set(["closed"]));
}

test("a second tab takes over the user's seat, and a reload gives it up", async (t) => {
  const bob = await signUp(t, "bob");
  const room = await call(bob, "tabs");
  const secondTab = Object.assign(new Person(), bob, { page: await bob.context.newPage() });
  await secondTab.page.goto(bob.page.url());
  await joinHuddle(secondTab);
  await expect(bob.id("huddle-problem")).toHaveAttribute("data-reason", "moved");
  assert.equal(await liveTracks(bob), 0);
  await inOneHuddle(secondTab, alice);
  await hears(alice);
  await lists(room, ["alice", "bob"]);

  await secondTab.page.reload();
  await inOneHuddle(alice);
  await lists(room, ["alice"]);
  await joinHuddle(secondTab);
  await inOneHuddle(secondTab, alice);
  await secondTab.page.close();
  await inOneHuddle(alice);
  await lists(room, ["alice"]);
});

test("someone who is removed from the room is dropped, even if their browser keeps the connection", async (t) => {
  const carol = await signUp(t, "carol");
  const room = await call(carol, "removal");
  await stopCooperating(carol);
  await api(alice, "POST", `${room}/members/${(await api(carol, "GET", "/me")).user.id}/remove`, {});
  await expect(carol.id("huddle-problem")).toHaveAttribute("data-reason", "access_lost");
  await inOneHuddle(alice);
  await hasHungUpOnEveryone(alice);
  await lists(room, ["alice"]);
});

test("someone whose session is revoked is dropped, even if their browser keeps the connection", async (t) => {
  const dave = await signUp(t, "dave");
  const room = await call(dave, "revocation");
  await stopCooperating(dave);
  await api(dave, "POST", "/sign-out", {});
  await dave.id("sign-in-name").waitFor();
  await inOneHuddle(alice);
  await hasHungUpOnEveryone(alice);
  await lists(room, ["alice"]);
});

test("a frozen browser leaves the huddle, and a huddle whose last browser is killed ends", async (t) => {
  const [erin, frank] = [await withOwnBrowser(t, "erin"), await withOwnBrowser(t, "frank")];
  const room = await call(erin, "laptops");
  await frank.joinRoom("laptops");
  await joinHuddle(frank);
  await inOneHuddle(alice, erin, frank);
  const { seq } = await api(alice, "GET", `${room}/huddle`);

  await erin.freeze();
  await inOneHuddle(alice, frank);
  await lists(room, ["alice", "frank"]);

  await leaveHuddle(alice);
  await frank.kill();
  await lists(room, []);
  const hasEnded = async () => {
    const { events } = await api(alice, "GET", `${room}/events?after=${seq}`);
    return events.some(({ of, huddle }) => of === seq && huddle?.ended_ms > 0);
  };
  await expect.poll(hasEnded, { timeout: 90_000 }).toBe(true);

  erin.thaw();
  await expect(erin.id("huddle-problem")).toHaveAttribute("data-reason", "interrupted", PATIENT);
  assert.equal(await liveTracks(erin), 0);
  assert.equal((await api(alice, "GET", `${room}/huddle`)).seq, undefined, "waking up starts no new huddle");
});
