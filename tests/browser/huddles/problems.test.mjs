// What the huddle panel says when a call cannot start or does not work.

import { test } from "node:test";

import { Client, GENERAL } from "../../support/client.mjs";
import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { FAKE_DEVICES, inOneHuddle, joinHuddle, leaveHuddle, PATIENT, tileOf } from "../src/huddles.mjs";
import { Person } from "../src/page.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [390, 844], desktop: [1280, 800] };
// Without the fake permission prompt, the full Chromium denies whatever a test has not granted.
const flags = [
  ...FAKE_DEVICES.flags.filter((flag) => !flag.includes("fake-ui")),
  "--host-resolver-rules=MAP chat.test 127.0.0.1",
];

const { browser, cluster, users, signUp } = await setUp({
  chromium: { full: true, flags },
  users: ["Ann", ["Ben", { permissions: ["microphone"] }]],
});
const [ann, ben] = users;

test("explains a denied microphone, and joins once it is allowed", async () => {
  await ann.context.grantPermissions([]);
  await ann.id("huddle-button").click();
  await expect(ann.id("huddle-problem").getByRole("alert")).toContainText(
    "allow the microphone for this site",
  );
  await checkScreen(ann.page, "huddle-denied", SIZES);
  await ann.context.grantPermissions(["microphone"]);
  await ann.id("huddle-retry").press("Enter");
  await expect(ann.id("huddle-status")).toHaveText("Waiting for others");
  await expect(ann.id("huddle-panel")).toBeFocused();
});

test("explains a denied camera until it works, and stays in the call", async () => {
  await ann.id("huddle-camera").click();
  await expect(ann.id("huddle-problem")).toContainText("allow the camera for this site");
  await ann.id("huddle-dismiss").click();
  await expect(ann.id("huddle-problem")).toHaveCount(0);
  await expect(ann.id("huddle-panel")).toHaveAttribute("data-state", "connected");
  await ann.id("huddle-camera").click();
  await expect(ann.id("huddle-problem")).toHaveCount(1);
  await ann.context.grantPermissions(["microphone", "camera"]);
  await ann.id("huddle-camera").click();
  await expect(ann.id("huddle-problem")).toHaveCount(0);
  await ann.id("huddle-camera").click();
});

test("explains that plain HTTP has no microphone", async (t) => {
  const cleo = await Person.open(browser, { url: `http://chat.test:${cluster.port}` }, "Cleo");
  t.after(() => cleo.close());
  await cleo.id("huddle-button").click();
  await expect(cleo.id("huddle-problem")).toContainText("Huddles need HTTPS");
  await expect(cleo.id("huddle-retry")).toHaveCount(0);
  await cleo.id("huddle-dismiss").click();
  await expect(cleo.id("huddle-panel")).toHaveCount(0);
});

test("explains a network that blocks the call", async (t) => {
  const dan = await signUp(t, "Dan", { permissions: ["microphone"] });
  // A browser that may only use a relay, and has none, finds no route.
  await dan.page.evaluate(() => {
    globalThis.RTCPeerConnection = class extends RTCPeerConnection {
      constructor(configuration) {
        super({ ...configuration, iceTransportPolicy: "relay" });
      }
      setConfiguration() {}
    };
  });
  await joinHuddle(dan);
  await expect(dan.id("huddle-problem")).toContainText(/Can't connect to Ann\..*TURN server/, PATIENT);
  await expect(dan.id("huddle-status")).toHaveText("Can't connect");
  await expect(tileOf(dan, ann).getByRole("img", { name: "Can't connect" })).toBeVisible();
  await checkScreen(dan.page, "huddle-blocked", SIZES);
  await leaveHuddle(dan);
  await expect(tileOf(ann, dan)).toHaveCount(0);
  await expect(ann.id("huddle-problem")).toHaveCount(0);
});

test("offers the team's call link when the huddle is full", async (t) => {
  const sockets = [];
  for (let n = 2; n <= 8; n += 1) {
    const client = await new Client(cluster.url, { retries: true }).signUp(`Guest ${n}`);
    const { seq, peer } = await client.ok("POST", `/rooms/${GENERAL}/huddle`, {});
    const socket = await client.connect();
    const beat = () => socket.send({ t: "huddle_here", room: GENERAL, seq, peer });
    beat();
    const timer = setInterval(beat, 5_000);
    sockets.push(socket);
    t.after(() => clearInterval(timer));
  }
  t.after(() => Promise.all(sockets.map((socket) => socket.close())));
  await expect(ann.id("huddle-person")).toHaveCount(8);
  await checkScreen(ann.page, "huddle-eight", SIZES);

  await ben.id("huddle-button").click();
  await expect(ben.id("huddle-problem")).toContainText(/room for 8 people\. Wait until someone leaves/);
  await api(ann, "PATCH", "/team", { call_url: "https://meet.example.org" });
  await ben.id("huddle-call-link").click();
  await expect(ben.id("huddle-panel")).toHaveCount(0);
  await expect(ann.id("call-card")).toContainText("Ben started a call");
});

test("says that the servers are unreachable while the call goes on", async (t) => {
  await expect(ann.id("huddle-person")).toHaveCount(1);
  await joinHuddle(ben);
  await inOneHuddle(ann, ben);
  t.after(() => cluster.resumeRestarts());
  const { processes } = await cluster.state();
  await cluster.halt(processes.map(({ name }) => name));
  await expect(ann.id("huddle-status")).toContainText("You can keep talking, but nobody can join");
  await cluster.revive();
  await expect(ann.id("huddle-status")).toHaveText("Connected", PATIENT);
});

test("says that an admin has turned huddles off", async () => {
  await api(ann, "PATCH", "/team", { huddles: "off" });
  await expect(ben.id("huddle-problem")).toHaveText("An admin has turned huddles off.");
});
