// Email notifications while rechecks fail, for one person or for everyone. The clock is moved for that.

import assert from "node:assert/strict";
import { after, mock, test } from "node:test";

import { PASSWORD } from "../../support/credentials.mjs";
import { MovedClock } from "../../support/moved-clock.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { KEPT, signInWithToken, sync } from "./offboarding.mjs";
import { addProvider, startTeam } from "./providers.mjs";

const clock = await MovedClock.create();
const team = await startTeam({
  env: { ...clock.env, CHATTERBOX_GATEWAY_MAIL_AFTER_MINUTES: "0", CHATTERBOX_GATEWAY_MAIL_HOURS: "0" },
});
const server = await OpenIdProvider.start();
server.allow(team.cluster.url);
after(() => server.stop());

// The provider and the request ids follow the cluster's clock.
const realNow = Date.now;
mock.method(Date, "now", () => realNow() + clock.aheadMs);

/** The owner signs in again, because a sync needs a recent sign-in. @param {number} hours */
async function wait(hours) {
  clock.advance(hours * 60);
  assert.equal(await team.owner.signIn("owner", PASSWORD), "signed_in");
}

/**
 * Signs in two people, of whom the second always gets emails. `mention` mentions both, and says whether the
 * first got an email. Theirs would be due before each of the second's.
 * @type {(t: import("node:test").TestContext, name: string, witness: string) => Promise<any>}
 */
async function company(t, name, witness) {
  const provider = await addProvider(team, t, server);
  const clients = [];
  for (const login of [name, witness]) {
    server.accounts[login] = { name: login, email: `${login}@example.org`, email_verified: true };
    clients.push(await signInWithToken(team, provider, login));
  }
  const members = await Promise.all(clients.map((one) => one.me()));
  const room = await team.owner.create(team.newName("plans"), { private: true, members });
  const nextRecipient = async () => (await team.mail.emails.take("an email")).recipient.split("@")[0];
  const mention = async () => {
    let isEmailed = false;
    for (const text of [`@${name} @${witness} the secret plan`, `@${witness} again`]) {
      await team.owner.post(room, text);
      while ((await nextRecipient()) !== witness) isEmailed = true;
    }
    return isEmailed;
  };
  return { provider, client: clients[0], mention, nextRecipient };
}

test("emails stop a day after a person's last confirmation, and resume at a recheck or a sign-in", async (t) => {
  const { provider, client, mention, nextRecipient } = await company(t, "ann", "bob");
  const failForAnn = () => {
    server.alterAnswer.userinfo = (answer) => {
      if (answer.body.sub === "ann") Object.assign(answer, { status: 500, body: {} });
    };
  };
  for (const resume of [() => sync(team, provider), () => signInWithToken(team, provider, "ann")]) {
    failForAnn();
    await wait(23);
    await sync(team, provider);
    assert.equal(await mention(), true);
    await wait(2);
    await sync(team, provider);
    assert.equal(await mention(), false);
    assert.deepEqual(await client.access(), KEPT);
    server.behave();
    await resume();
    assert.equal(await nextRecipient(), "ann");
  }
});

test("an outage stops emails only after a day, and only for people without a session", async (t) => {
  const { provider, client, mention, nextRecipient } = await company(t, "cy", "dee");
  await client.ok("POST", "/sign-out");
  server.down = true;
  await wait(23);
  assert.equal(await mention(), true);
  await wait(2);
  assert.equal(await mention(), false);
  server.behave();
  await sync(team, provider);
  assert.equal(await nextRecipient(), "cy");
});
