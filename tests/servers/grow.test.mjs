// Installations of the previous release are upgraded with their settings, and grow and change while users chat.

import assert from "node:assert/strict";

import { Client } from "../support/client.mjs";
import { CHATTERBOX } from "../support/cluster.mjs";
import { skipFile } from "../support/not-run.mjs";
import { MailServer } from "../support/servers/mail-server.mjs";
import { eventually } from "../support/waiting.mjs";
import { labTest } from "./src/lab.mjs";
import { TEST_ADDRESS } from "./src/network.mjs";
import { debianPackage } from "./src/package.mjs";
import { joinCommandIn, settled } from "./src/servers.mjs";
import { Writer } from "./src/writer.mjs";

const { RELEASE, RELEASE_BINARY } = process.env;
if (!RELEASE_BINARY) await skipFile("RELEASE_BINARY is not set; tests/servers/run.sh builds it");

const PAUSE_MS_MAX = 2_000;
const WRITERS = 5;

/** Users who each stay with the gateway of one server. The first one is the owner. */
class Load {
  static async start(t, ...hosts) {
    const load = Object.assign(new Load(), { t, writers: [] });
    const urls = hosts.map(({ address }) => `http://${address}:1050`);
    await eventually(async () => assert.ok((await fetch(`${urls[0]}/health/ready`)).ok));
    t.after(() => Promise.all(load.writers.map((writer) => writer.stop())));
    for (let number = 1; number <= WRITERS; number++)
      load.writers.push(
        new Writer(await new Client(urls[number % urls.length], { retries: true }).signUp(`Writer${number}`)),
      );
    await load.pauseDuring("nothing", async () => {});
    return load;
  }

  /** Prints and returns the longest wait for an acknowledgement, in milliseconds. */
  async pauseDuring(what, action) {
    await action();
    await Promise.all(this.writers.map((writer) => writer.progress()));
    const [{ ms, at }] = this.writers.map((writer) => writer.takeLongestPause()).sort((a, b) => b.ms - a.ms);
    this.t.diagnostic(`longest pause during ${what}: ${ms} ms, at ${at.toISOString()}`);
    return ms;
  }

  /** Reads the messages at another server. */
  async verify(host) {
    for (const writer of this.writers) {
      const reader = Object.assign(writer.client.copy(), { url: `http://${host.address}:1050` });
      await writer.verify(() => reader.texts("general"));
    }
  }
}

/** Makes one cluster of the three hosts, and checks the pauses and the messages. */
async function grow(load, hosts) {
  let join;
  const pauses = [
    await load.pauseDuring("up --advertise", async () => {
      join = joinCommandIn(await hosts[0].run(`chatterbox up --advertise ${hosts[0].address}`));
    }),
    await load.pauseDuring("the first join", () => hosts[1].run(`${join} --host 0.0.0.0`)),
    await load.pauseDuring("the second join", () => hosts[2].run(`${join} --host 0.0.0.0`)),
    await load.pauseDuring("the moves of the voters", () => settled(hosts)),
  ];
  await load.verify(hosts[2]);
  assert.ok(Math.max(...pauses) <= PAUSE_MS_MAX, `pauses of ${pauses.join(", ")} ms`);
}

async function addHosts(lab) {
  return [
    await lab.addHost("chat-1", { install: false }),
    await lab.addHost("chat-2"),
    await lab.addHost("chat-3"),
  ];
}

labTest("a cluster from `up` of the previous release grows with no pause above 2 s", {}, async (lab, t) => {
  const hosts = await addHosts(lab);
  const [first] = hosts;
  first.copy(RELEASE_BINARY, "/usr/local/bin/chatterbox");
  first.copy(CHATTERBOX, "/usr/local/bin/chatterbox.new");
  first.env = { ...first.env, CHATTERBOX_DATA: "/srv/chatterbox" };
  await first.run("chatterbox up --host 0.0.0.0");
  const load = await Load.start(t, first);
  await first.run("mv /usr/local/bin/chatterbox.new /usr/local/bin/chatterbox");
  assert.match(await first.run("chatterbox up"), /An older version is still running/);
  await load.pauseDuring("the upgrade", () => first.run("chatterbox down && chatterbox up"));
  await grow(load, hosts);
});

labTest(
  "the Debian package of the previous release is upgraded, and then grows with no pause above 2 s",
  {},
  async (lab, t) => {
    const hosts = await addHosts(lab);
    const [first] = hosts;
    await first.install(await debianPackage(RELEASE_BINARY, RELEASE));
    await first.run(
      `printf '%s\\n' 'CHATTERBOX_UP="--host 0.0.0.0"' CHATTERBOX_GATEWAY_MAIL_HOURS=9 >>/etc/default/chatterbox
      systemctl restart chatterbox`,
    );
    const load = await Load.start(t, first);
    const upgrade = await debianPackage(CHATTERBOX);
    // The only server restarts, so this pause has no limit.
    await load.pauseDuring("the package upgrade", () => first.install(upgrade));
    await grow(load, hosts);
    assert.match(await hosts[2].run("chatterbox settings"), /mail_hours +9 +the environment of chat-1/);
  },
);

labTest(
  "three servers of the previous release keep their settings, and one command changes the SMTP server",
  {},
  async (lab, t) => {
    const [oldMail, newMail] = [await MailServer.start(TEST_ADDRESS), await MailServer.start(TEST_ADDRESS)];
    t.after(() => [oldMail, newMail].map((mail) => mail.stop()));
    const hosts = [];
    for (const name of ["chat-1", "chat-2", "chat-3"]) {
      hosts.push(await lab.addHost(name, { install: false }));
      await hosts.at(-1).install(await debianPackage(RELEASE_BINARY, RELEASE));
    }
    // The second server has the variables in its own file, and the third only the copy from its join.
    const variables = `SMTP_URL=${oldMail.url} MAIL_FROM=chat@example.org PUBLIC_URL=https://chat.example.org`;
    for (const host of hosts.slice(0, 2))
      await host.run(
        `printf 'CHATTERBOX_GATEWAY_%s\\n' ${variables} >>/etc/default/chatterbox; systemctl restart chatterbox`,
      );
    const join = joinCommandIn(
      await hosts[0].run(`chatterbox up --advertise ${hosts[0].address} --host 0.0.0.0`),
    );
    for (const host of hosts.slice(1)) await host.run(`${join} --host 0.0.0.0`);
    await settled(hosts);
    const load = await Load.start(t, ...hosts);

    async function sendsThrough(mail) {
      for (const { address } of hosts) {
        const owner = Object.assign(load.writers[0].client.copy(), { url: `http://${address}:1050` });
        assert.equal((await owner.ok("POST", "/jobs/test-mail", { email: "ann@example.org" })).sent, true);
      }
      assert.equal(mail.emails.items.splice(0).length, hosts.length);
    }

    for (const host of hosts.toReversed()) {
      const upgrade = await debianPackage(CHATTERBOX);
      await load.pauseDuring(`the upgrade of ${host.name}`, () => host.install(upgrade));
      await eventually(async () => assert.equal((await host.status()).up, 3));
    }
    await settled(hosts);
    await sendsThrough(oldMail);

    const pauses = [
      await load.pauseDuring("set smtp_url", () => hosts[2].run(`chatterbox set smtp_url=${newMail.url}`)),
      await load.pauseDuring("set readers", () => hosts[1].run("chatterbox set readers=3")),
    ];
    await sendsThrough(newMail);
    assert.ok(Math.max(...pauses) <= PAUSE_MS_MAX, `pauses of ${pauses.join(", ")} ms`);

    for (const host of hosts) await host.run("systemctl restart chatterbox");
    await settled(hosts);
    await sendsThrough(newMail);
    await load.verify(hosts[2]);
  },
);
