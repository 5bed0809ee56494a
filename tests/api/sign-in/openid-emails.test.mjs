// Email notifications for a person whom the provider cannot be asked about.

import assert from "node:assert/strict";
import { test } from "node:test";

import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { signInWithToken } from "./offboarding.mjs";
import { addProvider, startTeam } from "./providers.mjs";

const team = await startTeam({
  env: { CHATTERBOX_GATEWAY_MAIL_AFTER_MINUTES: "0", CHATTERBOX_GATEWAY_MAIL_HOURS: "0" },
});

test("emails stop without a session or a refresh token, and resume at the next sign-in", async (t) => {
  const person = (/** @type {string} */ name) => ({
    name,
    email: `${name}@example.org`,
    email_verified: true,
  });
  const server = await OpenIdProvider.start({ accounts: { ann: person("ann"), bob: person("bob") } });
  t.after(() => server.stop());
  server.allow(team.cluster.url);
  const provider = await addProvider(team, t, server);
  const bob = await signInWithToken(team, provider, "bob");
  server.alterAnswer.token = ({ body }) => Object.assign(body, { refresh_token: undefined });
  const ann = await signInWithToken(team, provider, "ann");
  const room = await team.owner.create("plans", { private: true, members: [await ann.me(), await bob.me()] });
  for (const client of [ann, bob]) await client.ok("POST", "/sign-out");

  // Ann's email would be due before each of Bob's.
  for (const text of ["@ann @bob the secret plan", "@bob again"]) {
    await team.owner.post(room, text);
    assert.equal((await team.mail.emails.shift()).recipient, "bob@example.org");
  }
  assert.equal(await team.visitor().visit(provider, "ann"), "signed_in");
  const { recipient, body } = await team.mail.emails.shift();
  assert.equal(recipient, "ann@example.org");
  assert.match(body, /the secret plan/);
});
