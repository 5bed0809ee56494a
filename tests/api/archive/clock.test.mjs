// A clock that was ahead for a moment leaves the log's time ahead until the real time catches up.

import assert from "node:assert/strict";
import { test } from "node:test";

import { MovedClock } from "../../support/moved-clock.mjs";
import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";
import { Archive } from "./archive.mjs";

const clock = await MovedClock.create();
const team = await Team.start({ env: clock.env });
const { owner, cluster } = team;
const archive = new Archive(team);
const room = await owner.create("plans");
archive.start();
await archive.healthy(await owner.post(room, "before the jump"));
clock.advance(48 * 60);
await owner.post(room, "during the jump");
clock.advance(-48 * 60);
await archive.healthy(await owner.post(room, "after the jump"));
await archive.stop();

test("status names the clock, and the lag of a waiting message grows", async () => {
  await owner.post(room, "not archived");
  assert.match(await cluster.ctl("status"), /the log's time is 1d 23h ahead of the clock/);
  await until("a lag", async () => (await cluster.status()).backups.archive.lag_ms > 1000);
});

test("a restore names the clock, and does not trust a time after the jump", async () => {
  const source = [archive.location, "--identity", archive.key.identity, "--dry-run"];
  const error = await archive.run("restore", ...source, "--to-time", new Date().toISOString()).error();
  assert.match(error, /jumps ahead of the clock.*--to-slot \d+/);
  const restored = await archive.restore();
  assert.match(restored.output, /WARNING: the log's time is 1d 23h ahead/);
  assert.equal((await restored.owner.texts(room)).at(-1), "after the jump");
});
