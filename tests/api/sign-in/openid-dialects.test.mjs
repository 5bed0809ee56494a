// Differences between real OpenID Connect providers: claims, algorithms and client authentication.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newSigningKey, OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { failSync, KEPT, signInWithToken, sync } from "./offboarding.mjs";
import { addProvider, diagnose, startTeam } from "./providers.mjs";

const team = await startTeam();

/** @type {(t: import("node:test").TestContext, options?: object, changes?: object) => Promise<any>} */
async function add(t, options, changes) {
  const server = await OpenIdProvider.start({ accounts: { ann: {} }, algorithm: "ES256", ...options });
  t.after(() => server.stop());
  server.allow(team.cluster.url);
  return addProvider(team, t, server, changes);
}

/** @param {any} provider */
const signIn = (provider) => team.visitor().visit(provider, "ann");

test("a trusted provider's address counts even if it is marked as unverified", async (t) => {
  const existing = await team.signUp("Existing", { email: "ann@example.org" });
  const accounts = { ann: { email: "ann@example.org", email_verified: false } };
  const rules = { links_by_address: true, allowed_domains: ["example.org"] };
  const provider = await add(t, { accounts }, rules);
  assert.equal(await signIn(provider), "not_admitted");
  await provider.save({ ...rules, trusts_addresses: true });
  assert.equal((await (await signInWithToken(team, provider, "ann")).me()).id, (await existing.me()).id);
});

test("understands each spelling of a verified address", async (t) => {
  const provider = await add(t, {}, { allowed_domains: ["example.net"] });
  for (const [claims, result] of [
    [{ xms_edov: "0" }, "not_admitted"],
    [{ email_verified: 0 }, "not_admitted"],
    [{ xms_edov: "1" }, "signed_in"],
    [{ email_verified: 1 }, "signed_in"],
    [{ email_verified: "True" }, "signed_in"],
  ]) {
    provider.server.accounts.ann = { email: "ann@example.net", ...claims };
    assert.equal(await signIn(provider), result, JSON.stringify(claims));
  }
});

test("a sign-in confirms no role with an empty, missing or overflowing groups claim", async (t) => {
  const provider = await add(t, {}, { roles: [{ group: "it", role: "admin" }] });
  const roleWith = async (/** @type {object} */ more) => {
    provider.server.alterToken = ({ claims }) => Object.assign(claims, more);
    const ann = team.visitor();
    await ann.visit(provider, "ann");
    return (await ann.me()).role;
  };
  for (const claims of [
    { groups: [] },
    {},
    { groups: null },
    { _claim_names: { groups: "src1" } },
    { hasgroups: true },
  ]) {
    assert.equal(await roleWith({ groups: ["it"] }), "admin");
    assert.equal(await roleWith(claims), "member", JSON.stringify(claims));
  }
});

test("sends the secret in the form if the header is rejected, and remembers that", async (t) => {
  const provider = await add(t);
  let rejected = 0;
  provider.server.intercept = (request, response) => {
    if (!request.headers.authorization?.startsWith("Basic")) return false;
    rejected += 1;
    return response.writeHead(401).end('{"error":"invalid_client"}');
  };
  const ann = await signInWithToken(team, provider, "ann");
  await sync(team, provider);
  assert.deepEqual([await ann.access(), rejected], [KEPT, 1]);
  assert.equal((await diagnose(team, provider.server.settings())).steps.client, "ok");

  provider.server.intercept = ({ url, headers }, response) =>
    url === "/token" && !headers.authorization && response.writeHead(400).end('{"error":"invalid_client"}');
  assert.equal(await signIn(provider), "signed_in", "the client now requires the header");
});

test("does not take an unsupported client authentication method for a rejected person", async (t) => {
  const provider = await add(t);
  provider.server.alterAnswer.discovery = ({ body }) => {
    body.token_endpoint_auth_methods_supported = ["client_secret_basic"];
  };
  const ann = await signInWithToken(team, provider, "ann");
  provider.server.intercept = ({ headers }, response) =>
    response
      .writeHead(400)
      .end(`{"error":"${headers.authorization ? "invalid_client" : "invalid_request"}"}`);
  await failSync(team, provider, /client refused/);
  assert.deepEqual(await ann.access(), KEPT);
});

test("reads signed userinfo, and verifies it", async (t) => {
  const accounts = { ann: { name: "Signed Ann" } };
  const provider = await add(t, { accounts, client: { userinfo_signed_response_alg: "ES256" } });
  const { server } = provider;
  assert.equal((await (await signInWithToken(team, provider, "ann")).me()).name, "Signed Ann");
  for (const [body, result] of [
    [server.sign({ sub: "ann" }), "signed_in"],
    [server.sign({ sub: "eve" }), "invalid"],
    [server.sign({ sub: "ann", aud: "wiki" }), "invalid"],
    [server.sign({ sub: "ann" }, { alg: "none" }), "invalid"],
    [server.sign({ sub: "ann" }).replace(/.{8}$/, "AAAAAAAA"), "invalid"],
  ]) {
    server.alterAnswer.userinfo = (answer) => Object.assign(answer, { body });
    assert.equal(await signIn(provider), result);
  }
});

for (const [algorithm, alg] of [
  ["ES512", "ES512"],
  ["EdDSA", "Ed25519"],
]) {
  test(`verifies ${alg} signatures, also behind a truncated key`, async (t) => {
    const provider = await add(t, { algorithm });
    provider.server.alterAnswer.jwks = ({ body }) => body.keys.unshift({ ...body.keys[0], x: "AAAA" });
    assert.equal(await signIn(provider), "signed_in");
    provider.server.alterToken = ({ header }) => Object.assign(header, { alg });
    assert.equal(await signIn(provider), "signed_in");
    provider.server.alterToken = (token) => Object.assign(token, { key: newSigningKey(algorithm) });
    assert.equal(await signIn(provider), "invalid");
  });
}
