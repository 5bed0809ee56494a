// A mistake in DNS, a firewall or a clock gets a message that names it, and the same command works after the repair.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { invitationIn } from "../support/cluster.mjs";
import { DAY_MS } from "../support/moved-clock.mjs";
import { DOMAIN, labTest } from "./src/lab.mjs";
import { clientOf, errorOf, httpsCertificate, joinCommand, joinCommandIn, settled } from "./src/servers.mjs";

const JOIN_PORT = 1060;
const REPLICA_PORTS = "1061-1067";

/** Declares a subtest in which `command` fails with a message that matches every pattern. */
function fails(t, name, host, command, ...patterns) {
  return t.test(name, async (subtest) => {
    const began = Date.now();
    const message = await errorOf(host, command);
    subtest.diagnostic(`after ${Date.now() - began} ms: ${message.trim()}`);
    for (const pattern of patterns) assert.match(message, pattern);
  });
}

labTest("`up --domain` names what keeps the CA from validating", {}, async (lab, t) => {
  const host = await lab.addHost("chat-1");
  const other = await lab.addHost("www", { install: false });
  const up = `chatterbox up --domain ${DOMAIN} ${lab.acme}`;
  const namesOther = new RegExp(other.address.replaceAll(".", "\\."));

  await fails(t, "no DNS record", host, up, /DNS/, /chat\.example\.org/);
  await lab.publish([other]);
  await fails(t, "a DNS record of a host without a web server", host, up, /DNS/, namesOther);
  await other.run("systemd-run --quiet python3 -m http.server --directory /srv 80");
  await fails(t, "a DNS record of another web server", host, up, /DNS/, namesOther);
  await lab.publish([host]);
  await host.firewall({ input: ["tcp dport 80 reject with tcp reset"] });
  await fails(t, "port 80 is rejected", host, up, /port 80/);
  await host.firewall({ input: ["tcp dport 80 drop"] });
  await fails(t, "port 80 is dropped", host, up, /port 80/);
  await host.firewall();
  await lab.ca.setDown(true);
  await fails(t, "the CA is down", host, up, /ca\.example\.org/);
  await lab.ca.setDown(false);

  const printed = await host.run(up);
  await httpsCertificate(lab, host);
  await clientOf(lab).signUp("Ann", invitationIn(printed));
  await settled([host]);
});

labTest("`join` names a wrong clock or a closed port", { clocks: true }, async (lab, t) => {
  const [first, second, third] = [
    await lab.addHost("chat-1"),
    await lab.addHost("chat-2"),
    await lab.addHost("chat-3"),
  ];
  const join = joinCommandIn(await first.run(`chatterbox up --advertise ${first.address}`));

  for (const days of [-400, -1, 1, 400]) {
    second.setClock(days * DAY_MS);
    await fails(t, `the clock is off by ${days} days`, second, join, /clock/);
  }
  second.setClock(0);
  for (const [host, ports, pattern] of [
    [first, JOIN_PORT, /1060/],
    [second, JOIN_PORT, /1060/],
    [first, REPLICA_PORTS, /106[1-7]/],
  ])
    for (const action of ["reject with tcp reset", "drop"]) {
      await host.firewall({ input: [`tcp dport ${ports} ${action}`] });
      await fails(
        t,
        `${host.name} has "${action}" for port ${ports}`,
        second,
        join,
        pattern,
        /firewall|open the TCP ports/,
      );
      await host.firewall();
    }
  await second.run(join);
  await settled([first, second]);

  await third.firewall({ input: [`tcp dport ${REPLICA_PORTS} drop`] });
  await fails(
    t,
    "the replica ports of the joining server are closed",
    third,
    join,
    /106[1-7]/,
    /firewall|open the TCP ports/,
  );
  await third.firewall();
  await third.run(join);
  await settled([first, second, third]);
});

const INTERRUPTIONS = 12;

labTest("an interrupted `join` succeeds when it is repeated", {}, async (lab, t) => {
  const hosts = [await lab.addHost("chat-1")];
  await hosts[0].run(`chatterbox up --advertise ${hosts[0].address}`);
  // Without `--data`, this must find the package's cluster instead of starting another.
  await hosts[0].run("chatterbox up --replicas 3 && test ! -e data");
  let joinMs;
  for (const name of ["chat-2", "chat-3"]) {
    hosts.push(await lab.addHost(name));
    await settled(hosts.slice(0, -1));
    await hosts.at(-1).run("until chatterbox status; do sleep 0.2; done");
    const join = await joinCommand(hosts[0]);
    const began = Date.now();
    await hosts.at(-1).run(join);
    joinMs = Date.now() - began;
  }

  // Each round has a new host, so that it cannot profit from an earlier attempt. Most steps of a join happen in
  // its first moments, and the rest is waiting.
  for (let round = 0; round < INTERRUPTIONS; round++) {
    const delayMs = Math.round(20 * (joinMs / 20) ** (round / (INTERRUPTIONS - 1)));
    const losesPower = round % 2 === 1;
    await t.test(`${losesPower ? "power loss" : "kill"} after ${delayMs} of ${joinMs} ms`, async () => {
      const host = await lab.addHost(`extra-${round}`);
      await host.run("until chatterbox status; do sleep 0.2; done");
      const join = await joinCommand(hosts[round % hosts.length]);
      const attempt = host.start(join);
      await sleep(delayMs);
      if (losesPower) await host.powerOff();
      attempt.killAll();
      await attempt.ended;
      if (losesPower) await host.powerOn();

      await host.run(join);
      await settled([...hosts, host]);
      await host.powerOff();
      await hosts[0].run(`chatterbox server remove ${host.name} --force`);
      await settled(hosts);
    });
  }
});
