// Obtaining refresh tokens, and rechecking people with them.

import assert from "node:assert/strict";
import { after, afterEach, test } from "node:test";

import { PASSWORD } from "../../support/credentials.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { entryOf, failSync, KEPT, poll, REVOKED, signInWithToken, sync } from "./offboarding.mjs";
import { addProvider, checkHidden, startTeam } from "./providers.mjs";

const team = await startTeam({ replicas: 3 });
const server = await OpenIdProvider.start();
server.allow(team.cluster.url);
after(() => server.stop());
afterEach(() => server.behave());

const roles = [{ group: "it", role: "admin" }];

/** @type {(status: number, body: unknown) => (answer: object) => void} */
const answer = (status, body) => (original) => Object.assign(original, { status, body });

/** @param {any} provider @param {string} name @param {object} [claims] */
function enter(provider, name, claims) {
  provider.server.accounts[name] = { name, ...claims };
  return signInWithToken(team, provider, name);
}

/** Adds another provider. @param {import("node:test").TestContext} t @param {object} options @param {object} [changes] */
async function addOther(t, options, changes) {
  const other = await OpenIdProvider.start({ algorithm: "ES256", ...options });
  t.after(() => other.stop());
  other.allow(team.cluster.url);
  return addProvider(team, t, other, changes);
}

test("revokes only the disabled person, also after the refresh tokens have rotated", async (t) => {
  const provider = await addProvider(team, t, server);
  const [ann, bob] = [await enter(provider, "Ann"), await enter(provider, "Bob")];
  assert.equal((await entryOf(team, provider)).unchecked_accounts, 0);
  await sync(team, provider);
  server.disabled.add("Ann");
  await sync(team, provider);
  assert.deepEqual([await ann.access(), await bob.access()], [REVOKED, KEPT]);

  server.disabled.delete("Ann");
  await enter(provider, "Ann");
  assert.deepEqual(await ann.access(), REVOKED);
});

test("blocks the password of a linked account until the provider accepts the person again", async (t) => {
  const provider = await addProvider(team, t, server);
  server.accounts.Cleo = {};
  assert.equal(await (await team.signUp("Cleo")).visit(provider, "Cleo", "link"), "linked");
  server.disabled.add("Cleo");
  await sync(team, provider);
  assert.equal(await team.visitor().signIn("Cleo", PASSWORD), "passwords_off");
  server.disabled.delete("Cleo");
  await enter(provider, "Cleo");
  assert.equal(await team.visitor().signIn("Cleo", PASSWORD), "signed_in");
});

test("follows a demotion and a rename, but never replaces a name with a username", async (t) => {
  const provider = await addProvider(team, t, server, { roles });
  const dan = await enter(provider, "Dan", { groups: ["it"] });
  assert.equal((await dan.me()).role, "admin");
  await sync(team, provider);
  for (const claims of [{ name: "Dan Roe" }, { preferred_username: "d123" }]) {
    server.accounts.Dan = claims;
    await sync(team, provider);
    const { name, role } = await dan.me();
    assert.deepEqual([name, role], ["Dan Roe", "member"]);
  }
});

test("revokes a person who has left the allowed group, at a sign-in or at a sync", async (t) => {
  const provider = await addProvider(team, t, server, { allowed_groups: ["staff"] });
  const staff = { groups: ["staff"] };
  const [eva, fay] = [await enter(provider, "Eva", staff), await enter(provider, "Fay", staff)];
  await sync(team, provider);
  Object.assign(server.accounts, { Eva: { groups: [] }, Fay: {} });
  assert.equal(await team.visitor().visit(provider, "Eva"), "not_admitted");
  assert.deepEqual([await eva.access(), await fay.access()], [REVOKED, KEPT]);
  await sync(team, provider);
  assert.deepEqual(await fay.access(), REVOKED);
});

for (const rule of [{ allowed_groups: ["it"] }, { allowed_domains: ["example.org"] }]) {
  const [name] = Object.keys(rule);
  test(`changes nothing if the claims for ${name} cannot be read`, async (t) => {
    const provider = await addProvider(team, t, server, { roles, ...rule });
    const admin = await enter(provider, name, {
      groups: ["it"],
      email: `${name}@example.org`,
      email_verified: true,
    });
    server.alterAnswer = { userinfo: answer(403, {}) };
    await sync(team, provider);
    server.alterToken = ({ claims }) => Object.assign(claims, { name });
    assert.notEqual(await team.visitor().visit(provider, name), "signed_in");
    assert.deepEqual([await admin.access(), (await admin.me()).role], [KEPT, "admin"]);
  });
}

for (const [source, role] of [
  ["userinfo", "member"],
  ["the ID token", "admin"],
]) {
  test(`a refresh without an ID token or groups gives the role ${role} if groups came from ${source}`, async (t) => {
    const provider = await addProvider(team, t, server, { roles });
    server.alterToken = ({ claims }) => Object.assign(claims, { groups: ["it"] });
    const max = await enter(provider, "Max", source === "userinfo" ? { groups: ["it"] } : {});
    await sync(team, provider);
    server.accounts.Max = {};
    server.alterAnswer.token = ({ body }) => Object.assign(body, { id_token: undefined });
    await sync(team, provider);
    assert.equal((await max.me()).role, role);
  });
}

for (const [status, error] of [
  [400, "invalid_request"],
  [401, "invalid_grant"],
  [403, "invalid_grant"],
]) {
  test(`takes ${status} ${error} as a rejection`, async (t) => {
    const provider = await addProvider(team, t, server);
    const gil = await enter(provider, "Gil");
    server.alterAnswer.token = answer(status, { error });
    await sync(team, provider);
    assert.deepEqual(await gil.access(), REVOKED);
  });
}

/** @type {(status: number, error?: string) => object} */
const failure = (status, error) => ({
  intercept: (_, response) => response.writeHead(status).end(JSON.stringify({ error })),
});

for (const [what, fault, error] of [
  ["is down", { down: true }, /unreachable/],
  ["has an internal error", failure(500, "invalid_grant"), /returned 500/],
  ["limits the rate", failure(429, "invalid_request"), /returned 429/],
  ["rejects the client secret", failure(401, "invalid_client"), /client refused/],
  ["is behind a firewall that blocks the request", failure(403), /returned 403/],
  ["rotates the token and then fails", { alterAnswer: { userinfo: answer(503, {}) } }, /returned 503/],
  [
    "answers about someone else",
    { alterToken: ({ claims }) => Object.assign(claims, { sub: "Bob" }) },
    /different user/,
  ],
]) {
  test(`signs nobody out if the provider ${what}`, async (t) => {
    const provider = await addProvider(team, t, server);
    const hal = await enter(provider, "Hal");
    Object.assign(server, fault);
    await failSync(team, provider, error);
    server.behave();
    await sync(team, provider);
    assert.deepEqual(await hal.access(), KEPT);
  });
}

test("repeats rate-limited rechecks within the same sync", async (t) => {
  const provider = await addProvider(team, t, server, { roles });
  const people = [await enter(provider, "Nia"), await enter(provider, "Oli")];
  Object.assign(server.accounts, { Nia: { groups: ["it"] }, Oli: { groups: ["it"] } });
  server.intercept = (_, response) => {
    server.behave();
    return response.writeHead(429).end();
  };
  await sync(team, provider);
  for (const person of people) assert.equal((await person.me()).role, "admin");
});

test("asks for offline access in the provider's own way, and only for rechecks", async (t) => {
  const asked = async (/** @type {object} */ openid) => {
    const { id } = await addProvider(team, t, server, { name: crypto.randomUUID().slice(0, 8), openid });
    const { searchParams } = new URL(await team.visitor().beginVisit(id));
    return [searchParams.get("scope").includes("offline_access"), searchParams.get("prompt")];
  };
  assert.deepEqual(await asked({}), [true, "consent"]);
  assert.deepEqual(await asked({ recheck_minutes: 0 }), [false, null]);
  server.alterAnswer.discovery = ({ body }) => Object.assign(body, { scopes_supported: ["openid"] });
  assert.deepEqual(await asked({}), [false, null]);
  assert.deepEqual(await asked({ scopes: "openid offline_access" }), [true, "consent"]);
  server.alterAnswer.discovery = ({ body }) => Object.assign(body, { cloud_instance_name: "Entra ID" });
  assert.deepEqual(await asked({}), [true, null]);
});

test("signs in without offline access if the client or the person is not allowed it", async (t) => {
  const narrow = await addOther(t, { client: { scope: "openid email profile" } }, { name: "Narrow" });
  for (const provider of [narrow, await addProvider(team, t, server)]) {
    const [ida, at] = [team.visitor(), provider.server];
    at.accounts.Ida = { name: "Ida" };
    at.alterAnswer.token = answer(400, { error: "not_allowed" });
    const denial = await at.authorize(await ida.beginVisit(provider.id), "Ida");
    assert.equal(denial.searchParams.get("error"), provider === narrow ? "invalid_scope" : null);
    const { location } = (await ida.send("GET", `/sign-in/callback${denial.search}`)).headers;
    assert.equal(await ida.copy().endVisit(await at.authorize(location, "Ida")), "invalid", "one retry only");

    at.alterAnswer.token = ({ body }) => Object.assign(body, { refresh_token: "bound to the session" });
    assert.equal(await ida.endVisit(await at.authorize(location, "Ida")), "signed_in");
    assert.equal((await entryOf(team, provider)).unchecked_accounts, 1);
  }
});

test("counts an account as unchecked if its refresh token is missing, short-lived or oversized", async (t) => {
  const provider = await addProvider(team, t, server);
  const responses = [
    { refresh_token: undefined },
    { refresh_expires_in: 1800 },
    { refresh_token: "x".repeat(9000) },
  ];
  for (const [index, changes] of responses.entries()) {
    server.alterAnswer.token = ({ body }) => Object.assign(body, changes);
    const person = await enter(provider, `Jo ${index}`);
    await sync(team, provider);
    assert.deepEqual(await person.access(), KEPT);
    assert.equal((await entryOf(team, provider)).unchecked_accounts, index + 1);
  }
});

test("keeps a token that the provider rotates while the leader is dead", async (t) => {
  const provider = await addProvider(team, t, server);
  const [kai, lea] = [await enter(provider, "Kai"), await enter(provider, "Lea")];
  server.disabled.add("Kai");
  server.hang("token");
  await team.owner.ok("POST", `/providers/${provider.id}/sync`, {});
  await poll(() => server.hanging).toBe(2);
  await team.cluster.kill(await team.cluster.leader());
  server.behave();
  await poll(kai.access).toEqual(REVOKED);
  await sync(team, provider);
  await sync(team, provider);
  assert.deepEqual(await lea.access(), KEPT);
});

test("stores a token that the provider rotates while the gateway stops", async (t) => {
  const provider = await addProvider(team, t, server);
  const pia = await enter(provider, "Pia");
  server.hang("token");
  await team.owner.ok("POST", `/providers/${provider.id}/sync`, {});
  await poll(() => server.hanging).toBe(1);
  const gateway = async () => (await team.cluster.state()).processes.find(({ name }) => name === "gateway-1");
  const { pid, restarts } = await gateway();
  process.kill(pid, "SIGTERM");
  server.behave();
  await poll(async () => (await gateway()).restarts).toBeGreaterThan(restarts);
  await poll(() => pia.access().catch(() => undefined)).toEqual(KEPT);
  await sync(team, provider);
  assert.deepEqual(await pia.access(), KEPT);
});

test("has shown no secret, code or token", async () => {
  await checkHidden(team, [server.clientSecret, ...server.issued]);
});
