// What `up` and the services do so that a start never opens a server by accident.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { CHATTERBOX, invitationIn } from "../../support/cluster.mjs";
import { Command } from "../../support/command.mjs";
import { PASSWORD } from "../../support/credentials.mjs";
import { LoopbackServer } from "../../support/loopback-server.mjs";
import { waitForExit } from "../../support/processes.mjs";
import { eventually } from "../../support/waiting.mjs";

const ONE = ["--replicas", "1"];
const up = (server, ...options) => server.run("up", "--port", String(server.port), ...options);
const remove = (server, ...names) =>
  Promise.all(names.map((name) => rm(path.join(server.data, name), { recursive: true })));

async function assertClosed(server) {
  const { code } = await server.client().send("POST", "/sign-up", { name: "Mallory", password: PASSWORD });
  assert.equal(code, "sign_up_closed");
}

test("every `up` prints a setup link until there is an owner", async () => {
  const server = await LoopbackServer.create("closed");
  const link = `${server.url}/#/invitation/`;
  for (const options of [ONE, [], ["--advertise", server.host]]) {
    const printed = await up(server, ...options).output();
    assert.ok(printed.includes(link), printed);
  }
  await assertClosed(server);
  assert.match(await server.run("status").output(), /no owner.*chatterbox setup-link/s);
  assert.match(await new Command(CHATTERBOX, ["demo", "--url", server.url]).error(), /up --trial/);

  await server.run("down").output();
  const logged = up(server, "--foreground");
  let text = "";
  logged.child.stdout.on("data", (part) => {
    text += part;
  });
  await eventually(() => assert.match(text, /chatterbox setup-link --data /));
  assert.doesNotMatch(text, /#\/invitation/, "a log is no place for the link");

  const owner = await server.client().signUp("Olga", invitationIn(await up(server).output()));
  assert.equal((await owner.me()).role, "owner");
  assert.doesNotMatch(await up(server).output(), /invitation|setup-link/);
  assert.doesNotMatch(await server.run("status").output(), /no owner/);
  await logged.kill("SIGTERM");
});

test("an `up` without --trial ends a trial, whether it is stopped, running or without a supervisor", async () => {
  const server = await LoopbackServer.create("trial");
  const killSupervisor = async () => {
    const { supervisor } = await server.state();
    process.kill(supervisor, "SIGKILL");
    await waitForExit(supervisor);
  };
  for (const interrupt of [() => server.run("down").output(), () => {}, killSupervisor]) {
    server.env = { CHATTERBOX_TRIAL: "1" };
    const printed = await up(server, ...ONE).output();
    assert.match(printed, /This is a trial/);
    assert.doesNotMatch(printed, /#\/invitation/);
    await server.client().signUp(`User${Date.now()}`);
    await interrupt();
    server.env = {};
    await up(server).output();
    await assertClosed(server);
    assert.match(await up(server, "--trial").output(), /--trial takes effect only at startup/);
    await server.run("down").output();
  }

  const settings = path.join(server.data, "gateway.toml");
  await writeFile(settings, "trial = true\n");
  server.env = { CHATTERBOX_GATEWAY_CONFIG: settings };
  await up(server).output();
  await assertClosed(server);
});

test("a trial is rejected where other computers could reach it", async () => {
  const server = await LoopbackServer.local("reachable", { options: [...ONE, "--trial"] });
  const rejects = async (...words) =>
    assert.match(await server.run(...words, "--trial").error(), /only for this computer.*omit --trial/);
  await rejects("up", "--host", "0.0.0.0");
  await rejects("up", "--domain", "chat.example.org");
  await rejects("up", "--advertise", server.host);
  await rejects("join", server.host, "token");

  await server.run("down").output();
  const [state, file] = [await server.state(), path.join(server.data, "cluster.json")];
  await writeFile(file, JSON.stringify({ ...state, plan: { ...state.plan, host: "0.0.0.0" } }));
  await rejects("up");
  await up(server, "--trial", "--host", "127.0.0.1").output();

  await up(server, "--advertise", server.host).output();
  await assertClosed(server);
  await rejects("up");
});

test("a directory that has lost its replicas starts no empty cluster", async () => {
  const server = await LoopbackServer.local("lost", { options: ONE });
  const ann = await server.signUpOwner("Ann");
  const rejects = async () => {
    assert.match(await up(server).error(), /had a cluster.*chatterbox restore/);
    assert.ok(!existsSync(path.join(server.data, "r1")));
  };
  const [replica, elsewhere] = ["r1", "unmounted"].map((name) => path.join(server.data, name));
  await server.run("down").output();
  await rename(replica, elsewhere);
  await rejects();
  await remove(server, "membership");
  await rejects();
  await rename(elsewhere, replica);
  await up(server).output();
  assert.equal((await ann.me()).name, "Ann");

  // The disks vanish while the supervisor runs.
  const { supervisor, processes } = await server.state();
  process.kill(supervisor, "SIGSTOP");
  for (const { pid } of processes) process.kill(pid, "SIGKILL");
  for (const { pid } of processes) await waitForExit(pid);
  await remove(server, "r1", "membership");
  process.kill(supervisor, "SIGCONT");
  await eventually(async () =>
    assert.match((await server.status()).membership.waiting_for, /a replica of the existing cluster/),
  );

  await server.run("down").output();
  await remove(server, "r1", "membership", "cluster.json");
  await rejects();
});

test("a first start that was interrupted continues, and `purge` allows a new one", async () => {
  const server = await LoopbackServer.create("interrupted", { TEST_IDLE_SERVICES: "1" });
  assert.match(await up(server, ...ONE, "--timeout", "1").error(), /not ready/);
  await server.run("down").output();
  server.env = {};
  await up(server).output();
  await server.run("down").output();
  await remove(server, "r1", "membership");
  assert.match(await up(server).error(), /chatterbox purge/);
  await server.run("purge", "--yes").output();
  invitationIn(await up(server, ...ONE).output());
});

for (const service of ["replica", "membership"])
  test(`a ${service} without TLS listens beyond loopback only with --allow-plaintext`, async (t) => {
    const server = await LoopbackServer.create(service);
    const address = `127.0.0.1:${server.port}`;
    const own = ["--advertise", address, "--membership", `http://127.0.0.1:${server.port + 1}`];
    const words = [service, "--listen", `0.0.0.0:${server.port}`, ...(service === "replica" ? own : [])];
    const { status, stdout, stderr } = await server.run(...words).ended;
    assert.notEqual(status, 0);
    assert.match(stdout + stderr, /without TLS.*set `tls`.*--allow-plaintext/);

    const allowed = server.run(...words, "--allow-plaintext");
    t.after(() => allowed.kill());
    await eventually(async () => {
      const view = JSON.parse((await server.run("status", "--json", `--${service}`, address).ended).stdout);
      assert.ok(service === "replica" ? view.replicas[0].role !== "unreachable" : view.membership.reachable);
    });
  });
