// What a provider of OpenID Connect, or someone between it and the chat, may get wrong.

import assert from "node:assert/strict";
import { after, afterEach, test } from "node:test";

import { PASSWORD } from "../../support/credentials.mjs";
import { expect } from "../../support/expect.mjs";
import { newSigningKey, OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { addProvider, checkHidden, startTeam } from "./providers.mjs";

const team = await startTeam({ gateways: 2 });
const server = await OpenIdProvider.start({ accounts: { ann: { name: "Ann" }, eve: { name: "Eve" } } });
server.allow(team.cluster.url);
after(() => server.stop());
afterEach(() => server.behave());

const foreignKey = newSigningKey();
const keyRequests = () => server.requests.filter((endpoint) => endpoint === "jwks").length;

/**
 * Eve's sign-in ends with this result, creates no account, and is in the audit log with this reason.
 * @type {(provider: object, result: string, reason: RegExp) => Promise<void>}
 */
async function checkRefused(provider, result, reason) {
  const before = await team.lastAudit("sign_in_failed");
  const eve = team.visitor();
  assert.equal(await eve.visit(provider, "eve"), result);
  assert.deepEqual([...eve.cookies], []);
  assert.equal(await team.person("Eve"), undefined);
  const entry = await team.lastAudit("sign_in_failed");
  assert.notEqual(entry.id, before?.id);
  assert.deepEqual([entry.method, entry.provider], ["provider", "Company"]);
  assert.match(entry.reason, reason);
}

/** @type {(changes: object) => (token: import("../../support/servers/openid-provider.mjs").Token) => void} */
const claims = (changes) => (token) => Object.assign(token.claims, changes);
const now = Math.floor(Date.now() / 1000);

const BAD_TOKENS = [
  ["for another audience", claims({ aud: "wiki" }), /another audience/],
  ["with a further audience but no azp", claims({ aud: ["chat", "wiki"] }), /another audience/],
  ["with an empty list of audiences", claims({ aud: [] }), /another audience/],
  ["with a further issuer", claims({ iss: [server.issuer, "other"] }), /wrong issuer/],
  ["without an issuer", claims({ iss: undefined }), /lacks iss/],
  ["whose expiry is not a number", claims({ exp: "never" }), /invalid exp/],
  ["without an audience", claims({ aud: undefined }), /aud/],
  ["that was issued to another client", claims({ aud: ["chat", "wiki"], azp: "wiki" }), /another client/],
  ["of another issuer", claims({ iss: `${server.issuer}/` }), /wrong issuer/],
  ["with another nonce", claims({ nonce: "of another flow" }), /nonce/],
  ["without a nonce", claims({ nonce: undefined }), /nonce/],
  ["that has expired", claims({ exp: now - 120 }), /expired/],
  ["without the time of its issue", claims({ iat: undefined }), /iat/],
  ["with a critical extension", (token) => Object.assign(token.header, { crit: ["x"], x: 1 }), /critical/],
  ["that never expires", claims({ exp: undefined }), /exp/],
  ["that is not valid yet", claims({ nbf: now + 3600 }), /not valid yet/],
  ["with an empty subject", claims({ sub: "" }), /sub/],
  ["that belongs to another access token", claims({ at_hash: "A".repeat(22) }), /another access token/],
  ["of a foreign key", (token) => Object.assign(token, { key: foreignKey }), /not signed with any of/],
  [
    "that brings its own key",
    (token) => {
      const { kty, n, e } = foreignKey.export({ format: "jwk" });
      Object.assign(token, { key: foreignKey, header: { alg: "RS256", jwk: { kty, n, e } } });
    },
    /not signed with any of/,
  ],
  ["with the algorithm none", (token) => Object.assign(token.header, { alg: "none" }), /algorithm/],
  ["signed with the client secret", (token) => Object.assign(token.header, { alg: "HS256" }), /algorithm/],
];

for (const [what, alter, reason] of BAD_TOKENS) {
  test(`refuses an ID token ${what}`, async (t) => {
    server.alterToken = alter;
    await checkRefused(await addProvider(team, t, server), "invalid", reason);
  });
}

test("accepts an ID token with a further audience, or that has expired within the leeway", async (t) => {
  const provider = await addProvider(team, t, server);
  server.alterToken = claims({ aud: ["chat", "project"], azp: "chat" });
  assert.equal(await team.visitor().visit(provider, "ann"), "signed_in");
  server.alterToken = (token) => Object.assign(token.claims, { exp: token.claims.iat - 1 });
  assert.equal(await team.visitor().visit(provider, "ann"), "signed_in");
});

/** @type {(status: number, body: unknown) => (answer: object) => void} */
const answer = (status, body) => (original) => Object.assign(original, { status, body });

const BAD_ANSWERS = [
  ["userinfo is about someone else", { userinfo: answer(200, { sub: "ann" }) }, "invalid", /different user/],
  ["userinfo fails", { userinfo: answer(503, "busy") }, "unreachable", /userinfo returned 503/],
  ["userinfo limits the rate", { userinfo: answer(429, {}) }, "unreachable", /userinfo returned 429/],
  ["userinfo is a web page", { userinfo: answer(200, "<h1>Hi</h1>") }, "invalid", /userinfo is malformed/],
  [
    "userinfo withholds the only claims",
    { userinfo: answer(403, {}) },
    "invalid",
    /userinfo endpoint rejected/,
  ],
  ["no ID token comes", { token: answer(200, { access_token: "a" }) }, "invalid", /no ID token/],
  ["the ID token is none", { token: answer(200, { id_token: "a.b.c" }) }, "invalid", /ID token/],
  ["the answer is a web page", { token: answer(200, "<h1>Welcome</h1>") }, "invalid", /no ID token/],
  ["the answer is too large", { token: answer(200, "x".repeat(2_000_000)) }, "invalid", /bytes/],
  ["the provider has no keys", { jwks: answer(200, { keys: [] }) }, "invalid", /not signed with any of/],
  [
    "the provider's error quotes the secret",
    { token: answer(400, { error: `wrong secret ${server.clientSecret}` }) },
    "invalid",
    /wrong secret \*\*\*/,
  ],
];

for (const [what, alter, result, reason] of BAD_ANSWERS) {
  test(`refuses a sign-in if ${what}`, async (t) => {
    server.alterAnswer = alter;
    await checkRefused(await addProvider(team, t, server), result, reason);
  });
}

test("reports that the person has denied", async (t) => {
  const provider = await addProvider(team, t, server);
  const visitor = team.visitor();
  assert.equal(await visitor.visit(provider), "denied");
  assert.equal(await visitor.me(), undefined);
});

test("counts a code and a state once, at any gateway", async (t) => {
  const { id } = await addProvider(team, t, server);
  const ann = team.visitor();
  const url = await ann.beginVisit(id);
  const thief = Object.assign(ann.copy(), { url: team.cluster.urls[1] });
  const callback = await server.authorize(url, "ann");
  assert.equal(await ann.endVisit(callback), "signed_in");

  assert.equal(await ann.endVisit(callback), "expired", "the cookie of the flow is gone");
  assert.equal(await thief.copy().endVisit(callback), "invalid", "the provider refuses the code");
  assert.equal(
    await thief.endVisit(await server.authorize(url, "ann")),
    "expired",
    "a new code, the old state",
  );
  assert.equal(await thief.me(), undefined);
});

test("ends a flow only in the browser that began it", async (t) => {
  const { id } = await addProvider(team, t, server);
  const [eve, victim] = [team.visitor(), team.visitor()];
  const callback = await server.authorize(await eve.beginVisit(id), "eve");
  assert.equal(await victim.endVisit(callback), "expired");

  const state = new URL(await victim.beginVisit(id)).searchParams.get("state");
  const injected = new URL(callback);
  injected.searchParams.set("state", state);
  assert.equal(await victim.endVisit(injected), "invalid", "PKCE binds the code to its own flow");
  assert.equal(await victim.me(), undefined);
});

test("refuses a changed state, cookie or issuer in the redirect", async (t) => {
  const { id } = await addProvider(team, t, server);
  const eve = team.visitor();
  const callback = await server.authorize(await eve.beginVisit(id), "eve");
  /** @type {(name: string, value: string) => URL} */
  const changed = (name, value) => {
    const url = new URL(callback);
    url.searchParams.set(name, value);
    return url;
  };
  assert.equal(
    await eve.copy().endVisit(changed("state", `${callback.searchParams.get("state")}x`)),
    "expired",
  );
  assert.equal(await eve.copy().endVisit(changed("state", "")), "expired");
  assert.equal(await eve.copy().endVisit(changed("iss", `${server.issuer}/other`)), "invalid");
  for (const [name, value] of eve.cookies) eve.cookies.set(name, [...value].reverse().join(""));
  assert.equal(await eve.endVisit(callback), "expired");
  assert.equal(await team.person("Eve"), undefined);
});

test("ends the flows that began before the provider was turned off", async (t) => {
  const provider = await addProvider(team, t, server);
  const eve = team.visitor();
  const callback = await server.authorize(await eve.beginVisit(provider.id), "eve");
  await provider.save({ enabled: false });
  assert.equal(await eve.endVisit(callback), "expired");
  assert.equal(
    (await eve.send("POST", `/sign-in/providers/${provider.id}`, { purpose: "sign_in" })).status,
    404,
  );
});

test("follows a rotation of keys, but does not fetch them for every unknown one", async (t) => {
  const provider = await addProvider(team, t, server);
  assert.equal(await team.visitor().visit(provider, "ann"), "signed_in");
  let withdrawn;
  server.alterToken = ({ key, header }) => {
    withdrawn = { key, header };
  };
  const fetched = keyRequests();
  assert.equal(await team.visitor().visit(provider, "ann"), "signed_in");
  assert.equal(keyRequests(), fetched);

  server.behave();
  server.rotateKey();
  assert.equal(await team.visitor().visit(provider, "ann"), "signed_in");
  server.alterToken = (token) => Object.assign(token, withdrawn);
  await checkRefused(provider, "invalid", /not signed with any of/);
  assert.equal(keyRequests(), fetched + 1);
});

test("gives up on a provider that hangs, while others sign in", async (t) => {
  const other = await OpenIdProvider.start({ accounts: { bob: { name: "Bob" } }, algorithm: "ES256" });
  t.after(() => other.stop());
  other.allow(team.cluster.url);
  const [hanging, healthy] = [
    await addProvider(team, t, server),
    await addProvider(team, t, other, { name: "Partner" }),
  ];
  /** @type {(provider: object, login: string) => Promise<() => Promise<string>>} */
  const prepare = async ({ id, server }, login) => {
    const visitor = team.visitor();
    const callback = await server.authorize(await visitor.beginVisit(id), login);
    return () => visitor.endVisit(callback);
  };
  const waiting = [];
  for (let count = 0; count < 20; count += 1) waiting.push(await prepare(hanging, "ann"));
  const bob = await prepare(healthy, "bob");

  server.hang("token");
  const results = Promise.all(waiting.map((end) => end()));
  await expect.poll(() => server.hanging).toBe(waiting.length);
  const others = Promise.all([bob(), team.visitor().signIn("Owner", PASSWORD)]);
  assert.deepEqual(await others, ["signed_in", "signed_in"]);
  assert.deepEqual(new Set(await results), new Set(["unreachable"]));
  assert.match((await team.lastAudit("sign_in_failed")).reason, /timeout/);

  server.behave();
  assert.equal(await team.visitor().visit(hanging, "ann"), "signed_in");
});

test("answers provider_failed while discovery hangs", async (t) => {
  const { id } = await addProvider(team, t, server);
  server.hang("discovery");
  const { status, code } = await team
    .visitor()
    .send("POST", `/sign-in/providers/${id}`, { purpose: "sign_in" });
  assert.deepEqual([status, code], [502, "provider_failed"]);
});

test("has shown no secret, code or token", async () => {
  await checkHidden(team, [server.clientSecret, btoa(`chat:${server.clientSecret}`), ...server.issued]);
});
