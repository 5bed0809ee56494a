// Retention returns disk space while the replicas run, and no crash during that work or during a rebuild of the
// search index loses anything.

import assert from "node:assert/strict";
import { readFile, rm, stat } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { newCid } from "../../../support/credentials.mjs";
import { writeFolder } from "../../../support/exports/archive.mjs";
import { largeSlack } from "../../../support/exports/large.mjs";
import { SlackExport } from "../../../support/exports/slack.mjs";
import { DAY_MS, MINUTE_MS } from "../../../support/moved-clock.mjs";
import { until, upTo } from "../../../support/waiting.mjs";
import { GENERAL, startTeam } from "../src/team.mjs";
import { exportFolder, importReport } from "./src/commands.mjs";
import { filesWith } from "./src/disk.mjs";

/** @typedef {Awaited<ReturnType<typeof startTeam>>} Team */

const OLD = 4_000;
const KEPT = upTo(20).map((number) => `percussionist ${number}`);

/** @type {(team: Team, replica: string) => Promise<number>} */
async function stateBytes({ cluster }, replica) {
  return 512 * (await stat(path.join(cluster.data, replica, "state.db"))).blocks;
}

/** Starts a team with old messages, and new ones after them. Returns the size of its state too. */
async function startWithHistory(t, replicas) {
  const team = await startTeam({ t, replicas });
  const slack = new SlackExport();
  const hanna = slack.user("Hanna");
  const general = slack.channel("general", [hanna]);
  for (const number of upTo(OLD)) slack.post(general, hanna, `xylophonist ${number} ${"-".repeat(2_500)}`);
  await importReport(team, ["slack", await exportFolder(team, slack)]);
  for (const text of KEPT) await team.owner.post(GENERAL, text);
  await team.cluster.restart();
  return { team, full: await stateBytes(team, "r1") };
}

/** @type {(team: Team, days: number) => Promise<void>} */
async function expire({ owner }, days) {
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

/** @type {(team: Team, full: number) => Promise<void>} */
async function expectFreed(team, full) {
  for (const replica of team.cluster.replicas) {
    await until(`${replica} to shrink`, async () => (await stateBytes(team, replica)) < full / 4);
    await until("the wipe", async () => (await filesWith(team, replica, ["xylophonist"])).length === 0);
  }
  const messages = await team.owner.messages(GENERAL);
  assert.equal(messages.filter(({ expired, author }) => expired && author.name === "Hanna").length, OLD);
  assert.deepEqual(await team.owner.texts(GENERAL), KEPT);
  assert.deepEqual([await found(team, "percussionist"), await found(team, "xylophonist")], [KEPT, []]);
}

test("returns the space of expired messages on every replica, and still answers a late retry", async (t) => {
  const { team, full } = await startWithHistory(t, 3);
  await expire(team, 30);
  team.clock.advance(70);
  await expectFreed(team, full);

  const send = { cid: newCid(), body: "once" };
  const first = await team.owner.ok("POST", "/rooms/1/messages", send);
  await team.owner.ok("PUT", "/retention", { days: 1 });
  team.clock.advance((2 * DAY_MS) / MINUTE_MS);
  await until("the message to expire", async () => (await team.owner.texts(GENERAL)).length === 0);
  team.clock.advance(70);
  const versions = `/rooms/1/messages/${first.seq}/versions`;
  await until("it to be packed", async () => (await team.owner.send("GET", versions)).status === 404);
  assert.equal((await team.owner.ok("POST", "/rooms/1/messages", send)).seq, first.seq);
  assert.deepEqual(await team.owner.texts(GENERAL), []);
  await team.cluster.ctl("verify", "--deep");
});

/** Lets the replica abort at a failpoint after it has passed it `passes` times, and restarts the cluster. */
async function crashAt(team, failpoint, passes) {
  const log = path.join(team.cluster.data, "logs", "r1.log");
  const crashes = async () => (await readFile(log, "utf8")).split("aborted at a failpoint").length;
  const before = await crashes();
  team.cluster.env.FAILPOINTS = `${failpoint}=${passes}*off->return`;
  // `up` fails if the replica aborts before it is ready.
  await team.cluster.restart().catch(() => {});
  team.clock.advance(70);
  await until(`a crash at ${failpoint}`, async () => (await crashes()) > before);
  delete team.cluster.env.FAILPOINTS;
  await team.cluster.ctl("down");
}

test("loses nothing when the replica crashes at each step", async (t) => {
  const { team, full } = await startWithHistory(t, 1);
  const restart = () => team.cluster.ctl("up", "--port", String(team.cluster.port));
  await team.cluster.ctl("down");
  for (const suffix of ["", "-wal", "-shm"])
    await rm(path.join(team.cluster.data, "r1", `search.db${suffix}`), { force: true });
  for (const passes of [0, 1]) await crashAt(team, "after_index_batch", passes);
  await restart();
  assert.deepEqual(await found(team, "percussionist"), KEPT);
  assert.equal((await found(team, "xylophonist 1")).length, 1);

  await expire(team, 30);
  await crashAt(team, "after_index_compacted", 0);
  await crashAt(team, "after_pages_freed", 0);
  await restart();
  team.clock.advance(70);
  await expectFreed(team, full);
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
