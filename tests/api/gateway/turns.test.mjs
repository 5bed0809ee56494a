// One account's backlog in a shared job or queue does not keep other accounts waiting.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";

import { PASSWORD } from "../../support/credentials.mjs";
import { PushService } from "../../support/servers/push-service.mjs";
import { outgoingSettings, Team } from "../../support/team.mjs";
import { until, upTo } from "../../support/waiting.mjs";

const team = await Team.start({ env: ({ url }) => outgoingSettings(url) });
const { owner } = team;

test("a guest's flood of overdue reminders does not hold back a colleague's reminder", async () => {
  const guest = await team.signUp("Guest", { role: "guest" });
  let isFlooding = true;
  const flood = async () => {
    while (isFlooding) await guest.send("POST", "/reminders", { at_ms: 1, text: "again" });
  };
  const floods = upTo(16).map(flood);
  const ann = await team.signUp();
  await ann.ok("POST", "/reminders", { at_ms: Date.now() + 1000, text: "tea" });
  try {
    await until("the reminder", async () => (await ann.ok("GET", "/reminders")).reminders.length === 0);
  } finally {
    isFlooding = false;
    await Promise.all(floods);
  }
});

test("the browsers of one user take only a share of the push requests", async (t) => {
  const [silent, working] = [await PushService.start({ manual: true }), await PushService.start()];
  t.after(() => [silent, working].map((service) => service.stop()));
  const [hoarder, colleague] = [await team.signUp(), await team.signUp()];
  // The first read creates the cluster's push key.
  await colleague.ok("GET", "/me/notifications");
  for (const number of upTo(12)) {
    const device = team.visitor();
    await device.signIn(hoarder.name, PASSWORD);
    await device.ok("PUT", "/me/push", silent.subscription(`device${number}`));
  }
  await colleague.ok("PUT", "/me/push", working.subscription("colleague"));
  await owner.post({ id: 1 }, `@${hoarder.name} first`);
  await until("the push requests", () => silent.held.items.length >= 8);
  await owner.post({ id: 1 }, `@${colleague.name} second`);
  assert.equal((await working.next()).to, "colleague");
  assert.equal(silent.held.items.filter((request) => !request.isAbandoned).length, 8);

  const paths = new Set();
  while (paths.size < 12) {
    const request = await silent.held.take("a push request");
    paths.add(request.path);
    request.respond(201);
  }
});

test("paused exports of members block neither a colleague's export nor an owner's", async (t) => {
  const bytes = randomBytes(24 << 20);
  for (const _ of upTo(4)) {
    const member = await team.signUp();
    await member.post({ id: 1 }, "A video", { files: [await member.upload("video.bin", bytes)] });
    const response = await member.open("GET", "/api/v1/me/export");
    assert.equal(response.statusCode, 200);
    t.after(() => response.destroy());
  }
  const fifth = await team.signUp();
  assert.equal((await fifth.bytes("/me/export")).toString("latin1", 0, 2), "PK");
  assert.equal((await owner.send("GET", "/export?probe=true")).status, 204);
});
