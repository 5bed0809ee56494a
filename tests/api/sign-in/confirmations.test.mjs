// Accounts that their identity provider does not confirm for a week. The clock is moved for that.

import assert from "node:assert/strict";
import { after, afterEach, mock, test } from "node:test";

import { PASSWORD } from "../../support/credentials.mjs";
import { MovedClock } from "../../support/moved-clock.mjs";
import { Directory, needDirectory } from "../../support/servers/directory.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { failSync, KEPT, poll, REVOKED, signInWithToken, sync } from "./offboarding.mjs";
import { addProvider, startTeam } from "./providers.mjs";

await needDirectory();
const clock = await MovedClock.create();
const team = await startTeam({ env: clock.env });
const server = await OpenIdProvider.start();
server.allow(team.cluster.url);
after(() => server.stop());
afterEach(() => server.behave());

// The provider and the request ids follow the cluster's clock.
const realNow = Date.now;
mock.method(Date, "now", () => realNow() + clock.aheadMs);

const SIGNED_OUT = { session: 401, token: 200 };

/** Saving the policy wakes the jobs, whose timers do not follow the moved clock. @param {number} days */
async function wait(days) {
  clock.advance(days * 24 * 60);
  assert.equal(await team.owner.signIn("owner", PASSWORD), "signed_in");
  await team.setPolicy({});
}

test("suspends a user without a refresh token, and restores their access token at the next sign-in", async (t) => {
  const provider = await addProvider(team, t, server);
  Object.assign(server.accounts, { Ann: { name: "Ann" }, Bob: { name: "Bob" } });
  const bob = await signInWithToken(team, provider, "Bob");
  server.alterAnswer.token = ({ body }) => Object.assign(body, { refresh_token: undefined });
  const ann = await signInWithToken(team, provider, "Ann");
  server.behave();
  await wait(6);
  await sync(team, provider);
  assert.deepEqual(await ann.access(), KEPT);
  await wait(2);
  await poll(ann.access).toEqual(REVOKED);
  assert.deepEqual(await bob.access(), KEPT);
  assert.equal((await team.lastAudit("access_suspended")).user.name, "Ann");
  await signInWithToken(team, provider, "Ann");
  assert.deepEqual(await ann.access(), SIGNED_OUT);
});

test("suspends a user during a long outage, and restores their access token at the next sync", async (t) => {
  const provider = await addProvider(team, t, server);
  server.accounts.Cy = { name: "Cy" };
  const cy = await signInWithToken(team, provider, "Cy");
  server.down = true;
  await failSync(team, provider, /unreachable/);
  await wait(8);
  await poll(cy.access).toEqual(REVOKED);
  server.behave();
  await sync(team, provider);
  assert.deepEqual(await cy.access(), SIGNED_OUT);
});

test("makes an admin sign in again if refreshes never include the groups", async (t) => {
  const provider = await addProvider(team, t, server, { roles: [{ group: "it", role: "admin" }] });
  Object.assign(server.accounts, { Dee: { name: "Dee", groups: ["it"] }, Eli: { name: "Eli" } });
  const [dee, eli] = [
    await signInWithToken(team, provider, "Dee"),
    await signInWithToken(team, provider, "Eli"),
  ];
  server.accounts.Dee.groups = undefined;
  await wait(6);
  await sync(team, provider);
  await wait(2);
  await poll(dee.access).toEqual(REVOKED);
  assert.deepEqual(await eli.access(), KEPT);
  assert.equal((await (await signInWithToken(team, provider, "Dee")).me()).role, "member");
});

test("lets a suspended LDAP user sign in although their Chatterbox password is the same", async (t) => {
  const directory = await Directory.start({ people: { fay: { userPassword: PASSWORD } } });
  t.after(() => directory.stop());
  await wait(0);
  const provider = await addProvider(team, t, directory, { directory: { compare_minutes: 0 } });
  const fay = await team.signUp("fay");
  await fay.ok("POST", `/me/providers/${provider.id}`, { name: "fay", password: PASSWORD });
  await wait(8);
  await poll(() => fay.me()).toBeUndefined();
  assert.equal(await fay.signIn("fay", PASSWORD), "signed_in");

  await directory.remove("fay");
  await wait(8);
  await poll(() => fay.me()).toBeUndefined();
  assert.equal(await fay.signIn("fay", PASSWORD), "passwords_off");
});
