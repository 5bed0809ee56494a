// With default settings and one off-site command, the printed commands bring the chat back after each loss of servers.

import assert from "node:assert/strict";

import { GENERAL } from "../support/client.mjs";
import { PASSWORD } from "../support/credentials.mjs";
import { SeaweedFs } from "../support/servers/seaweedfs.mjs";
import { eventually } from "../support/waiting.mjs";
import { labTest } from "./src/lab.mjs";
import { TEST_ADDRESS } from "./src/network.mjs";
import { clientOf, joinCommandIn, settled, startServers } from "./src/servers.mjs";

const TIMEOUT_MS = 150_000;
/** The lab's commands run as root, and it has no sudo. */
const withoutSudo = (command) => command.replace(/^sudo /, "");

/** The first command in the remedy of a problem or a risk. */
const remedyOf = (host, id) =>
  eventually(async () => {
    const { issues, risks } = await host.status();
    const { remedy } =
      [...issues, ...risks].find((one) => one.id === id) ?? assert.fail(JSON.stringify(issues));
    return { command: withoutSudo(/`(.*?)`/.exec(remedy)[1]), remedy };
  }, TIMEOUT_MS);

labTest("one server is lost, then two, then all three", {}, async (lab, t) => {
  const bucket = await SeaweedFs.start(TEST_ADDRESS);
  t.after(() => bucket.stop());
  let hosts = await startServers(lab);
  const said = [];

  /** Checks that the chat is at its domain with all messages, and adds one. */
  async function chat(text) {
    const owner = clientOf(lab);
    await eventually(
      async () => assert.equal(await owner.signIn("Owner", PASSWORD), "signed_in"),
      TIMEOUT_MS,
    );
    assert.deepEqual(await owner.texts("general"), said);
    const { slot } = await owner.post({ id: GENERAL }, text);
    said.push(text);
    await eventually(
      async () => assert.ok((await hosts[0].status()).backups.archive.slot >= slot),
      TIMEOUT_MS,
    );
  }

  async function addServers(join, ...names) {
    for (const name of names) {
      hosts.push(await lab.addHost(name));
      await hosts.at(-1).run(join);
      await lab.publish(hosts);
    }
    await settled(hosts);
  }

  const stops = (host) =>
    eventually(async () => {
      assert.match((await host.attempt("chatterbox status")).output, /restored without it/);
      assert.equal((await host.attempt("pgrep -f 'chatterbox [g]ateway'")).status, 1);
    }, TIMEOUT_MS);

  await hosts[0].run("chatterbox backup keygen --output /srv/key");
  const key = await hosts[0].run("cat /srv/key");
  const recipient = (await hosts[0].run("chatterbox backup keygen --confirm /srv/key")).trim();
  const offSite = (await remedyOf(hosts[1], "no-off-site-backup")).command;
  const printed = await hosts[1].run(
    `${offSite.replace("s3://BUCKET/FOLDER", bucket.url("chat"))} --recipient ${recipient}`,
    { env: bucket.env },
  );
  await chat("three servers");

  await t.test("each server backs itself up", async () => {
    for (const host of hosts)
      await eventually(() => host.run("ls /var/backups/chatterbox/*Z/backup.json"), 12 * 60_000);
    assert.deepEqual((await hosts[0].status()).risks, []);
  });

  await t.test("the archiver leaves a server that cannot reach the bucket", async () => {
    const archiver = async () => (await hosts[0].status()).servers.find((one) => one.archiver)?.name;
    const name = await archiver();
    const failing = hosts.find((host) => host.name === name);
    await failing.firewall({ output: [`tcp dport ${new URL(bucket.env.AWS_ENDPOINT_URL).port} reject`] });
    await chat("from another server");
    await eventually(async () => assert.notEqual(await archiver(), name));
    await failing.firewall();
  });

  await t.test("one server", async () => {
    await hosts.shift().powerOff();
    await lab.publish(hosts);
    await hosts[0].run((await remedyOf(hosts[0], "server-down:chat-1")).command);
    await addServers(await hosts[1].run((await remedyOf(hosts[1], "single-machine")).command), "chat-4");
    await chat("after losing one");
  });

  await t.test("two servers, one of which comes back", async () => {
    const lost = hosts.splice(1);
    for (const host of lost) await host.powerOff();
    await lab.publish(hosts);
    const { command, remedy } = await remedyOf(hosts[0], "cannot-send");
    assert.match(remedy, /restore` on chat-2/);
    const output = await hosts[0].run(command, { input: "restore\n" });
    t.diagnostic(output);
    await chat("after losing two");
    await lost[0].powerOn();
    await stops(lost[0]);
    await lost[0].run(joinCommandIn(output));
    hosts.push(lost[0]);
    await addServers(joinCommandIn(output), "chat-5");
    await chat("three servers again");
  });

  await t.test("all servers, two of which come back", async () => {
    const lost = hosts;
    for (const host of lost) {
      // A public CA is in the system's store.
      host.write("/etc/ssl/certs/lab.pem", lab.ca.root);
      await host.run("cat /etc/ssl/certs/lab.pem >>/etc/ssl/certs/ca-certificates.crt");
      await host.powerOff();
    }
    hosts = [await lab.addHost("chat-6")];
    await lab.publish(hosts);
    hosts[0].write("/srv/key", key);
    const restore = /`(?:sudo )?(chatterbox restore .*?)`/.exec(printed)[1];
    const output = await hosts[0].run(`${restore} --identity /srv/key`, {
      env: bucket.env,
      input: "restore\n",
    });
    t.diagnostic(output);
    await chat("after losing all");
    for (const host of lost.slice(0, 2)) await host.powerOn();
    for (const host of lost.slice(0, 2)) await stops(host);
    await lost[0].run(joinCommandIn(output));
    hosts.push(lost[0]);
    await addServers(joinCommandIn(output), "chat-7");
    await chat("the end");
  });

  await t.test("snapshots of all servers from different moments", async () => {
    for (const [index, host] of hosts.entries()) {
      await host.run("pkill -STOP -f '[c]hatterbox replica'; cp -a /var/lib/chatterbox /srv/snapshot");
      await host.run("pkill -CONT -f '[c]hatterbox replica'");
      // New votes, which the earlier snapshots lack.
      await eventually(() => host.run("systemctl restart chatterbox"));
      await settled(hosts);
      if (index < 2) await chat(`after snapshot ${index}`);
    }
    for (const host of hosts)
      await host.run(
        "systemctl stop chatterbox; rm -rf /var/lib/chatterbox; mv /srv/snapshot /var/lib/chatterbox",
      );
    for (const host of hosts) await host.run("systemctl start chatterbox");
    const { command, remedy } = await eventually(async () => {
      const found = await remedyOf(hosts[0], "cannot-send");
      assert.match(found.remedy, /restore` on chat-7/);
      return found;
    }, TIMEOUT_MS);
    t.diagnostic(remedy);
    hosts[2].write("/srv/key", key);
    const output = await hosts[2].run(`${command} --identity /srv/key`, { input: "restore\n" });
    for (const host of hosts.slice(0, 2)) await host.run(joinCommandIn(output));
    await settled(hosts);
    await chat("after the snapshots");
  });
});
