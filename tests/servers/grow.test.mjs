// An installation of the previous release on one machine grows to three servers while users chat.

import assert from "node:assert/strict";

import { Client } from "../support/client.mjs";
import { CHATTERBOX } from "../support/cluster.mjs";
import { skipFile } from "../support/not-run.mjs";
import { eventually } from "../support/waiting.mjs";
import { labTest } from "./src/lab.mjs";
import { debianPackage } from "./src/package.mjs";
import { joinCommandIn, settled } from "./src/servers.mjs";
import { Writer } from "./src/writer.mjs";

const { RELEASE, RELEASE_BINARY } = process.env;
if (!RELEASE_BINARY) await skipFile("RELEASE_BINARY is not set; tests/servers/run.sh builds it");

const PAUSE_MS_MAX = 2_000;
const WRITERS = 5;

/** Users at the first server's gateway, which keeps its port. */
class Load {
  static async start(t, host) {
    const load = Object.assign(new Load(), { t, writers: [] });
    const url = `http://${host.address}:1050`;
    await eventually(async () => assert.ok((await fetch(`${url}/health/ready`)).ok));
    t.after(() => Promise.all(load.writers.map((writer) => writer.stop())));
    for (let number = 1; number <= WRITERS; number++)
      load.writers.push(new Writer(await new Client(url, { retries: true }).signUp(`Writer${number}`)));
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
      `echo 'CHATTERBOX_UP="--host 0.0.0.0"' >>/etc/default/chatterbox && systemctl restart chatterbox`,
    );
    const load = await Load.start(t, first);
    const upgrade = await debianPackage(CHATTERBOX);
    // The only server restarts, so this pause has no limit.
    await load.pauseDuring("the package upgrade", () => first.install(upgrade));
    await grow(load, hosts);
  },
);
