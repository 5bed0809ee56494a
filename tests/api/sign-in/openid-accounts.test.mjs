// Which account a person of a provider of OpenID Connect gets, and with which role and groups.

import assert from "node:assert/strict";
import { after, afterEach, test } from "node:test";

import { PASSWORD } from "../../support/credentials.mjs";
import { testWith } from "../../support/not-run.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { TotpApp } from "../../support/totp.mjs";
import { addProvider, checkHidden, groupMembers, startTeam } from "./providers.mjs";

const team = await startTeam({ gateways: 2 });
const server = await OpenIdProvider.start();
server.allow(team.cluster.url);
after(() => server.stop());
afterEach(() => server.behave());

/** @param {string} email */
const verified = (email) => ({ email, email_verified: true });

/**
 * Gives a person these claims, and signs them in on a new device.
 * @type {(provider: object, login: string, claims?: object) => Promise<{result: string, client: any, me: any}>}
 */
async function enter(provider, login, claims) {
  if (claims !== undefined) provider.server.accounts[login] = claims;
  const client = team.visitor();
  const result = await client.visit(provider, login);
  return { result, client, me: await client.me() };
}

test("creates an account at the first sign-in, and finds it again by the subject alone", async (t) => {
  const provider = await addProvider(team, t, server);
  const first = await enter(provider, "ann", { name: "Ann Lee", ...verified("ann@example.org") });
  assert.deepEqual([first.result, first.me.name, first.me.role], ["signed_in", "Ann Lee", "member"]);
  assert.equal(await first.client.address(), "ann@example.org");
  assert.equal((await team.lastAudit("signed_up")).provider, "Company");

  const again = await enter(provider, "ann", { name: "Ann Kim", ...verified("kim@example.org") });
  assert.equal(again.me.id, first.me.id);
  assert.equal(await again.client.address(), "kim@example.org");
  assert.equal((await team.lastAudit("address_changed")).user.id, first.me.id);
  assert.equal(await team.visitor().signIn("Ann Lee", ""), "wrong_credentials");

  const successor = await enter(provider, "ann2", { name: "Ann Roe", ...verified("ann@example.org") });
  assert.equal(successor.me.name, "Ann Roe", "the old address leads to her account no longer");
});

test("keeps an address that the person has chosen in the chat", async (t) => {
  const provider = await addProvider(team, t, server);
  const { client } = await enter(provider, "ida", { name: "Ida", ...verified("ida@example.org") });
  await team.confirmAddress(client, "ida@example.net");
  await enter(provider, "ida", { name: "Ida", ...verified("ida.new@example.org") });
  assert.equal(await client.address(), "ida@example.net");
});

test("gives two people with one name, or one subject at two providers, an account each", async (t) => {
  const [one, other] = [
    await addProvider(team, t, server),
    await addProvider(team, t, server, { name: "Partner" }),
  ];
  const names = [
    await enter(one, "sam1", { name: "Sam Roy" }),
    await enter(one, "sam2", { name: "Sam Roy" }),
    await enter(other, "sam1"),
    await enter(one, "impostor", { name: "owner" }),
    await enter(one, "nameless", {}),
    await enter(one, "parts", { given_name: "Pat", family_name: "Ng", preferred_username: "png" }),
  ].map(({ me }) => me.name);
  assert.deepEqual(names, ["Sam Roy", "Sam Roy 2", "Sam Roy 3", "owner 2", "User", "Pat Ng"]);
});

test("never links an account by an address that is not verified", async (t) => {
  const bob = await (await team.signUp("Bob", { email: "bob@example.org" })).me();
  const provider = await addProvider(team, t, server, { links_by_address: true });
  for (const [login, email_verified] of [
    ["denied", false],
    ["silent", undefined],
  ]) {
    const { me, client } = await enter(provider, login, {
      name: login,
      email: "bob@example.org",
      email_verified,
    });
    assert.equal(me.name, login);
    assert.equal(await client.address(), undefined);
  }
  assert.equal((await enter(provider, "bob", verified("BOB@example.org"))).me.id, bob.id);
  const second = await enter(provider, "second bob", { name: "Robert", ...verified("bob@example.org") });
  assert.notEqual(second.me.id, bob.id, "another subject is another person");
  assert.equal(await team.visitor().signIn("bob@example.org", PASSWORD), "signed_in");
});

test("links by address only if that is turned on, and never an owner", async (t) => {
  await team.signUp("Cleo", { email: "cleo@example.org" });
  await team.confirmAddress(team.owner, "owner@example.org");
  const provider = await addProvider(team, t, server);
  assert.equal((await enter(provider, "cleo", verified("cleo@example.org"))).result, "link_needed");
  await provider.save({ links_by_address: true, trusts_addresses: true });
  assert.equal((await enter(provider, "boss", verified("owner@example.org"))).result, "link_needed");
  assert.equal((await enter(provider, "cleo", { email: "cleo@example.org" })).me.name, "Cleo");
});

test("lets the owner of an account link it, to one person who has no other", async (t) => {
  const provider = await addProvider(team, t, server, { creates_accounts: false });
  const [dan, eva] = [await team.signUp("Dan"), await team.signUp("Eva")];
  Object.assign(server.accounts, { dan: { name: "Daniel" }, other: {} });
  assert.equal((await enter(provider, "dan")).result, "not_admitted");
  assert.equal(await dan.visit(provider, "dan", "link"), "linked");
  assert.equal((await enter(provider, "dan")).me.name, "Dan");
  assert.equal(await eva.visit(provider, "dan", "link"), "taken");
  assert.equal(await dan.visit(provider, "other", "link"), "taken");
  const anonymous = await team
    .visitor()
    .send("POST", `/sign-in/providers/${provider.id}`, { purpose: "link" });
  assert.equal(anonymous.code, "unauthenticated");

  assert.equal((await dan.send("DELETE", `/me/providers/${provider.id}`)).status, 403, "rechecks are on");
  await provider.save({ creates_accounts: false, openid: { recheck_minutes: 0 } });
  await dan.ok("DELETE", `/me/providers/${provider.id}`);
  assert.equal((await enter(provider, "dan")).result, "not_admitted");
});

test("keeps the link that is an account's last way in", async (t) => {
  const provider = await addProvider(team, t, server);
  const { client } = await enter(provider, "fay", { name: "Fay" });
  await provider.save({ creates_accounts: false, openid: { recheck_minutes: 0 } });
  assert.equal((await client.send("DELETE", `/me/providers/${provider.id}`)).status, 403);
});

test("confirms a session only by its own person, whom the provider has just asked", async (t) => {
  const provider = await addProvider(team, t, server);
  const { client } = await enter(provider, "gil", { name: "Gil" });
  await enter(provider, "hal", { name: "Hal" });
  assert.equal(new URL(await client.beginVisit(provider.id, "confirm")).searchParams.get("prompt"), "login");
  assert.equal(await client.visit(provider, "gil", "confirm"), "confirmed");
  assert.equal(await client.visit(provider, "hal", "confirm"), "wrong_person");
  assert.equal((await client.me()).name, "Gil");
  server.alterToken = ({ claims }) => Object.assign(claims, { auth_time: claims.iat - 3600 });
  assert.equal(await client.visit(provider, "gil", "confirm"), "invalid");
});

test("admits only verified addresses of the allowed domains", async (t) => {
  const provider = await addProvider(team, t, server, { allowed_domains: ["Example.org"] });
  for (const claims of [
    verified("jo@example.net"),
    verified("jo@notexample.org"),
    verified("jo@example.org.example.net"),
    { email: "jo@example.org" },
    {},
  ]) {
    assert.equal((await enter(provider, "jo", claims)).result, "not_admitted", JSON.stringify(claims));
  }
  assert.match((await team.lastAudit("sign_in_failed")).reason, /allowed domain/);
  assert.equal(
    (await enter(provider, "jo", { email: "jo@example.org", xms_edov: true })).result,
    "signed_in",
  );
  assert.equal((await enter(provider, "jo", verified("jo@example.net"))).result, "not_admitted");
});

test("admits only members of the allowed groups, at every sign-in", async (t) => {
  const provider = await addProvider(team, t, server, { allowed_groups: ["pilots"] });
  const results = [];
  for (const groups of [["Pilots"], ["/crew/pilots"], ["copilots"], [], undefined]) {
    results.push((await enter(provider, "kai", { name: "Kai", groups })).result);
  }
  assert.deepEqual(results, ["signed_in", "signed_in", "not_admitted", "not_admitted", "not_admitted"]);
});

test("maps groups to roles and groups, and suspends them without the claim", async (t) => {
  const { id } = await team.owner.ok("POST", "/groups", { name: "cockpit" });
  const provider = await addProvider(team, t, server, {
    openid: { groups_claim: "/realm_access/roles" },
    roles: [
      { group: "pilots", role: "moderator" },
      { group: "it", role: "admin" },
    ],
    groups: [{ group: "pilots", id }],
  });
  const withGroups = async (/** @type {string[] | undefined} */ roles) => {
    const { me } = await enter(provider, "lea", { name: "Lea", realm_access: { roles } });
    return [me.role, await groupMembers(team, id)];
  };
  assert.deepEqual(await withGroups(["pilots", "it"]), ["admin", ["Lea"]]);
  assert.deepEqual(await withGroups(undefined), ["member", []]);
  assert.match((await team.lastAudit("role_changed")).reason, /did not send the user's groups/);
  assert.deepEqual(await withGroups(["pilots"]), ["moderator", ["Lea"]]);
  assert.deepEqual(await withGroups([]), ["member", []]);

  server.accounts.boss = { realm_access: { roles: [] } };
  assert.equal(await team.owner.visit(provider, "boss", "link"), "linked");
  assert.equal((await enter(provider, "boss")).me.role, "owner");
});

test("does not let a deactivated account in at any provider, but admits a newcomer with its address", async (t) => {
  const provider = await addProvider(team, t, server, { links_by_address: true });
  const claims = { name: "Max", ...verified("max@example.org") };
  const { me } = await enter(provider, "max", claims);
  await team.owner.ok("PATCH", `/people/${me.id}`, { active: false });
  assert.equal((await enter(provider, "max")).result, "not_admitted");
  const partner = await addProvider(team, t, server, { name: "Partner", links_by_address: true });
  assert.equal((await enter(partner, "max")).result, "not_admitted");
  assert.equal((await enter(provider, "max2", claims)).me.name, "Max 2");
});

test("takes the claims of the token over TLS if userinfo refuses, and ends at another gateway", async (t) => {
  const accounts = { nia: { name: "Nia", ...verified("nia@example.org") } };
  const secure = await OpenIdProvider.start({ accounts, tls: true, claimsInToken: true });
  t.after(() => secure.stop());
  secure.allow(team.cluster.url);
  secure.alterAnswer.userinfo = (answer) => Object.assign(answer, { status: 403, body: {} });
  const { id } = await addProvider(team, t, secure);
  const nia = team.visitor();
  const callback = await secure.authorize(await nia.beginVisit(id), "nia");
  nia.url = team.cluster.urls[1];
  assert.equal(await nia.endVisit(callback), "signed_in");
  assert.equal(await nia.address(), "nia@example.org");
});

testWith("oathtool", "asks for the account's second factor after the provider", async (t) => {
  const provider = await addProvider(team, t, server);
  const { client } = await enter(provider, "oli", { name: "Oli" });
  const { state, key } = await client.ok("POST", "/me/totp-secret");
  const app = new TotpApp(key);
  await client.ok("PUT", "/me/totp", { state, secret: crypto.randomUUID(), code: await app.next() });

  const pending = await enter(provider, "oli");
  assert.deepEqual([pending.result, pending.me], ["second_factor", undefined]);
  await pending.client.ok("POST", "/sign-in/second-factor", { code: await app.next() });
  assert.equal((await pending.client.me()).name, "Oli");
});

test("turns passwords off for all but owners, and only while a provider is enabled", async (t) => {
  await team.signUp("Pia");
  const policy = { ...(await team.settings()).policy, passwords: false };
  assert.equal((await team.owner.send("PUT", "/sign-in/policy", { policy })).status, 400);
  t.after(() => team.setPolicy({ passwords: true }));
  const provider = await addProvider(team, t, server);
  await team.setPolicy({ passwords: false });

  const visitor = team.visitor();
  assert.equal(await visitor.signIn("Pia", PASSWORD), "passwords_off");
  assert.equal(await visitor.signIn("Pia", "not her password"), "wrong_credentials");
  assert.equal(
    (await visitor.send("POST", "/sign-up", { name: "Q", password: PASSWORD })).code,
    "sign_up_closed",
  );
  assert.equal(await visitor.signIn("Owner", PASSWORD), "signed_in");
  assert.equal((await enter(provider, "quinn", { name: "Quinn" })).result, "signed_in");
  assert.equal((await team.owner.send("DELETE", `/providers/${provider.id}`)).status, 400);
});

test("has shown no secret, code or token", async () => {
  await checkHidden(team, [server.clientSecret, ...server.issued]);
});
