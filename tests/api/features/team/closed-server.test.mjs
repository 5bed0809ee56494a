// A new server admits nobody until its operator hands out the setup link.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newCid, newSecret, PASSWORD } from "../../../support/credentials.mjs";
import { assertFields } from "../src/checks.mjs";
import { startTeam } from "../src/team.mjs";

/** `ok`, or the code of the error. */
async function signUp(team, { invitation, headers } = {}) {
  const body = { cid: newCid(), name: team.newName("Visitor"), password: PASSWORD, invitation };
  return (await team.visitor().http("POST", "/api/v1/sign-up", body, { headers })).code ?? "ok";
}

test("needs the setup link for the owner, and an invitation for everyone else", async (t) => {
  const team = await startTeam({
    t,
    trial: false,
    owner: null,
    env: { CHATTERBOX_GATEWAY_SIGN_UPS_PER_SECOND: "3" },
  });
  const { cluster } = team;
  assertFields(await team.visitor().ok("GET", "/settings"), { has_accounts: false, sign_up: "invitation" });
  assert.equal(await signUp(team), "sign_up_closed");
  assert.equal(await signUp(team, { invitation: newSecret() }), "sign_up_closed");

  const [link, spare] = [await cluster.setupSecret(), await cluster.setupSecret()];
  const owner = await team.visitor().signUp("Olga", link);
  assert.equal((await owner.me()).role, "owner");
  for (const invitation of [link, spare, undefined])
    assert.equal(await signUp(team, { invitation }), "sign_up_closed");
  await assert.rejects(cluster.setupSecret(), /already has an owner/);

  const [invitation, until_ms] = [newSecret(), Date.now() + 3_600_000];
  await owner.ok("POST", "/invitations", { secret: invitation, uses: 1, role: "member", until_ms });
  // Strangers do not use up the limit for sign-ups.
  await Promise.all(Array.from({ length: 20 }, () => signUp(team)));
  assert.equal(await signUp(team, { invitation }), "ok");
  await owner.ok("PATCH", "/settings", { sign_up: "open" });
  assert.equal(await signUp(team), "ok");
});

test("admits only direct local requests to a trial, and forgets the trial at the next start", async (t) => {
  const team = await startTeam({ t, owner: null });
  const foreign = [
    { host: "chat.example.org", origin: "http://chat.example.org" },
    { "x-forwarded-for": "192.0.2.1" },
  ];
  for (const _role of ["owner", "member"]) {
    for (const headers of foreign) assert.equal(await signUp(team, { headers }), "sign_up_closed");
    assert.equal(await signUp(team), "ok");
  }
  team.cluster.trial = false;
  await team.cluster.restart();
  assert.equal(await signUp(team), "sign_up_closed");
});
