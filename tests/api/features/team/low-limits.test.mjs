// Tests that reach a rate limit, on a cluster with low limits.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newSecret, PASSWORD } from "../../../support/credentials.mjs";
import { HOUR_MS } from "../../../support/moved-clock.mjs";
import { upTo } from "../../../support/waiting.mjs";
import { assertFields, column, expectStatus } from "../src/checks.mjs";
import { createToken } from "../src/steps.mjs";
import { GENERAL, startTeam } from "../src/team.mjs";

const team = await startTeam({
  env: {
    CHATTERBOX_GATEWAY_SIGN_INS_PER_MINUTE_ADDRESS: "10",
    CHATTERBOX_GATEWAY_SENDS_PER_SECOND: "1",
    CHATTERBOX_GATEWAY_SENDS_BURST: "4",
  },
});
// The tests use different accounts, because the send rate is per user.
const sender = await team.signUp();

test("tells a visitor that an invitation has expired", async () => {
  const { owner, clock } = team;
  const visitor = team.visitor();
  const check = async (invitation) => {
    const { status, body } = await visitor.http("POST", "/api/v1/check-invitation", { invitation });
    return [status, body];
  };
  await expectStatus(owner, 204, "PATCH /settings", { team: "Harbour" });
  const [secret, until_ms] = [newSecret(), clock.now() + HOUR_MS];
  await expectStatus(owner, 400, "POST /invitations", { secret, role: "guest" });
  await expectStatus(owner, 201, "POST /invitations", { secret, role: "guest", max_uses: 0, until_ms });
  const { invitations } = await owner.ok("GET", "/invitations");
  assertFields(invitations[0], { until_ms, unlimited: true, uses_left: 1000 });
  assert.deepEqual(await check(secret), [200, { state: "valid", role: "guest", team: "Harbour" }]);
  for (const wrong of [newSecret(), "cut off"])
    assert.deepEqual(await check(wrong), [200, { state: "unknown" }]);

  clock.advance(2 * 60);
  assert.deepEqual(await check(secret), [200, { state: "expired" }]);
  assert.deepEqual((await owner.ok("GET", "/invitations")).invitations, []);
  const signUp = { name: "Olga", password: PASSWORD, invitation: secret };
  assert.match(JSON.stringify(await expectStatus(visitor, 403, "POST /sign-up", signUp)), /expired/);

  const statuses = [];
  while (statuses.length < 20) statuses.push((await check(secret))[0]);
  assert.ok(statuses.includes(429), `${statuses}`);
  assert.equal(await visitor.signIn("Olga", PASSWORD), "signed_in");
});

test("counts MCP messages against the rate of the user", async () => {
  const assistant = await createToken(team, sender, "write");
  const send = () =>
    assistant.mcp("tools/call", { name: "send", arguments: { room: "#general", body: "again" } });
  const sent = [];
  for (const { body } of await Promise.all(upTo(20).map(send))) {
    const seq = body.result.structuredContent?.seq;
    if (seq === undefined) assert.match(body.result.content[0].text, /call again in 1 s$/);
    else sent.push(seq);
  }
  assert.ok(sent.length >= 1 && sent.length < 20, `${sent}`);
  assert.deepEqual(
    column(await sender.messages(GENERAL), "seq"),
    sent.sort((a, b) => a - b),
  );
});
