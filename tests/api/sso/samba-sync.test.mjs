// Offboarding and other changes that the sync takes from an Active Directory domain controller.

import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { after, test } from "node:test";

import { PASSWORD } from "../../support/credentials.mjs";
import { expect } from "../../support/expect.mjs";
import * as ldif from "../../support/servers/ldif.mjs";
import { needSamba, Samba, SAMBA_ENV, SAMBA_PASSWORD } from "../../support/servers/samba.mjs";
import { department, heldSync } from "../sign-in/held-sync.mjs";
import { addProvider, startTeam } from "../sign-in/providers.mjs";
import { Employee } from "./employee.mjs";

/** @typedef {import("node:test").TestContext} TestContext */

await needSamba();
const samba = await Samba.start();
after(() => samba.stop());
const team = await startTeam({ replicas: 3, env: SAMBA_ENV });

/** The provider's entry in the settings. Undefined while the cluster has no leader. */
const status = async () => (await team.owner.send("GET", "/sign-in/settings")).body.providers?.[0];
/** @type {(prefix: string, length: number) => string[]} */
const numbered = (prefix, length) => Array.from({ length }, (_, index) => `${prefix}${index}`);
/** @type {(employee: Employee) => Promise<Record<string, any>>} */
const accountOf = async ({ id }) => (await team.owner.people()).find((one) => one.id === id);

/** @type {(t: TestContext, login: string) => Promise<Employee>} */
async function signIn(t, login) {
  const client = team.visitor();
  assert.equal(await client.signIn(login, SAMBA_PASSWORD), "signed_in", login);
  return Employee.connect(t, client);
}

/**
 * Creates the users and groups, adds the provider, and signs everyone in.
 * @param {TestContext} t
 * @param {string[]} logins
 * @param {{groups?: Record<string, string[]>, settings?: object, url?: string}} [options]
 */
async function company(t, logins, { groups = {}, settings, url = samba.url } = {}) {
  await samba.addPeople(Object.fromEntries(logins.map((login) => [login, { mail: `${login}@example.org` }])));
  for (const [name, members] of Object.entries(groups)) await samba.setGroup(name, members);
  const { id } = await addProvider(team, t, samba, { ...settings, directory: { url, compare_minutes: 60 } });
  const finished = (since = 0) =>
    expect.poll(async () => (await status())?.compared_ms ?? 0, { timeout: 120_000 }).toBeGreaterThan(since);
  await finished();
  const staff = [];
  for (const login of logins) staff.push(await signIn(t, login));
  /** Runs a sync to its end. @param {{approve?: number, meanwhile?: () => Promise<void>}} [options] */
  const sync = async ({ approve, meanwhile } = {}) => {
    const { compared_ms } = await status();
    await team.owner.ok("POST", `/providers/${id}/sync`, { approve });
    await meanwhile?.();
    await finished(compared_ms);
  };
  return { id, staff, sync };
}

test("a user cannot escape offboarding by setting a password and unlinking", async (t) => {
  const { id, staff, sync } = await company(t, ["ann", "bob"]);
  const [ann, bob] = staff;
  await ann.client.ok("POST", "/me/password", { password: PASSWORD });
  assert.equal((await ann.client.send("DELETE", `/me/providers/${id}`)).status, 403);
  assert.equal(await team.visitor().signIn("ann", PASSWORD), "signed_in");
  await samba.disable("ann");
  await sync();
  await ann.losesAccess();
  assert.equal(await team.visitor().signIn("ann", PASSWORD), "wrong_credentials");
  await bob.hasAccess();
});

test("only a past expiry date revokes access, and extending it restores no session or token", async (t) => {
  const { staff, sync } = await company(t, ["cal", "cam", "cat", "coy"]);
  const [cal, ...others] = staff;
  await samba.expire("cal");
  await samba.tool("user", "setexpiry", "cam", "--days=1");
  await samba.change("cat", { accountExpires: "0" });
  await samba.change("coy", { pwdLastSet: "0" });
  await sync();
  await cal.losesAccess();
  for (const other of others) await other.hasAccess();

  await samba.change("cal", { accountExpires: "0" });
  await sync();
  assert.equal((await signIn(t, "cal")).id, cal.id);
  await cal.losesAccess();
});

test("renaming an allowed group deactivates nobody until an owner approves", async (t) => {
  const logins = numbered("clerk", 6);
  const { id, staff, sync } = await company(t, ["seller", ...logins], {
    groups: { staff: logins, sales: ["seller"] },
    settings: { allowed_groups: ["staff", "sales"] },
  });
  const [seller, ...clerks] = staff;
  const renameAndSync = async () => {
    await samba.modify(ldif.rename(samba.groupDn("staff"), "CN=crew"));
    await team.owner.ok("POST", `/providers/${id}/sync`, {});
    await expect.poll(status).toMatchObject({ held_sync: { affected: 6, total: 7 } });
  };
  await renameAndSync();
  assert.deepEqual(new Set((await status()).held_sync.users), new Set(clerks.map((one) => one.id)));
  assert.equal(await team.visitor().signIn(logins[0], SAMBA_PASSWORD), "not_admitted");
  await clerks[0].losesAccess();
  await samba.modify(ldif.rename(samba.groupDn("crew"), "CN=staff"));
  await sync();
  assert.equal((await status()).held_sync, undefined);
  assert.deepEqual(await clerks[0].statuses("/me"), [401, 200]);
  for (const one of [seller, ...clerks.slice(1)]) await one.hasAccess();

  await renameAndSync();
  assert.equal((await seller.client.send("POST", `/providers/${id}/sync`, { approve: 6 })).status, 403);
  await sync({ approve: 6 });
  for (const clerk of clerks) await clerk.losesAccess();
  await seller.hasAccess();
});

test("renaming or emptying a mapped group affects only those who sign in until an owner approves", async (t) => {
  const logins = numbered("sailor", 3);
  const { id: group, settings, counts } = await department(team, { it: "officers", crew: "deck" });
  // Three of 16 is a plausible share of the team, but not of the admins or of the group.
  const { id, sync } = await company(t, [...logins, ...numbered("docker", 13)], {
    groups: { officers: logins, deck: logins },
    settings,
  });
  const unchanged = { admins: 3, group: 3, room: 3 };
  const all = { affected: 3, total: 3 };
  const held = { affected: 3, total: 16, removed: 0, roles: [], groups: [] };

  await samba.modify(ldif.rename(samba.groupDn("officers"), "CN=leaders"));
  await sync();
  assert.deepEqual(await heldSync(team, { id }), { ...held, roles: [{ role: "admin", ...all }] });
  assert.deepEqual(await counts(logins), unchanged);
  await signIn(t, logins[0]);

  await samba.modify(ldif.rename(samba.groupDn("leaders"), "CN=officers"));
  await samba.setGroup("deck", []);
  await sync();
  assert.deepEqual(await heldSync(team, { id }), { ...held, groups: [{ id: group, ...all }] });
  assert.deepEqual(await counts(logins), { ...unchanged, admins: 2 });
  await sync({ approve: 3 });
  await expect.poll(() => counts(logins)).toEqual({ admins: 3, group: 0, room: 0 });
});

test("a sign-in rejected by the allowed groups revokes access before the next sync", async (t) => {
  const { staff } = await company(t, ["gus", "guy"], {
    groups: { pilots: ["gus", "guy"] },
    settings: { allowed_groups: ["pilots"] },
  });
  await samba.setGroup("pilots", ["guy"]);
  assert.equal(await team.visitor().signIn("gus", SAMBA_PASSWORD), "not_admitted");
  await staff[0].losesAccess();
});

test("a newcomer with a leaver's email address gets a new account", async (t) => {
  const { staff, sync } = await company(t, ["dan", "dot"], { settings: { links_by_address: true } });
  await samba.remove("dan");
  await sync();
  await samba.addPeople({ daniela: { mail: "dan@example.org" } });
  const daniela = await signIn(t, "dan@example.org");
  assert.notEqual(daniela.id, staff[0].id);
  assert.equal(await daniela.client.address(), "dan@example.org");
  assert.equal((await accountOf(staff[0])).active, false);
});

test("email notifications follow a changed address", async (t) => {
  const { staff, sync } = await company(t, ["eva"]);
  const [{ client }] = staff;
  await team.confirmAddress(client, "eva@example.org");
  await samba.change("eva", { mail: "eva.new@example.org" });
  await sync();
  assert.equal(await client.address(), "eva.new@example.org");
  assert.equal((await client.ok("GET", "/me/notifications")).email, "eva.new@example.org");
});

test("a name follows at sign-in and in the sync, unless the user chose their own", async (t) => {
  const logins = ["fay", "fin", "flo"];
  const { staff, sync } = await company(t, logins);
  const names = async () => (await Promise.all(staff.map(accountOf))).map((one) => one.name);
  await staff[2].client.ok("PATCH", "/me", { name: "Florence" });
  for (const login of logins) await samba.change(login, { displayName: `${login} Smith` });
  await signIn(t, "fay");
  assert.deepEqual(await names(), ["fay Smith", "fin", "Florence"]);
  await sync();
  assert.deepEqual(await names(), ["fay Smith", "fin Smith", "Florence"]);
});

/**
 * A TCP proxy in front of Samba. `holdNext` resolves once the next connection waits there, to a function
 * that lets it through and resolves when it has closed.
 * @param {TestContext} t
 */
async function startGate(t) {
  const holders = [];
  const server = createServer((socket) => {
    socket.on("error", () => {});
    const release = () =>
      new Promise((closed) => pipeline(socket, connect(636, samba.address), socket, closed));
    if (holders.length > 0) holders.shift()(release);
    else release();
  });
  await once(server.listen(0, samba.address), "listening");
  t.after(() => server.close());
  return {
    url: `${samba.url}:${server.address().port}`,
    holdNext: () => new Promise((resolve) => holders.push(resolve)),
  };
}

/** @type {Record<string, (release: () => Promise<void>, leader: string) => Promise<void>>} */
const FAULTS = {
  "in a healthy cluster": (release) => release(),
  "when the leader is killed while the sync reads": async (release, leader) => {
    await team.cluster.kill(leader);
    await release();
  },
  "when the leader is killed while the sync writes": async (release, leader) => {
    // Without its followers, the leader receives the sync's first change but cannot commit it.
    const followers = team.cluster.replicas.filter((name) => name !== leader);
    await Promise.all(followers.map((name) => team.cluster.pause(name)));
    await release();
    await team.cluster.kill(leader);
    await Promise.all(followers.map((name) => team.cluster.resume(name)));
  },
};

for (const [round, [when, fault]] of Object.entries(FAULTS).entries()) {
  test(`a disabled user, an expired user and a demoted admin lose access ${when}`, async (t) => {
    // Three of 16 is too small a share to need an owner's approval.
    const logins = numbered(`round${round}-`, 16);
    const gate = await startGate(t);
    const { staff, sync } = await company(t, logins, {
      url: gate.url,
      groups: { "chat-admins": [logins[2]] },
      settings: { roles: [{ group: "chat-admins", role: "admin" }] },
    });
    const [disabled, expired, admin, ...others] = staff;
    const deleteOthersMessage = async () => {
      const { seq } = await others[0].request({ t: "send", body: "Hello" });
      const answer = await admin.request({ t: "take_away", seq });
      return answer.code ?? answer.t;
    };
    assert.deepEqual(await admin.statuses("/audit"), [200, 200]);
    assert.equal(await deleteOthersMessage(), "done");

    await samba.disable(logins[0]);
    await samba.expire(logins[1]);
    await samba.setGroup("chat-admins", []);
    const leader = await team.cluster.leader();
    const held = gate.holdNext();
    await sync({ meanwhile: async () => fault(await held, leader) });

    await disabled.losesAccess();
    await expired.losesAccess();
    await expect.poll(() => admin.statuses("/audit")).toEqual([403, 403]);
    assert.equal(await deleteOthersMessage(), "forbidden");
    for (const other of others) await other.hasAccess();
  });
}
