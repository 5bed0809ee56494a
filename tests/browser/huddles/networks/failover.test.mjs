// A running huddle does not depend on the servers.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { until } from "../../../support/waiting.mjs";
import { allHearEachOther, startCallers, TONES } from "./caller.mjs";
import { createInternet, Host } from "./network.mjs";

const GAP_MS_MAX = 500;

await createInternet();

/** Waits until everyone has heard `seconds` more of the tone, and returns the longest gaps so far. */
function longestGaps(callers, seconds) {
  const measure = async (caller) => {
    const wanted = (await caller.probe("gapMeter")).blocks + 100 * seconds;
    await until(
      `${caller.name} to hear the tone`,
      async () => (await caller.probe("gapMeter")).blocks >= wanted,
    );
    return (await caller.probe("gapMeter")).longestMs;
  };
  return Promise.all(callers.map(measure));
}

test("audio has no gap above 500 ms while the leader, the gateways and the whole cluster are killed", async (t) => {
  const hosts = [await Host.public(), await Host.public()];
  const { cluster, callers } = await startCallers(t, hosts, { replicas: 3, gateways: 2 });
  const [ada, bob] = callers;
  for (const caller of callers) await caller.click("huddle-button");
  await allHearEachOther(callers);
  await ada.probe("startGapMeter", TONES.Bob);
  await bob.probe("startGapMeter", TONES.Ada);

  const check = async (step, seconds) => {
    const gaps = await longestGaps(callers, seconds);
    t.diagnostic(`longest gaps ${step}: ${gaps.join(" and ")} ms`);
    assert.ok(Math.max(...gaps) <= GAP_MS_MAX, `gaps of ${gaps} ms ${step}`);
  };
  const { processes } = await cluster.state();
  const names = processes.map(({ name }) => name);
  const gateways = names.filter((name) => name.startsWith("g"));
  assert.equal(gateways.length, 2);
  await check("before any fault", 2);

  const leader = await cluster.leader();
  await cluster.halt([leader]);
  await check("after killing the leader", 5);
  await cluster.halt([gateways[0]]);
  await check("after killing Ada's gateway", 10);
  await cluster.halt(names.filter((name) => name !== leader && name !== gateways[0]));
  // Longer than the 20 s after which a gateway drops a silent participant.
  await check("after killing all other processes", 25);
  await cluster.revive();
  await ada.person.send("We are back");
  await bob.person.sees("We are back", 60_000);
  await check("after the restart", 10);

  // The meter must notice a real gap, although the decoder conceals the first lost packets.
  await ada.host.blockUdp();
  await sleep(700);
  await ada.host.unblockUdp();
  const [gap] = await longestGaps([ada], 2);
  t.diagnostic(`gap after dropping packets for 700 ms: ${gap} ms`);
  assert.ok(gap > GAP_MS_MAX, `the meter has measured only ${gap} ms`);
});
