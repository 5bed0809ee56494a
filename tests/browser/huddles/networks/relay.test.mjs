// What coturn relays with docker/turnserver.conf. Every address here belongs to the test's own listener.

import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { after, test } from "node:test";

import { sh } from "../../../servers/src/shell.mjs";
import { Command } from "../../../support/command.mjs";
import { Coturn } from "../../../support/servers/coturn.mjs";
import { until } from "../../../support/waiting.mjs";
import { createInternet, SERVER_ADDRESS } from "./network.mjs";

const PUBLIC = "203.0.113.7";
const INTERNAL = [
  "10.7.0.7",
  "100.64.0.7",
  "169.254.7.7",
  "172.16.0.7",
  "192.168.0.7",
  "fd00::7",
  "2001:db8::700",
];
/** Many servers also have an IPv6 address, on which coturn relays unless `relay-ip` says otherwise. */
const RELAY_IPV6 = "2001:db8::1";

await createInternet();
for (const address of [PUBLIC, RELAY_IPV6, ...INTERNAL]) await sh(`ip address add ${address} dev lo`);
const coturn = await Coturn.start({ address: SERVER_ADDRESS, settings: [`relay-ip=${RELAY_IPV6}`] });
after(() => coturn.stop());

/** Asks the relay to send a packet to a new listener at `peer`. Returns "delivered", or the client's output. */
async function send(peer, { secret = coturn.secret, options = [] } = {}) {
  const listener = createSocket("udp6");
  let isDelivered = false;
  listener.on("message", () => {
    isDelivered = true;
  });
  await once(listener.bind(0), "listening");
  const target = ["-e", peer, "-r", listener.address().port];
  const server = ["-W", secret, "-p", coturn.port, SERVER_ADDRESS];
  const client = new Command("turnutils_uclient", ["-c", ...options, ...target, ...server].map(String));
  await until("a packet or an error", () => isDelivered || !client.running);
  const { stdout } = await client.kill();
  listener.close();
  return isDelivered ? "delivered" : stdout;
}

test("relays to a public address", async () => {
  assert.equal(await send(PUBLIC), "delivered");
});

for (const address of [...INTERNAL, "127.0.0.1", "::1", "::ffff:10.7.0.7", "::ffff:127.0.0.1"]) {
  test(`rejects the peer ${address}`, async () => {
    assert.match(await send(address), /error 403/);
  });
}

test("rejects credentials that were signed with another secret", async () => {
  assert.match(await send(PUBLIC, { secret: "another" }), /Cannot complete Allocation/);
});

test("does not relay TCP", async () => {
  assert.match(await send(PUBLIC, { options: ["-T"] }), /error 442/);
});
