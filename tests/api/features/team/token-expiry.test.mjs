// Access tokens that expire. These tests move the clock by a week, so they have their own cluster.

import assert from "node:assert/strict";
import { test } from "node:test";

import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../support/moved-clock.mjs";
import { column, expectSignedOut, expectStatus, soon } from "../src/checks.mjs";
import { connect, createBot, createToken } from "../src/steps.mjs";
import { GENERAL, startTeam } from "../src/team.mjs";
import { listedToken, watchList } from "./src/steps.mjs";

const team = await startTeam();
const { clock } = team;

test("ends a token at its time and not at a restart", async (t) => {
  const ann = await team.signUp();
  const startMs = clock.now();
  const lasting = (name, ms) => createToken(team, ann, "write", { name, until_ms: startMs + ms });
  const forAnHour = await lasting("for an hour", HOUR_MS);
  const forADay = await lasting("for a day", DAY_MS);
  const forAWeek = await lasting("for a week", 7 * DAY_MS);
  const endless = await createToken(team, ann, "write");

  // The gateway caches a session on a monotonic timer, which the moved clock does not end. So
  // each token is first used again at the time in question, after a restart has emptied the cache.
  await team.cluster.restart();
  clock.advance(23 * 60);
  await expectStatus(forAnHour, 401, "GET /rooms");
  await forADay.post(GENERAL, "still valid");
  const listed = await listedToken(ann, "for a day");
  assert.equal(listed.until_ms, startMs + DAY_MS);
  assert.ok(listed.used_ms >= startMs, JSON.stringify(listed));

  // Neither an open socket nor the cache, which lasts for 30 s, outlives the token.
  clock.advance((startMs + 7 * DAY_MS - 500 - clock.now()) / MINUTE_MS);
  await expectSignedOut(await connect(t, forAWeek));
  await soon(() => expectStatus(forAWeek, 401, "GET /rooms"));
  await expectStatus(endless, 200, "GET /rooms");
});

test("lists a bot only until its token expires", async () => {
  const newBots = await watchList(team.owner, "/bots", "bots");
  const parent = await createToken(team, team.owner, "all", { until_ms: clock.now() + HOUR_MS });
  await createBot(team, "Brief", parent);
  await createBot(team, "Lasting");
  assert.deepEqual(column(await newBots(), "name"), ["Brief", "Lasting"]);

  clock.advance(60);
  assert.deepEqual(column(await newBots(), "name"), ["Lasting"]);
});
