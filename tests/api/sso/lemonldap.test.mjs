// Sign-in and offboarding through a real LemonLDAP::NG, whose users are in a real Samba domain.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { LemonLdap, needLemonLdap } from "../../support/servers/lemonldap.mjs";
import * as ldif from "../../support/servers/ldif.mjs";
import { needSamba, Samba } from "../../support/servers/samba.mjs";
import { department, heldSync } from "../sign-in/held-sync.mjs";
import { entryOf, failSync, KEPT, poll, REVOKED, signInWithToken, sync } from "../sign-in/offboarding.mjs";
import { addProvider, diagnose, startTeam } from "../sign-in/providers.mjs";

await needSamba();
await needLemonLdap();
const samba = await Samba.start();
after(() => samba.stop());
const team = await startTeam({ replicas: 3 });
const portal = await LemonLdap.start(samba, team.cluster.url);
after(() => portal.stop());

/** Creates users in the domain and signs them in. @param {any} provider @param {string[]} logins */
async function hire(provider, logins) {
  await samba.addPeople(Object.fromEntries(logins.map((login) => [login, { mail: `${login}@corp.test` }])));
  const people = [];
  for (const login of logins) people.push(await signInWithToken(team, provider, login));
  return people;
}

test("reads the name and the email address from signed userinfo", async (t) => {
  const [ann] = await hire(await addProvider(team, t, portal), ["ann"]);
  assert.deepEqual([(await ann.me()).name, await ann.address()], ["ann", "ann@corp.test"]);
});

test("the settings test accepts a secret with +/= and does not blame the redirect URI", async () => {
  assert.deepEqual((await diagnose(team, portal.settings())).steps, {
    discovery: "ok",
    clock: "ok",
    keys: "ok",
    client: "ok",
    userinfo: "ok",
    refresh_token: "ok",
    redirect: "not_checked",
  });
  assert.equal((await diagnose(team, portal.settings({ secret: "wrong" }))).steps.client, "client_refused");
});

test("reports unchecked accounts unless the scopes have offline_access", async (t) => {
  const changes = { openid: { scopes: "" } };
  assert.equal((await diagnose(team, portal.settings(changes))).steps.refresh_token, "no_refresh_token");
  const provider = await addProvider(team, t, portal, changes);
  await hire(provider, ["bob"]);
  assert.equal((await entryOf(team, provider)).unchecked_accounts, 1);
});

for (const [round, when] of ["at the next sync", "although the leader is killed during the sync"].entries()) {
  test(`a disabled user, an expired user and a demoted admin lose access ${when}`, async (t) => {
    const provider = await addProvider(team, t, portal, { roles: [{ group: "admins", role: "admin" }] });
    // Three of 16 is a plausible share, which needs no approval.
    const logins = Array.from({ length: 16 }, (_, index) => `user-${round}-${index}`);
    const [disabled, expired, admin, ...others] = await hire(provider, logins);
    const auditStatus = async () => (await admin.send("GET", "/audit")).status;
    await samba.setGroup("admins", [logins[2]]);
    await sync(team, provider);
    assert.equal(await auditStatus(), 200);

    await samba.disable(logins[0]);
    await samba.expire(logins[1]);
    await samba.setGroup("admins", []);
    const leader = await team.cluster.leader();
    if (round === 1) {
      t.after(() => team.cluster.resumeRestarts());
      await team.cluster.pauseRestarts();
      portal.beforeTokenResponse = () => {
        portal.beforeTokenResponse = undefined;
        return team.cluster.kill(leader);
      };
    }
    await team.owner.ok("POST", `/providers/${provider.id}/sync`, {});
    await poll(disabled.access).toEqual(REVOKED);
    await poll(expired.access).toEqual(REVOKED);
    await poll(auditStatus).toBe(403);
    for (const person of [admin, ...others]) assert.deepEqual(await person.access(), KEPT);
    if (round === 1) assert.notEqual(await team.cluster.leader(), leader);
  });
}

test("with its default filter, the portal reports deleted users but not disabled or expired ones", async (t) => {
  const lax = await LemonLdap.start(samba, team.cluster.url, { AuthLDAPFilter: "" });
  t.after(() => lax.stop());
  const provider = await addProvider(team, t, lax);
  const people = await hire(provider, ["cleo", "dan", "eva"]);
  await samba.remove("cleo");
  await samba.disable("dan");
  await samba.expire("eva");
  await sync(team, provider);
  assert.deepEqual(await Promise.all(people.map((one) => one.access())), [REVOKED, KEPT, KEPT]);
});

test("holds the sync while the portal rejects everyone because its LDAP server is down", async (t) => {
  const provider = await addProvider(team, t, portal);
  const people = await hire(provider, ["fay", "gil"]);
  t.after(() => samba.up());
  await samba.down();
  await sync(team, provider);
  assert.equal((await entryOf(team, provider)).held_sync.affected, 2);
  await samba.up();
  await sync(team, provider);
  assert.equal((await entryOf(team, provider)).held_sync, undefined);
  for (const person of people) assert.deepEqual(await person.access(), KEPT);
});

/** Changes the claims that the portal sends. @param {object} more */
const exportClaims = (more) =>
  portal.reconfigure({ oidcRPMetaDataExportedVars: { chat: { name: "cn", email: "mail", ...more } } });

test("holds the sync if groups are renamed or the portal omits them, until an owner approves", async (t) => {
  const logins = Array.from({ length: 6 }, (_, index) => `sailor${index}`);
  const { id, settings, counts } = await department(team);
  const provider = await addProvider(team, t, portal, settings);
  await hire(provider, logins);
  await samba.setGroup("it", logins.slice(0, 3));
  await samba.setGroup("crew", logins);
  const unchanged = { admins: 3, group: 6, room: 6 };
  const everything = {
    affected: 6,
    total: 6,
    removed: 0,
    roles: [{ role: "admin", affected: 3, total: 3 }],
    groups: [{ id, affected: 6, total: 6 }],
  };
  const expectSync = async (/** @type {object | undefined} */ held) => {
    await sync(team, provider);
    assert.deepEqual(await heldSync(team, provider), held);
    await poll(() => counts(logins)).toEqual(unchanged);
  };
  const rename = (/** @type {string} */ from, /** @type {string} */ to) =>
    samba.modify(...["it", "crew"].map((name) => ldif.rename(samba.groupDn(name + from), `CN=${name}${to}`)));
  await expectSync(undefined);

  await rename("", "-new");
  await expectSync(everything);
  await signInWithToken(team, provider, logins[0]);
  assert.deepEqual(await counts(logins), { admins: 2, group: 5, room: 5 });
  await rename("-new", "");
  await expectSync(undefined);

  t.after(() => exportClaims({ groups: "groups" }));
  await exportClaims({});
  await expectSync(everything);
  await sync(team, provider, { approve: 6 });
  await poll(() => counts(logins)).toEqual({ admins: 0, group: 0, room: 0 });
});

test("signs nobody out while the portal is down, and catches up afterwards", async (t) => {
  const provider = await addProvider(team, t, portal);
  const [hal] = await hire(provider, ["hal"]);
  await portal.down();
  await failSync(team, provider, /unreachable/);
  assert.deepEqual(await hal.access(), KEPT);
  await samba.disable("hal");
  await portal.up();
  await poll(hal.access).toEqual(REVOKED);
});
