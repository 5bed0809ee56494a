// Renamed groups and a missing groups claim change nothing sweeping until an owner approves.

import assert from "node:assert/strict";
import { after, afterEach, test } from "node:test";

import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { department, heldSync } from "./held-sync.mjs";
import { KEPT, poll, REVOKED, signInWithToken, sync } from "./offboarding.mjs";
import { addProvider, startTeam } from "./providers.mjs";

const team = await startTeam();
const server = await OpenIdProvider.start();
server.allow(team.cluster.url);
after(() => server.stop());
afterEach(() => server.behave());

const UNCHANGED = { admins: 3, group: 6, room: 6 };

/**
 * Signs in six people of the crew, of whom the first three are admins, and some `others` without groups.
 * @param {import("node:test").TestContext} t
 * @param {number} [others]
 * @param {object} [more] further settings of the provider
 */
async function company(t, others = 0, more = {}) {
  const { id, settings, counts } = await department(team);
  Object.assign(settings, more);
  const provider = await addProvider(team, t, server, settings);
  const everyone = Array.from({ length: 6 + others }, () => team.newName("Employee"));
  const [logins, clients] = [everyone.slice(0, 6), []];
  for (const [index, name] of everyone.entries()) {
    server.accounts[name] = { name, groups: index < 3 ? ["it", "crew"] : index < 6 ? ["crew"] : undefined };
    clients.push(await signInWithToken(team, provider, name));
  }
  await poll(() => counts(logins)).toEqual(UNCHANGED);
  const setGroups = (/** @type {string[] | undefined} */ groups, names = logins) => {
    for (const name of names) server.accounts[name].groups = groups;
  };
  const everything = {
    affected: 6,
    total: everyone.length,
    removed: 0,
    roles: [{ role: "admin", affected: 3, total: 3 }],
    groups: [{ id, affected: 6, total: 6 }],
  };
  return {
    provider,
    settings,
    logins,
    clients,
    setGroups,
    everything,
    counts: (names = logins) => counts(names),
  };
}

test("holds renamed groups of a small part of the team, and applies them once approved", async (t) => {
  const { provider, setGroups, everything, counts } = await company(t, 25);
  setGroups(["renamed"]);
  await sync(team, provider);
  assert.deepEqual([await heldSync(team, provider), await counts()], [everything, UNCHANGED]);
  await sync(team, provider, { approve: 6 });
  assert.equal(await heldSync(team, provider), undefined);
  await poll(counts).toEqual({ admins: 0, group: 0, room: 0 });
});

test("an approval of lost groups does not cover lost access", async (t) => {
  const { provider, logins, clients, setGroups } = await company(t);
  setGroups([]);
  await sync(team, provider);
  for (const login of logins) server.disabled.add(login);
  await sync(team, provider, { approve: 6 });
  assert.equal((await heldSync(team, provider)).removed, 6);
  assert.deepEqual(await clients[0].access(), KEPT);
});

test("changes nothing if the provider has never sent groups after a refresh, and says so", async (t) => {
  const { provider, logins, setGroups, counts } = await company(t, 1);
  setGroups(undefined);
  await sync(team, provider);
  assert.deepEqual([await heldSync(team, provider), await counts()], [undefined, UNCHANGED]);
  await poll(async () => (await team.settings()).comparison_error ?? "").toMatch(
    /6 of the linked accounts could not be rechecked: the provider did not send their groups/,
  );
  setGroups([], [logins[0]]);
  await signInWithToken(team, provider, logins[0]);
  await poll(counts).toEqual({ admins: 2, group: 5, room: 5 });
});

test("a sign-in without the claim suspends the role, the group and its room until one has it", async (t) => {
  const { provider, logins, setGroups, counts } = await company(t);
  setGroups(undefined);
  await signInWithToken(team, provider, logins[0]);
  assert.deepEqual(await counts(), { admins: 2, group: 5, room: 5 });
  setGroups(["it", "crew"]);
  await signInWithToken(team, provider, logins[0]);
  assert.deepEqual(await counts(), UNCHANGED);
});

test("neither a sign-in nor a sync takes away a role or group that an admin has given", async (t) => {
  const { provider, settings, counts } = await company(t);
  server.accounts.Helper = { name: "Helper", groups: [] };
  const { id } = await (await signInWithToken(team, provider, "Helper")).me();
  await team.owner.ok("PATCH", `/people/${id}`, { role: "admin" });
  await team.owner.ok("PATCH", `/groups/${settings.groups[0].id}`, { add: [id] });
  await sync(team, provider);
  server.accounts.Helper.groups = undefined;
  await signInWithToken(team, provider, "Helper");
  await sync(team, provider);
  assert.deepEqual(await counts(["Helper"]), { admins: 1, group: 1, room: 1 });
});

for (const [when, groups] of [
  ["without the claim", undefined],
  ["outside them during a hold", ["renamed"]],
]) {
  test(`with allowed groups, a sign-in ${when} suspends the account until one confirms it`, async (t) => {
    const { provider, logins, clients, setGroups, counts } = await company(t, 0, {
      allowed_groups: ["crew"],
    });
    setGroups(groups);
    await sync(team, provider);
    assert.equal(await team.visitor().visit(provider, logins[0]), "not_admitted");
    await sync(team, provider);
    await poll(clients[0].access).toEqual(REVOKED);
    assert.deepEqual(await counts(), { admins: 2, group: 5, room: 5 });
    setGroups(["it", "crew"]);
    await signInWithToken(team, provider, logins[0]);
    assert.deepEqual([await clients[0].access(), await counts()], [{ session: 401, token: 200 }, UNCHANGED]);
  });
}

test("saving the settings keeps the hold until the next sync has ended", async (t) => {
  const { provider, settings, setGroups, everything, counts } = await company(t);
  setGroups(["renamed"]);
  await sync(team, provider);
  // The four parallel rechecks of the new sync hang.
  const hanging = [];
  server.intercept = (request, response) =>
    request.url === "/token" && hanging.length < 4 && hanging.push(response);
  await provider.save(settings);
  await poll(() => hanging.length).toBe(4);
  assert.deepEqual([await heldSync(team, provider), await counts()], [everything, UNCHANGED]);
  for (const response of hanging) response.writeHead(503).end();

  await provider.save({
    roles: [{ group: "renamed", role: "admin" }],
    groups: [{ ...settings.groups[0], group: "renamed" }],
  });
  await poll(() => heldSync(team, provider)).toBeUndefined();
  await poll(counts).toEqual({ ...UNCHANGED, admins: 6 });
});

/** Lets userinfo fail for everyone else. @type {(login: string | undefined, status: number) => void} */
function answerOnlyFor(login, status) {
  server.alterAnswer.userinfo = (answer) => {
    if (answer.body.sub !== login) Object.assign(answer, { status, body: {} });
  };
}

for (const [status, more, removed] of [
  [403, {}, 0],
  [500, {}, 0],
  [403, { allowed_groups: ["crew"] }, 1],
]) {
  const what = removed ? "allowed" : "mapped";
  test(`holds a renamed ${what} group while userinfo returns ${status} for all but one person`, async (t) => {
    const { provider, logins, setGroups, counts } = await company(t, 0, more);
    setGroups(["renamed"]);
    for (const login of logins.slice(0, status === 403 ? 3 : 1)) {
      answerOnlyFor(login, status);
      await sync(team, provider);
      const held = await heldSync(team, provider);
      assert.deepEqual([held?.affected, held?.removed, await counts()], [1, removed, UNCHANGED]);
    }
  });
}

test("applies one person's loss although userinfo rejects another, and names that error", async (t) => {
  const { provider, logins, setGroups, counts } = await company(t);
  setGroups([], [logins[0]]);
  server.alterAnswer.userinfo = (answer) => {
    if (answer.body.sub === logins[1]) Object.assign(answer, { status: 403, body: {} });
  };
  await sync(team, provider);
  await poll(counts).toEqual({ admins: 2, group: 5, room: 5 });
  await poll(async () => (await team.settings()).comparison_error ?? "").toMatch(
    /1 of the linked accounts could not be rechecked: bad answer: the userinfo endpoint rejected the access token/,
  );
});

test("a sync that learns nothing about the affected people does not end the hold", async (t) => {
  const { provider, setGroups, everything } = await company(t);
  setGroups(["renamed"]);
  await sync(team, provider);
  answerOnlyFor(undefined, 403);
  await sync(team, provider);
  assert.deepEqual(await heldSync(team, provider), everything);
});

test("holds the sync if the provider stops sending groups, also after the settings were saved", async (t) => {
  const { provider, settings, setGroups, everything, counts } = await company(t);
  await sync(team, provider);
  setGroups(undefined);
  await provider.save({ ...settings, name: "Renamed" });
  await poll(() => heldSync(team, provider)).toEqual(everything);
  assert.deepEqual(await counts(), UNCHANGED);
});

test("removes one person from their last group in the first sync, because the others have the claim", async (t) => {
  const { provider, logins, setGroups, counts } = await company(t);
  setGroups(undefined, [logins[0]]);
  await sync(team, provider);
  await poll(counts).toEqual({ admins: 2, group: 5, room: 5 });
});

test("a hold does not protect a user who signs in, and ends when the groups are back", async (t) => {
  const { provider, logins, setGroups, everything, counts } = await company(t);
  setGroups(["renamed"]);
  await sync(team, provider);
  await signInWithToken(team, provider, logins[0]);
  setGroups(undefined, [logins[1]]);
  await signInWithToken(team, provider, logins[1]);
  assert.deepEqual(
    [await heldSync(team, provider), await counts()],
    [everything, { admins: 1, group: 4, room: 4 }],
  );

  setGroups(["crew"]);
  setGroups(["it", "crew"], logins.slice(0, 2));
  await sync(team, provider);
  assert.deepEqual(
    [await heldSync(team, provider), await counts()],
    [undefined, { ...UNCHANGED, admins: 2 }],
  );
});

test("the recheck after a logout leaves a missing claim to the next sync", async (t) => {
  const { provider, logins, setGroups, counts } = await company(t);
  await sync(team, provider);
  for (const [login, groups, admins] of [
    [logins[0], undefined, 3],
    [logins[1], ["crew"], 2],
  ]) {
    // The new name shows that the recheck has been applied.
    const { id } = await team.person(login);
    setGroups(groups, [login]);
    server.accounts[login].name = `${login} out`;
    await server.logOut(team.cluster.url, provider.id, login, server.sids[login]);
    await poll(async () => (await team.person(`${login} out`))?.id).toBe(id);
    logins[logins.indexOf(login)] = `${login} out`;
    assert.deepEqual(await counts(), { ...UNCHANGED, admins });
  }
});
