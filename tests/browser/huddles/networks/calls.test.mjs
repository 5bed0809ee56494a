// Huddles between browsers on different kinds of network.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Client } from "../../../support/client.mjs";
import { PASSWORD } from "../../../support/credentials.mjs";
import { expect } from "../../../support/expect.mjs";
import { Coturn } from "../../../support/servers/coturn.mjs";
import { eventually, upTo } from "../../../support/waiting.mjs";
import { allHearEachOther, allSeeEachOther, holdHuddle, startCallers } from "./caller.mjs";
import { createInternet, Host } from "./network.mjs";

await createInternet();

const several = (count, create) => Promise.all(upTo(count).map(() => create()));

/** By default as in Compose: behind NAT, with only the TURN port open. */
async function startRelay(t, host) {
  const { address, publicAddress, wrapper } = host ?? (await Host.behindNat({ forwardedPort: 3478 }));
  const coturn = await Coturn.start({ address, publicAddress, wrapper, port: 3478 });
  t.after(() => coturn.stop());
  return coturn;
}

/** Checks the selected candidate pair of every connection. */
function allRoutes(callers, check) {
  return eventually(async () => {
    for (const caller of callers) {
      const connections = await caller.probe("connections");
      assert.equal(connections.length, callers.length - 1);
      for (const connection of connections) check(connection, caller);
    }
  });
}

function isDirect({ local }, { host }) {
  expect(local).toMatchObject({ candidateType: "host", address: host.address });
}

/** @type {(coturn: Coturn, relayProtocol: string) => (connection: object) => void} */
const isRelayed =
  ({ publicAddress: address }, relayProtocol) =>
  ({ local, remote }) => {
    expect(local).toMatchObject({ candidateType: "relay", address, relayProtocol });
    expect(remote).toMatchObject({ candidateType: "relay", address });
  };

test("four browsers connect directly, with no STUN or TURN server", async (t) => {
  const { callers } = await startCallers(t, await several(4, Host.public));
  await holdHuddle(callers);
  await allRoutes(callers, isDirect);
});

test("four browsers behind NAT connect through coturn", async (t) => {
  const coturn = await startRelay(t);
  const { callers } = await startCallers(t, await several(4, Host.behindNat), { settings: coturn.settings });
  await holdHuddle(callers);
  await allRoutes(callers, isRelayed(coturn, "udp"));
});

test("four browsers without UDP connect through coturn over TCP", async (t) => {
  const coturn = await startRelay(t, await Host.public());
  const hosts = await several(4, Host.behindNat);
  for (const { router } of hosts) await router.blockUdp();
  const { callers } = await startCallers(t, hosts, { settings: coturn.settings });
  await holdHuddle(callers);
  await allRoutes(callers, isRelayed(coturn, "tcp"));
});

test("relay only hides the addresses of browsers that could connect directly", async (t) => {
  const coturn = await startRelay(t, await Host.public());
  const { cluster, callers } = await startCallers(t, await several(2, Host.public), {
    settings: coturn.settings,
  });
  const owner = new Client(cluster.url);
  await owner.signIn("Ada", PASSWORD);
  await owner.ok("PATCH", "/team", { huddles: "relay_only" });
  await holdHuddle(callers);
  await allRoutes(callers, isRelayed(coturn, "udp"));
  for (const [caller, other] of [callers, callers.toReversed()]) {
    const signalled = await caller.probe("remoteDescriptions");
    assert.ok(signalled.includes(` ${coturn.publicAddress} `), signalled);
    assert.ok(!signalled.split(/\s/).includes(other.host.address), signalled);
  }
});

test("a call reconnects after each browser's address has changed", async (t) => {
  const { callers } = await startCallers(t, await several(2, Host.public));
  await holdHuddle(callers);
  for (const { host } of callers) {
    await host.changeAddress();
    await allRoutes(callers, isDirect);
    await allHearEachOther(callers);
    await allSeeEachOther(callers);
  }
});

test("a blocked network without TURN shows a message, and the call connects once it is open", async (t) => {
  const hosts = await several(2, Host.public);
  for (const host of hosts) await host.blockUdp();
  const { callers } = await startCallers(t, hosts);
  for (const caller of callers) await caller.click("huddle-button");
  for (const { person } of callers)
    await expect(person.id("huddle-problem")).toContainText("TURN", { timeout: 90_000 });

  for (const host of hosts) await host.unblockUdp();
  await allHearEachOther(callers);
  for (const { person } of callers) await expect(person.id("huddle-problem")).toBeHidden();
});
