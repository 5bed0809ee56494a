// Retention returns disk space while the replicas run, and no crash during that work or during a rebuild of the
// search index loses anything.

import assert from "node:assert/strict";
import { readFile, rm, stat } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { newCid, PASSWORD } from "../../support/credentials.mjs";
import { writeFolder } from "../../support/exports/archive.mjs";
import { largeSlack } from "../../support/exports/large.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { DAY_MS, MINUTE_MS } from "../../support/moved-clock.mjs";
import { until, upTo } from "../../support/waiting.mjs";
import { GENERAL, startTeam } from "../features/src/team.mjs";
import { exportFolder, importReport } from "../features/team/src/commands.mjs";
import { filesWith } from "../features/team/src/disk.mjs";

/** @typedef {Awaited<ReturnType<typeof startTeam>>} Team */

const OLD = 4_000;
const TEXT_BYTES = 2_500;
/** Words, so that the index needs several batches. */
const FILLER = "incomprehensibility ".repeat(TEXT_BYTES / 20);
const KEPT = upTo(20).map((number) => `percussionist ${number}`);

/** @type {(team: Team, replica: string) => Promise<number>} */
async function stateBytes({ cluster }, replica) {
  const [file, wal] = await Promise.all(
    ["state.db", "state.db-wal"].map((name) => stat(path.join(cluster.data, replica, name))),
  );
  return 512 * (file.blocks + wal.blocks);
}

/** Starts a team with old messages, and new ones after them. */
async function startWithHistory(t, replicas) {
  const team = await startTeam({ t, replicas });
  const slack = new SlackExport();
  const hanna = slack.user("Hanna");
  const general = slack.channel("general", [hanna]);
  for (const number of upTo(OLD)) slack.post(general, hanna, `xylophonist ${number} ${FILLER}`);
  await importReport(team, ["slack", await exportFolder(team, slack)]);
  for (const text of KEPT) await team.owner.post(GENERAL, text);
  assert.ok((await stateBytes(team, "r1")) > OLD * TEXT_BYTES);
  return team;
}

/** @type {(team: Team, days: number) => Promise<void>} */
async function expire({ owner }, days) {
  await owner.ok("POST", "/me/confirm", { password: PASSWORD });
  await owner.ok("PUT", "/retention", { days });
  await until("retention to end", async () => (await owner.ok("GET", "/retention")).rooms.length === 0);
}

/** @type {(team: Team, word: string) => Promise<string[]>} */
async function found({ owner }, word) {
  const { hits } = await until("a complete index", async () => {
    const page = await owner.ok("GET", `/search?q=${word}`);
    return !page.lags && page;
  });
  return hits.map(({ message }) => message.body).reverse();
}

/** @type {(team: Team) => Promise<void>} */
async function expectFreed(team) {
  for (const replica of team.cluster.replicas) {
    await until(
      `${replica} to shrink`,
      async () => (await stateBytes(team, replica)) < (OLD * TEXT_BYTES) / 4,
    );
    await until("the wipe", async () => (await filesWith(team, replica, ["xylophonist"])).length === 0);
  }
  const messages = await team.owner.messages(GENERAL);
  assert.equal(messages.filter(({ expired, author }) => expired && author.name === "Hanna").length, OLD);
  assert.deepEqual(await team.owner.texts(GENERAL), KEPT);
  assert.deepEqual([await found(team, "percussionist"), await found(team, "xylophonist")], [KEPT, []]);
}

test("returns the space of expired messages on every replica, and still answers a late retry", async (t) => {
  const team = await startWithHistory(t, 3);
  await expire(team, 30);
  team.clock.advance(70);
  await expectFreed(team);

  const send = { cid: newCid(), body: "once" };
  const first = await team.owner.ok("POST", "/rooms/1/messages", send);
  await team.owner.post(GENERAL, "reply", { reply_to: first.seq });
  await expire(team, 1);
  team.clock.advance((2 * DAY_MS) / MINUTE_MS);
  await until("the message to expire", async () => (await team.owner.texts(GENERAL)).length === 0);
  team.clock.advance(70);
  const replies = `/rooms/1/messages/${first.seq}/replies`;
  await until("it to be packed", async () => (await team.owner.ok("GET", replies)).events.length === 0);
  assert.equal((await team.owner.ok("POST", "/rooms/1/messages", send)).seq, first.seq);
  assert.deepEqual(await team.owner.texts(GENERAL), []);
  await team.cluster.ctl("verify", "--deep");
});

/** Starts the stopped cluster, and stops it once the replica has aborted after `passes` passes of the failpoint. */
async function crashAt(team, failpoint, passes) {
  const log = path.join(team.cluster.data, "logs", "r1.log");
  const crashes = async () => (await readFile(log, "utf8")).split("aborted at a failpoint").length;
  const before = await crashes();
  team.cluster.env.FAILPOINTS = `${failpoint}=${passes}*off->return`;
  // `up` fails if the replica aborts before it is ready.
  await team.cluster.ctl("up", "--port", String(team.cluster.port), "--timeout", "10").catch(() => {});
  team.clock.advance(70);
  await until(`a crash at ${failpoint}`, async () => (await crashes()) > before);
  delete team.cluster.env.FAILPOINTS;
  await team.cluster.ctl("down");
}

/** @param {Team} team */
const start = ({ cluster }) => cluster.ctl("up", "--port", String(cluster.port));

test("rebuilds the whole index after a crash at any batch", async (t) => {
  const team = await startWithHistory(t, 1);
  for (const passes of [0, 1, 2]) {
    await team.cluster.ctl("down");
    for (const suffix of ["", "-wal", "-shm"])
      await rm(path.join(team.cluster.data, "r1", `search.db${suffix}`), { force: true });
    await crashAt(team, "after_index_batch", passes);
    await start(team);
    assert.deepEqual(await found(team, "percussionist"), KEPT);
    for (const number of [1, OLD / 2, OLD])
      assert.equal((await found(team, `"xylophonist ${number}"`)).length, 1);
  }
});

for (const [work, failpoint, passes] of [
  // After the hour, the job's commands are the steps of packing.
  ["packs messages", "after_apply_before_ack", 1],
  ["compacts its index", "after_index_compacted", 0],
  ["frees pages", "after_pages_freed", 0],
])
  test(`loses nothing when the replica crashes while it ${work}`, async (t) => {
    const team = await startWithHistory(t, 1);
    await found(team, "percussionist");
    await expire(team, 30);
    await team.cluster.ctl("down");
    await crashAt(team, failpoint, passes);
    await start(team);
    team.clock.advance(70);
    await expectFreed(team);
  });

test("applies retention to more rooms than one query examines", async (t) => {
  const team = await startTeam({ t });
  const { entries } = largeSlack({ messages: 2_100, rooms: 2_100, people: 1 });
  await importReport(team, ["slack", await writeFolder(team.path("slack"), entries)]);
  const { id } = (await team.owner.ok("GET", "/rooms?q=fleet-2099")).rooms[0];
  assert.ok(id > 2_000, `${id} is on the first page`);
  const due = async () => (await team.owner.ok("GET", "/retention")).rooms.find((room) => room.id === id).due;
  await team.owner.ok("PUT", `/rooms/${id}/retention`, { days: 30 });
  await until("its message to expire", async () => (await due()) === 0);
  assert.equal((await team.owner.messages({ id }))[0].expired, true);
});
