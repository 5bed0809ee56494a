// The comparison of the accounts with a directory. Saving the settings starts one at once.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { Directory, DIRECTORY_PASSWORD, needDirectory } from "../../support/servers/directory.mjs";
import { addProvider, checkHidden, groupMembers, startTeam } from "./providers.mjs";

await needDirectory();
const team = await startTeam({ gateways: 2 });
const secrets = [DIRECTORY_PASSWORD];

/**
 * Starts a directory with these people, who all sign in. `compare(changes)` runs a comparison with changed
 * settings to its end; `fails(reason, changes)` expects that it fails. `active()` names who still is.
 * @param {import("node:test").TestContext} t
 * @param {string[]} logins
 * @param {object} [options] of `Directory.start`
 */
async function company(t, logins, options) {
  const people = Object.fromEntries(logins.map((login) => [login, {}]));
  const directory = await Directory.start({ ...options, people: { ...options?.people, ...people } });
  t.after(() => directory.stop());
  secrets.push(directory.bindPassword);
  const provider = await addProvider(team, t, directory);
  const clients = Object.fromEntries(logins.map((login) => [login, team.visitor()]));
  for (const login of logins)
    assert.equal(await clients[login].signIn(login, DIRECTORY_PASSWORD), "signed_in");

  const save = (changes = {}) =>
    provider.save({ ...changes, directory: { compare_minutes: 60, ...changes.directory } });
  const compare = async (/** @type {object} */ changes) => {
    await save(changes);
    await expect.poll(async () => (await team.settings()).providers[0].compared_ms).toBeDefined();
    assert.equal((await team.settings()).comparison_error, undefined);
  };
  const active = async () =>
    (await team.owner.people())
      .filter((one) => one.active && logins.includes(one.name))
      .map((one) => one.name);
  /** @type {(reason: RegExp, changes?: object) => Promise<void>} */
  const fails = async (reason, changes) => {
    const before = await active();
    await save(changes);
    await expect.poll(async () => (await team.settings()).comparison_error ?? "").toMatch(reason);
    assert.deepEqual(await active(), before);
  };
  return { directory, provider, clients, compare, fails, active };
}

test("deactivates who has left, and ends their sessions", async (t) => {
  const { directory, clients, compare, active } = await company(t, ["ann", "bob", "cy"]);
  await directory.remove("bob");
  await directory.rename("cy", "cyrus");
  await compare();
  assert.deepEqual(await active(), ["ann", "cy"]);
  await expect.poll(() => clients.bob.me()).toBeUndefined();
  const { author, user, provider } = await team.lastAudit("deactivated");
  assert.deepEqual([author.id, user.name, provider], [0, "bob", "Directory"]);
});

test("activates who returns, but not whom an admin has deactivated", async (t) => {
  const { directory, compare, active } = await company(t, ["dan", "eva", "fay"]);
  const settings = { allowed_groups: ["staff"] };
  await team.owner.ok("PATCH", `/people/${(await team.person("fay")).id}`, { active: false });
  await directory.setGroup("staff", ["dan", "fay"]);
  await compare(settings);
  assert.deepEqual(await active(), ["dan"]);

  await directory.setGroup("staff", ["dan", "eva", "fay"]);
  await compare(settings);
  assert.deepEqual(await active(), ["dan", "eva"]);
  assert.equal(await team.visitor().signIn("eva", DIRECTORY_PASSWORD), "signed_in");
  assert.equal(await team.visitor().signIn("fay", DIRECTORY_PASSWORD), "not_admitted");
});

test("keeps roles, groups and addresses without a sign-in, and creates no account", async (t) => {
  const { directory, clients, compare } = await company(t, ["gil", "hal"], { people: { stranger: {} } });
  const { id } = await team.owner.ok("POST", "/groups", { name: "helpdesk" });
  const roles = [{ group: "it", role: "admin" }];
  const settings = { trusts_addresses: true, roles, groups: [{ group: "it", id }] };
  for (const [admin, member] of [
    ["gil", "hal"],
    ["hal", "gil"],
  ]) {
    await directory.setGroup("it", [admin, "stranger"]);
    await directory.change("gil", { mail: `under.${admin}@example.org` });
    await compare(settings);
    assert.deepEqual(
      [(await team.person(admin)).role, (await team.person(member)).role],
      ["admin", "member"],
    );
    assert.deepEqual(await groupMembers(team, id), [admin]);
    assert.equal(await clients.gil.address(), `under.${admin}@example.org`);
  }
  assert.equal(await team.person("stranger"), undefined);
});

test("deactivates expired and disabled accounts, but not one that wrong passwords locked out", async (t) => {
  const { directory, compare, active } = await company(t, ["tia", "uma", "vic"]);
  await directory.change("tia", { objectClass: ["inetOrgPerson", "shadowAccount"], shadowExpire: "1" });
  await directory.change("uma", { pwdAccountLockedTime: "000001010000Z" });
  await directory.change("vic", { pwdAccountLockedTime: "20200101000000Z" });
  // OpenLDAP itself would accept this password.
  assert.equal(await team.visitor().signIn("tia", DIRECTORY_PASSWORD), "wrong_credentials");
  assert.equal((await team.lastAudit("sign_in_failed")).reason, "tia: the account has expired");
  await compare();
  assert.deepEqual(await active(), ["vic"]);
});

test("never deactivates the last owner", async (t) => {
  const { directory, provider, compare, active } = await company(t, ["ida", "jo"], { people: { boss: {} } });
  await team.owner.ok("POST", `/me/providers/${provider.id}`, { name: "boss", password: DIRECTORY_PASSWORD });
  await directory.remove("boss", "jo");
  await compare();
  assert.deepEqual(await active(), ["ida"]);
  assert.equal((await team.person("Owner")).active, true);
});

/** Entries that come before the people of a test. @param {number} count */
const crowd = (count) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`other${index}`, {}]));

test("reads a directory of several pages to its end", async (t) => {
  const { directory, compare, active } = await company(t, ["kai", "lea", "max"], { people: crowd(1100) });
  await directory.remove("lea");
  await compare();
  assert.deepEqual(await active(), ["kai", "max"]);
});

test("changes nothing if the directory stops before the last entry", async (t) => {
  const people = { nia: {}, ...crowd(20) };
  const { fails } = await company(t, ["nia", "oli"], { people, sizeLimit: "10" });
  await fails(/incomplete/);
});

test("changes nothing while the directory is down, and tries again", async (t) => {
  const { directory, fails, active } = await company(t, ["pia", "quinn"]);
  await directory.remove("quinn");
  await directory.down();
  await fails(/unreachable/);
  await directory.up();
  await expect.poll(active, { timeout: 60_000 }).toEqual(["pia"]);
  await expect.poll(async () => (await team.settings()).comparison_error).toBeUndefined();
});

test("changes nothing by an answer that is not plausible", async (t) => {
  const { directory, provider, fails, compare, active } = await company(t, ["rae", "sam"], {
    people: { stranger: {} },
  });
  await fails(/matches no user/, { directory: { filter: "(objectClass=device)" } });
  await provider.save({ directory: { compare_minutes: 60, filter: "(uid=stranger)" } });
  await expect.poll(async () => (await team.settings()).providers[0].held_sync?.affected).toBe(2);
  assert.deepEqual(await active(), ["rae", "sam"]);
  await fails(/base missing/, { directory: { base_dn: `ou=gone,${directory.baseDn}` } });
  await fails(/bind refused/, { secret: "an outdated password" });
  await fails(/no entry has memberOf/, { roles: [{ group: "it", role: "admin" }] });
  await compare();
  await directory.remove("rae", "sam", "stranger");
  await fails(/matches no user/);
  assert.deepEqual(await active(), ["rae", "sam"]);
});

test("has shown no password", async () => {
  await checkHidden(team, [...secrets, "an outdated password"]);
});
