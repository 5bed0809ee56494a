// Back-channel logout: what a logout token revokes, and which tokens are rejected.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, afterEach, test } from "node:test";

import { testWith } from "../../support/not-run.mjs";
import { newSigningKey, OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { TotpApp } from "../../support/totp.mjs";
import { KEPT, poll, REVOKED, signInWithToken } from "./offboarding.mjs";
import { addProvider, startTeam } from "./providers.mjs";

const team = await startTeam();
const server = await OpenIdProvider.start({ accounts: { ann: {}, bob: {}, leaver: {} } });
const { url } = team.cluster;
server.allow(url);
after(() => server.stop());
afterEach(() => server.behave());

const EVENT = "http://schemas.openid.net/event/backchannel-logout";
const now = () => Math.floor(Date.now() / 1000);

/** A logout token for all of Ann's sessions. @param {object} [changes] */
const logoutToken = (changes) =>
  server.sign({
    iss: server.issuer,
    aud: "chat",
    sub: "ann",
    iat: now(),
    jti: randomUUID(),
    events: { [EVENT]: {} },
    ...changes,
  });

/** @type {(provider: {id: number}, token: string, field?: string) => Promise<number>} */
async function post({ id }, token, field = "logout_token") {
  const body = new URLSearchParams({ ignored: "x", [field]: token });
  const response = await fetch(`${url}/api/v1/providers/${id}/backchannel-logout`, { method: "POST", body });
  assert.equal(response.headers.get("cache-control"), "no-store");
  return response.status;
}

for (const [sub, recheck_minutes] of [
  ["ann", 60],
  [undefined, 60],
  ["ann", 0],
]) {
  test(`a logout with a sid and ${sub ? "a" : "no"} subject revokes only that session (rechecks: ${recheck_minutes} min)`, async (t) => {
    const provider = await addProvider(team, t, server, { openid: { recheck_minutes } });
    const phone = await signInWithToken(team, provider, "ann");
    const laptop = await signInWithToken(team, provider, "ann");
    await server.logOut(url, provider.id, sub, server.sids.ann);
    await poll(() => laptop.me()).toBe(undefined);
    assert.deepEqual(await phone.access(), KEPT);
  });
}

test("one logout revokes everything if the person is disabled", async (t) => {
  const provider = await addProvider(team, t, server);
  const phone = await signInWithToken(team, provider, "leaver");
  await signInWithToken(team, provider, "leaver");
  server.disabled.add("leaver");
  await server.logOut(url, provider.id, "leaver", server.sids.leaver);
  await poll(phone.access).toEqual(REVOKED);
});

test("one logout revokes everything if the person cannot be rechecked", async (t) => {
  const provider = await addProvider(team, t, server);
  server.alterAnswer.token = ({ body }) => Object.assign(body, { refresh_token: undefined });
  const ann = await signInWithToken(team, provider, "ann");
  await server.logOut(url, provider.id, "ann", "another session");
  await poll(ann.access).toEqual(REVOKED);
});

test("a logout without a sid revokes all of the person's access, once", async (t) => {
  const provider = await addProvider(team, t, server);
  const ann = await signInWithToken(team, provider, "ann");
  const bob = await signInWithToken(team, provider, "bob");
  const token = logoutToken();
  assert.equal(await post(provider, token), 200);
  await poll(ann.access).toEqual(REVOKED);
  const again = await signInWithToken(team, provider, "ann");
  assert.equal(await post(provider, token), 400);
  assert.equal(await post(provider, logoutToken({ sub: "unknown" })), 200);
  assert.deepEqual([await again.access(), await bob.access()], [KEPT, KEPT]);
});

testWith("oathtool", "a logout finds a session that began with two-factor authentication", async (t) => {
  const provider = await addProvider(team, t, server);
  const first = await signInWithToken(team, provider, "bob");
  const { state, key } = await first.ok("POST", "/me/totp-secret");
  const app = new TotpApp(key);
  await first.ok("PUT", "/me/totp", { state, secret: randomUUID(), code: await app.next() });
  const second = team.visitor();
  assert.equal(await second.visit(provider, "bob"), "second_factor");
  await second.ok("POST", "/sign-in/second-factor", { code: await app.next() });
  await server.logOut(url, provider.id, "bob", server.sids.bob);
  await poll(() => second.me()).toBe(undefined);
  assert.notEqual(await first.me(), undefined);
});

test("an invalid logout token signs nobody out", async (t) => {
  const provider = await addProvider(team, t, server);
  const ann = await signInWithToken(team, provider, "ann");
  for (const changes of [
    ...["iss", "aud", "iat", "jti", "sub", "events"].map((name) => ({ [name]: undefined })),
    { iss: `${server.issuer}/other` },
    { aud: "wiki" },
    { aud: ["chat", "wiki"] },
    { exp: now() - 600 },
    { iat: now() - 7200 },
    { iat: now() + 7200 },
    { iat: 1e300 },
    { nonce: "of an ID token" },
    { events: { [EVENT]: true } },
    { padding: "x".repeat(13_000) },
  ]) {
    assert.equal(await post(provider, logoutToken(changes)), 400, Object.keys(changes)[0]);
  }
  assert.equal(await post(provider, logoutToken(), "token"), 400);
  assert.equal(await post({ id: provider.id + 1 }, logoutToken()), 404);
  const idToken = server.issued.findLast((one) => one.includes("."));
  for (const text of ["", "a.b.c", "ä", idToken]) assert.equal(await post(provider, text), 400);
  for (const changes of [
    { key: newSigningKey() },
    { header: { alg: "none" } },
    { header: { alg: "HS256" } },
  ]) {
    server.alterToken = (token) => Object.assign(token, changes);
    assert.equal(await post(provider, logoutToken()), 400);
  }
  assert.deepEqual(await ann.access(), KEPT);
});
