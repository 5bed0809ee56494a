// Saving the settings of a provider of OpenID Connect, and each problem that their test reports.

import assert from "node:assert/strict";
import { after, afterEach, test } from "node:test";

import { reservePorts } from "../../support/cluster.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { addProvider, checkHidden, diagnose, startTeam } from "./providers.mjs";

const team = await startTeam();
const server = await OpenIdProvider.start({ accounts: { ann: { name: "Ann" } }, tls: true });
server.allow(team.cluster.url);
after(() => server.stop());
afterEach(() => server.behave());

const PASSED = {
  discovery: "ok",
  clock: "ok",
  keys: "ok",
  client: "ok",
  userinfo: "ok",
  refresh_token: "ok",
  redirect: "ok",
};

/** @param {object} [changes] */
const steps = async (changes) => (await diagnose(team, server.settings(changes))).steps;

test("passes right settings, and stores nothing", async () => {
  assert.deepEqual(await steps(), PASSED);
  const { providers, redirect_url } = await team.settings();
  assert.deepEqual([providers, redirect_url], [[], `${team.cluster.url}/api/v1/sign-in/callback`]);
});

test("names the provider's own issuer if it differs by a slash", async () => {
  const found = await diagnose(team, server.settings({ openid: { issuer: `${server.issuer}/` } }));
  assert.deepEqual(found, { steps: { discovery: "issuer_differs" }, details: { discovery: server.issuer } });
});

test("tells apart why a provider is not found", async () => {
  const closed = `http://127.0.0.1:${await reservePorts()}`;
  assert.deepEqual(await steps({ openid: { issuer: closed } }), { discovery: "unreachable" });
  assert.deepEqual(await steps({ certificate: "" }), { discovery: "certificate" });
  assert.deepEqual(await steps({ openid: { issuer: `${server.issuer}/realms/x` } }), {
    discovery: "bad_answer",
  });
  server.alterAnswer.discovery = ({ body }) =>
    Object.assign(body, { authorization_endpoint: "javascript:1" });
  assert.deepEqual(await steps(), { discovery: "bad_answer" });
  server.hang("discovery");
  assert.deepEqual(await steps(), { discovery: "timeout" });
});

test("reports a wrong clock with its direction", async () => {
  for (const seconds of [3600, -3600]) {
    server.clockSeconds = seconds;
    const found = await diagnose(team, server.settings());
    assert.deepEqual(found.steps, { ...PASSED, clock: "clock" });
    assert.equal(Math.round(found.details.clock / 600) * 600, seconds);
  }
});

test("reports missing keys, a wrong client, and a refused request", async () => {
  assert.deepEqual(await steps({ secret: "a mistyped secret" }), { ...PASSED, client: "client_refused" });
  assert.deepEqual(await steps({ openid: { client_id: "wiki" } }), {
    ...PASSED,
    client: "client_refused",
    redirect: "redirect_refused",
  });
  server.alterAnswer.jwks = ({ body }) => Object.assign(body, { keys: [{ kty: "oct", k: "c2hhcmVk" }] });
  assert.deepEqual(await steps(), { ...PASSED, keys: "no_keys" });
  server.behave();
  // The provider refuses a request that names a kind of answer which the client may not ask for.
  server.alterAnswer.discovery = ({ body }) => {
    body.authorization_endpoint += "?response_mode=unknown";
  };
  assert.deepEqual(await steps(), { ...PASSED, redirect: "request_refused" });
});

test("names the redirect address that the provider does not allow", async (t) => {
  t.after(() => server.allow(team.cluster.url));
  server.allow(`${team.cluster.url}/elsewhere`);
  const found = await diagnose(team, server.settings());
  assert.deepEqual(found.steps, { ...PASSED, redirect: "redirect_refused" });
  assert.equal(found.details.redirect, (await team.settings()).redirect_url);
});

test("checks the redirect URI as a browser would, and says when the answer is unclear", async () => {
  /** @type {(intercept: typeof server.intercept) => Promise<string>} */
  const redirectWith = async (intercept) => {
    server.intercept = (request, response) => request.url.startsWith("/auth") && intercept(request, response);
    return (await steps()).redirect;
  };
  const onlyHtml = ({ headers }, response) =>
    headers.accept.includes("json") && response.writeHead(401).end();
  assert.equal(await redirectWith(onlyHtml), "ok");
  const connector = ({ url }, response) =>
    !url.endsWith("&connector") && response.writeHead(302, { location: `${url}&connector` }).end();
  assert.equal(await redirectWith(connector), "ok");
  for (const [status, headers, expected] of [
    [200, {}, "not_checked"],
    [401, {}, "not_checked"],
    [302, { location: "/auth" }, "not_checked"],
    [302, { location: team.cluster.url }, "not_checked"],
    [302, { location: "/interaction/x", "set-cookie": "needed=1" }, "not_checked"],
    [503, {}, "unreachable"],
  ]) {
    assert.equal(await redirectWith((_, response) => response.writeHead(status, headers).end()), expected);
  }
});

test("reports a failing userinfo or token endpoint", async () => {
  for (const [endpoint, status, problem] of [
    ["userinfo", 503, { userinfo: "unreachable" }],
    ["userinfo", 404, { userinfo: "bad_answer" }],
    ["token", 429, { client: "unreachable" }],
  ]) {
    server.alterAnswer = { [endpoint]: (answer) => Object.assign(answer, { status }) };
    assert.deepEqual(await steps(), { ...PASSED, ...problem });
  }
});

test("warns about missing refresh tokens unless rechecks are off", async (t) => {
  const plain = await OpenIdProvider.start({ refreshTokens: false });
  t.after(() => plain.stop());
  plain.allow(team.cluster.url);
  assert.deepEqual((await diagnose(team, plain.settings())).steps, {
    ...PASSED,
    refresh_token: "no_refresh_token",
  });
  const off = await diagnose(team, plain.settings({ openid: { recheck_minutes: 0 } }));
  assert.equal(off.steps.refresh_token, undefined);
  server.alterAnswer.discovery = ({ body }) => Object.assign(body, { scopes_supported: undefined });
  assert.deepEqual(await steps(), { ...PASSED, refresh_token: "not_checked" });
});

test("keeps a stored secret, but never sends it to another address", async (t) => {
  const moved = await OpenIdProvider.start();
  t.after(() => moved.stop());
  const provider = await addProvider(team, t, server);
  await provider.save({ name: "Renamed", secret: undefined });
  assert.equal(await team.visitor().visit(provider, "ann"), "signed_in");
  const { id } = provider;
  assert.deepEqual((await diagnose(team, server.settings({ secret: undefined }), { id })).steps, PASSED);

  const without = moved.settings({ secret: undefined });
  for (const { body } of [
    await team.owner.send("POST", "/providers/test", { id, provider: without }),
    await team.owner.send("PUT", `/providers/${id}`, { provider: without, same_people: true }),
  ]) {
    assert.match(body.error.message, /^secret:/);
  }
  assert.deepEqual(moved.requests, []);

  const { body } = await team.owner.send("PUT", `/providers/${id}`, { provider: moved.settings() });
  assert.match(body.error.message, /same_people/);
  await team.owner.ok("PUT", `/providers/${id}`, { provider: moved.settings(), same_people: true });
});

test("lets only owners change and test providers", async () => {
  const admin = await team.signUp("Admin");
  await team.owner.ok("PATCH", `/people/${(await admin.me()).id}`, { role: "admin" });
  for (const path of ["/providers", "/providers/test"]) {
    assert.equal((await admin.send("POST", path, { provider: server.settings() })).code, "forbidden");
    assert.equal((await team.visitor().send("POST", path, { provider: server.settings() })).status, 401);
  }
});

test("reaches no provider outside of outgoing_networks", async () => {
  const closed = await startTeam({ env: { CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "" } });
  const asked = server.requests.length;
  for (const issuer of [server.issuer, server.issuer.replace("127.0.0.1", "localhost")]) {
    const found = await diagnose(closed, server.settings({ openid: { issuer } }));
    assert.deepEqual(found.steps, { discovery: "address_refused" });
  }
  assert.equal(server.requests.length, asked);
});

test("asks for public_url unless the page is at localhost", async () => {
  const env = {
    CHATTERBOX_GATEWAY_PUBLIC_URL: "",
    CHATTERBOX_GATEWAY_SMTP_URL: "",
    CHATTERBOX_GATEWAY_MAIL_FROM: "",
  };
  const bare = await startTeam({ env });
  assert.equal((await bare.settings()).redirect_url, `${bare.cluster.url}/api/v1/sign-in/callback`);
  bare.owner.url = bare.cluster.url.replace("localhost", "127.0.0.1");
  assert.equal((await diagnose(bare, server.settings())).steps.redirect, "no_public_url");
});

// No request reaches these providers, because nobody signs in and syncs are off.
test("rejects settings that let anyone with an account at a public provider in", async (t) => {
  const at = (/** @type {string} */ issuer, /** @type {object} */ changes = {}) => ({
    ...changes,
    openid: { issuer, recheck_minutes: 0 },
  });
  const [google, gitlab] = ["https://accounts.google.com", "https://gitlab.com"];
  const provider = await addProvider(team, t, server, at(google, { enabled: false }));
  const isFlagged = async () =>
    (await team.settings()).providers.find(({ id }) => id === provider.id).needs_restriction;
  assert.equal(await isFlagged(), true);
  for (const changes of [
    at(google),
    at("https://appleid.apple.com"),
    at("https://login.microsoftonline.com/consumers/v2.0"),
    at(gitlab, { allowed_domains: ["example.org", "Gmail.com"] }),
    at(gitlab, { allowed_domains: ["example.org"], trusts_addresses: true }),
    at(gitlab, { creates_accounts: false, links_by_address: true, trusts_addresses: true }),
  ]) {
    const rejected = /public identity provider: enter your organisation's own domain/;
    await assert.rejects(provider.save(changes), rejected);
    await assert.rejects(
      team.owner.ok("POST", "/providers", { provider: server.settings(changes) }),
      rejected,
    );
  }
  for (const changes of [
    at(google, { allowed_domains: ["example.org"] }),
    at(google, { creates_accounts: false }),
    at(gitlab, { allowed_groups: ["example/staff"] }),
  ]) {
    await provider.save(changes);
    assert.equal(await isFlagged(), false);
  }
});

test("has shown no secret", async () => {
  await checkHidden(team, [server.clientSecret, "a mistyped secret"]);
});
