// A server is known by its key: its address may change, and a copy of its disk is not that server.

import assert from "node:assert/strict";

import { GENERAL } from "../support/client.mjs";
import { eventually, until } from "../support/waiting.mjs";
import { labTest } from "./src/lab.mjs";
import { addressOf } from "./src/network.mjs";
import { clientOf, errorOf, joinCommand, settled, startServers } from "./src/servers.mjs";
import { sh } from "./src/shell.mjs";

const HEALED_MS = 120_000;

/** Sends a message through each host. */
async function chat(lab, hosts, user, text) {
  for (const host of hosts) {
    const client = Object.assign(user.copy(), { connection: lab.connectionTo(host), retries: false });
    await eventually(() => client.ok("POST", `/rooms/${GENERAL}/messages`, { body: text }), HEALED_MS);
  }
}

labTest("addresses that change in a power cut heal without a command", {}, async (lab, t) => {
  const hosts = await startServers(lab);
  const ann = await clientOf(lab).signUp("Ann");
  for (const [what, choose] of [
    ["two swap", ([a, b, c]) => [a, c, b]],
    ["all three rotate", ([a, b, c]) => [b, c, a]],
    ["two are new", ([, b]) => [addressOf(101), b, addressOf(102)]],
  ]) {
    const addresses = choose(hosts.map(({ address }) => address));
    await Promise.all(hosts.map((host) => host.powerOff()));
    for (const [index, host] of hosts.entries()) await host.moveTo(addresses[index]);
    await lab.publish(hosts);
    const started = Date.now();
    await Promise.all(hosts.map((host) => host.powerOn()));
    await chat(lab, hosts, ann, what);
    t.diagnostic(
      `${what}: users can send at every server ${Date.now() - started} ms after the power is back`,
    );
    assert.ok(Date.now() - started < HEALED_MS);
    await settled(hosts);
  }

  for (const { name } of hosts.slice(1)) await hosts[0].run(`chatterbox server remove ${name}`);
  await hosts[0].powerOff();
  await hosts[0].moveTo(addressOf(103));
  await hosts[0].powerOn();
  await chat(lab, [hosts[0]], ann, "the only server has moved");
  assert.match(await joinCommand(hosts[0]), / 192\.0\.2\.103 /);
});

labTest("a server behind a NAT without hairpinning joins", {}, async (lab) => {
  const hosts = [await lab.addHost("chat-1"), await lab.addHost("chat-2"), await lab.addHost("chat-3")];
  const [first, inner] = [hosts[0], hosts[2]];
  const outer = "198.51.100.3";
  // The others reach its public address, which leads nowhere on the server itself.
  const translate = `table ip nat {
    chain output { type nat hook output priority -100; ip daddr ${outer} dnat to ${inner.address}; }
  }`;
  for (const { id } of hosts.slice(0, 2)) await sh(`echo "$1" | ip netns exec ${id} nft -f -`, translate);
  const join = await joinCommand(first);
  await hosts[1].run(join);
  await inner.run(`${join} --advertise ${outer}`);
  await settled(hosts);
  assert.equal((await inner.status()).servers.at(-1).address, outer);
});

labTest("a clone does not take its original's place, and can join as a new server", {}, async (lab) => {
  const hosts = await startServers(lab);
  const original = hosts[1];
  async function clone(name, files) {
    const copy = await lab.addHost(name);
    await copy.powerOff();
    for (const file of files) await sh(`rm -r "$2" && cp -a "$1" "$2"`, original.path(file), copy.path(file));
    return copy;
  }
  const isHeld = (copy) =>
    until(`${copy.name} to be a copy`, async () =>
      /is a copy of the server chat-2/.test((await copy.status()).words),
    );

  await original.powerOff();
  const exact = await clone("exact", ["/var/lib/chatterbox", "/etc/machine-id"]);
  const prepared = await clone("prepared", ["/var/lib/chatterbox"]);
  // Its new machine id gives it away, even while the original is off.
  await prepared.powerOn();
  await isHeld(prepared);
  await original.powerOn();
  await settled(hosts);
  await exact.powerOn();
  await isHeld(exact);
  assert.match(await errorOf(exact, `chatterbox up --advertise ${exact.address}`), /cannot take its place/);

  await original.powerOff();
  await exact.run("systemctl restart chatterbox");
  await isHeld(exact);
  await original.powerOn();
  await settled(hosts);
  assert.equal((await hosts[0].status()).servers[1].address, original.address);

  await exact.run(await joinCommand(hosts[0]));
  await prepared.run("chatterbox down && chatterbox purge --yes");
  await prepared.run(await joinCommand(hosts[0]));
  await settled([...hosts, exact, prepared]);
});
