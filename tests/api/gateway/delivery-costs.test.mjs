// A plain message causes no read and takes one slot. The counters cover the whole gateway, so this test has
// its own cluster.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { soon } from "../features/src/checks.mjs";
import { connect } from "../features/src/steps.mjs";
import { Browser, Integration } from "../features/delivery/src/recipients.mjs";
import { Scene } from "../features/delivery/src/scene.mjs";

const MESSAGES = 5;
/** Longer than the pause between two reads of push notifications or webhooks. */
const PAUSE_MS = 150;

const metricsAddress = (cluster) => `127.0.0.1:${cluster.port + 17}`;

/** The gateway's reads and the log's new slots during `action`. */
async function costOf({ cluster }, action) {
  const read = async () => {
    const text = await (await fetch(`http://${metricsAddress(cluster)}/metrics`)).text();
    const value = (name) => Number(new RegExp(`^chatterbox_gateway_${name} (\\d+)$`, "m").exec(text)[1]);
    return { reads: value("reads_total"), slot: value("followed_slot") };
  };
  const before = await read();
  await action();
  const after = await read();
  return { reads: after.reads - before.reads, slots: after.slot - before.slot };
}

/** Repeats until the work that the set-up has caused is over. */
function expectCheapMessages(scene) {
  const post = async () => {
    for (let count = 0; count < MESSAGES; count += 1) {
      await scene.post("nothing for anyone");
      await sleep(PAUSE_MS);
    }
  };
  return soon(async () => assert.deepEqual(await costOf(scene, post), { reads: 0, slots: MESSAGES }));
}

test("reads nothing after plain messages and while idle", async (t) => {
  const scene = await Scene.alone(t, {
    env: (cluster) => ({ CHATTERBOX_GATEWAY_METRICS: metricsAddress(cluster) }),
  });
  const room = scene.room.id;
  await expectCheapMessages(scene);

  const ann = await scene.memberWithEmail("ann");
  const browser = await Browser.subscribe(scene, ann);
  const other = await scene.owner.create("other");
  const all = await Integration.register(scene, "Log", { room: other.id });
  const triggered = await Integration.register(scene, "CI", { room, words: ["build"] });
  await expectCheapMessages(scene);

  // The messages that were passed without a read are not sent later, and hide no later one.
  const socket = await connect(t, ann);
  socket.send({ t: "away", away: true });
  await socket.request({ t: "wish", room, level: "all", favourite: false });
  await scene.post("build it");
  await browser.expect("build it");
  await triggered.expect("build it");
  await scene.post("noted", { room: other });
  await all.expect("noted");

  // Each round is longer than the time between two renewals of the lease for jobs.
  await soon(async () => assert.deepEqual(await costOf(scene, () => sleep(4000)), { reads: 0, slots: 0 }));
});
