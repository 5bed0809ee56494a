// Audio, camera and screen reach the other people, also while every server is down.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { meet } from "../src/conversation.mjs";
import { api } from "../src/http.mjs";
import {
  FAKE_DEVICES,
  hears,
  inOneHuddle,
  joinHuddle,
  leaveHuddle,
  liveTracks,
  PATIENT,
  plays,
  roomOf,
  tileOf,
} from "../src/huddles.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users, signUp } = await setUp({ chromium: FAKE_DEVICES, users: ["alice", "bob"] });
const [alice, bob] = users;

async function call(t, room) {
  t.after(() => Promise.all(users.slice(0, 2).map(({ page }) => page.reload())));
  await meet(alice, bob, room);
  await Promise.all([joinHuddle(alice), joinHuddle(bob)]);
  await inOneHuddle(alice, bob);
}

/** The labels of the microphone and the camera that Alice sends. */
function sentDevices() {
  return alice.page.evaluate(() =>
    recorded.connections
      .at(-1)
      .getSenders()
      .slice(0, 2)
      .map(({ track }) => track?.readyState === "live" && track.label),
  );
}

test("two people who start at the same moment talk in one huddle", async (t) => {
  await call(t, "race");
  await Promise.all([hears(alice), hears(bob)]);
  const { events } = await api(alice, "GET", `/rooms/${await roomOf(alice, "race")}/events?after=0`);
  assert.equal(events.filter(({ kind, huddle }) => kind === "message" && huddle).length, 1);
  const servers = await alice.page.evaluate(() => recorded.connections[0].getConfiguration().iceServers);
  assert.deepEqual(servers, [], "no outside STUN server");
});

test("a call and all its controls survive the death of the whole cluster", async (t) => {
  await call(t, "outage");
  await cluster.halt((await cluster.state()).processes.map(({ name }) => name));
  try {
    await expect(alice.id("huddle-panel")).toHaveAttribute("data-state", "servers_unreachable");
    await Promise.all([hears(alice), hears(bob)]);

    await alice.id("huddle-mute").click();
    await expect(tileOf(bob, alice)).toHaveAttribute("data-muted", "true");
    const level = () =>
      bob.page.evaluate(async () => {
        const receiver = recorded.connections[0].getReceivers()[0];
        const energy = async () =>
          [...(await receiver.getStats()).values()].find(({ type }) => type === "inbound-rtp")
            .totalAudioEnergy;
        const before = await energy();
        // Longer than the pause between two beeps.
        await new Promise((resolve) => setTimeout(resolve, 1_500));
        return (await energy()) - before;
      });
    await expect.poll(level, { message: "the audio of a muted person" }).toBeLessThan(1e-6);
    await alice.id("huddle-mute").click();
    await hears(bob);

    await bob.id("huddle-camera").click();
    await plays(tileOf(alice, bob).locator("video"));
    await bob.id("huddle-camera").click();
    await expect(tileOf(alice, bob).locator("video")).toHaveCount(0);

    await alice.id("huddle-screen").click();
    await bob.id("huddle-shared").click();
    await plays(bob.id("stage-shared-screen").locator("video"));
    await alice.id("huddle-screen").click();
    await expect(bob.id("stage-shared-screen")).toHaveCount(0);
    await bob.page.keyboard.press("Escape");
  } finally {
    await cluster.revive();
  }

  const carol = await signUp(t, "carol");
  await carol.joinRoom("outage");
  await joinHuddle(carol);
  await inOneHuddle(alice, bob, carol);
  await hears(carol, 2);
  assert.equal(await alice.page.evaluate(() => recorded.connections.length), 2, "Bob's connection was kept");
});

test("someone who leaves while the servers are down disappears, and their devices turn off", async (t) => {
  await call(t, "goodbye");
  await alice.id("huddle-camera").click();
  await expect.poll(() => liveTracks(alice)).toBe(2);
  await cluster.halt(["gateway-1"]);
  try {
    await leaveHuddle(alice);
    await inOneHuddle(bob);
    assert.equal(await liveTracks(alice), 0);
  } finally {
    await cluster.revive();
  }
});

test("an ICE restart by either side keeps the connection", async (t) => {
  await call(t, "roaming");
  const ufrag = () =>
    bob.page.evaluate(() => /ice-ufrag:(\S+)/.exec(recorded.connections[0].currentRemoteDescription.sdp)[1]);
  for (const person of [alice, bob]) {
    const before = await ufrag();
    await person.page.evaluate(() => dispatchEvent(new Event("online")));
    await expect.poll(ufrag, PATIENT).not.toBe(before);
    await Promise.all([hears(alice), hears(bob)]);
  }
  assert.equal(await bob.page.evaluate(() => recorded.connections.length), 1);
});

test("switches devices during a call, remembers them, and falls back when one is unplugged", async (t) => {
  await call(t, "devices");
  await alice.id("huddle-camera").click();
  await alice.id("huddle-devices").click();
  await alice.id("huddle-device-microphone").selectOption({ label: "Fake Audio Input 2" });
  await alice.id("huddle-device-camera").selectOption({ label: "fake_device_1" });
  await alice.id("huddle-device-speaker").selectOption({ label: "Fake Audio Output 1" });
  await expect.poll(sentDevices).toEqual(["Fake Audio Input 2", "fake_device_1"]);
  assert.equal(await liveTracks(alice), 2);
  await hears(bob);

  await alice.page.keyboard.press("Escape");
  await leaveHuddle(alice);
  await joinHuddle(alice);
  await inOneHuddle(alice, bob);
  await expect.poll(sentDevices).toEqual(["Fake Audio Input 2", false]);

  await alice.id("huddle-mute").click();
  await alice.page.evaluate(async () => {
    const { mediaDevices } = navigator;
    const others = (await mediaDevices.enumerateDevices()).filter(
      ({ label }) => label !== "Fake Audio Input 2",
    );
    mediaDevices.enumerateDevices = async () => others;
    mediaDevices.dispatchEvent(new Event("devicechange"));
  });
  await expect.poll(sentDevices).toEqual(["Fake Default Audio Input", false]);
  assert.equal(await alice.page.evaluate(() => recorded.tracks.at(-1).enabled), false, "still muted");
});

test("a call ends when an admin turns huddles off, or requires a TURN server that the team lacks", async (t) => {
  await call(t, "policy");
  for (const [huddles, reason] of [
    ["off", "off"],
    ["relay_only", "turn_missing"],
  ]) {
    await api(alice, "PATCH", "/team", { huddles });
    for (const person of [alice, bob]) {
      await expect(person.id("huddle-problem")).toHaveAttribute("data-reason", reason);
      assert.equal(await liveTracks(person), 0);
    }
    await api(alice, "PATCH", "/team", { huddles: "on" });
    await Promise.all([joinHuddle(alice), joinHuddle(bob)]);
    await inOneHuddle(alice, bob);
  }
});
