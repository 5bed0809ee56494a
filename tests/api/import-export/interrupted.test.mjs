// However an import is disturbed, it ends with the same chat as one that is left in peace.

import assert from "node:assert/strict";
import { readdir, rm } from "node:fs/promises";
import path from "node:path";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { writeFolder, writeZip } from "../../support/exports/archive.mjs";
import { largeSlack } from "../../support/exports/large.mjs";
import { readEverything } from "../../support/exports/readback.mjs";
import { countsOf, NOTHING } from "../../support/exports/steps.mjs";
import { Team } from "../../support/team.mjs";

const { entries, counts } = largeSlack({ messages: 5_000, rooms: 4, people: 30, fileEvery: 250 });
const QUICK_REPLACEMENT = {
  CHATTERBOX_MEMBERSHIP_REPLACE_AFTER_MS: "2000",
  CHATTERBOX_MEMBERSHIP_CHANGE_PAUSE_MS: "1000",
};
const PATIENTLY = { timeout: 120_000 };

const peaceful = await Team.start();
const zip = await writeZip(peaceful.path(), entries);
let undisturbed;
let allEvents;

/** The number of events in the imported rooms. @param {Team} team */
async function countEvents({ owner }) {
  const rooms = (await owner.rooms()).filter((room) => room.name !== "general");
  return rooms.reduce((sum, room) => sum + room.head, 0);
}

/** Whether this share of the history is there. @type {(team: Team, share: number) => () => Promise<boolean>} */
const hasShare = (team, share) => async () => (await countEvents(team)) >= share * allEvents;

/** @param {Team} team */
async function contents(team) {
  // After a write, the gateway shows everything that came before it.
  await expect(() => team.owner.ok("PATCH", "/me", { colour: 1 })).toPass(PATIENTLY);
  const events = await countEvents(team);
  const { people, rooms } = await readEverything(team.owner);
  return { events, people, rooms: { ...rooms, general: undefined } };
}

/** @param {Team} team */
async function assertUndisturbed(team) {
  const check = await team.run("import", "slack", zip, "--check", "--json").report();
  assert.deepEqual([countsOf(check), check.added], [counts, NOTHING]);
  assert.deepEqual(await contents(team), undisturbed);
}

/** The process of the leader or of a follower, once all three voters are up. @type {(team: Team, role: string) => Promise<{name: string, pid: number, node: string}>} */
async function findReplica({ cluster }, role) {
  let status;
  const isWhole = async () => {
    status = await cluster.status();
    return status.up === 3 && status.replicas.some((one) => one.role === "leader");
  };
  await expect.poll(isWhole, PATIENTLY).toBe(true);
  const { address, name: node } = status.replicas.find((one) => one.role === role);
  return { ...(await cluster.state()).processes.find((one) => one.address === address), node };
}

before(async () => {
  assert.deepEqual(countsOf(await peaceful.run("import", "slack", zip, "--json").report()), counts);
  undisturbed = await contents(peaceful);
  allEvents = undisturbed.events;
});

test("goes on after it was killed again and again, also together with the leader", async (t) => {
  const team = await Team.start({ t, replicas: 3 });
  const scratch = await writeFolder(team.path("scratch"), []);
  const moments = [
    { reached: async () => (await team.owner.people()).length > 1, signal: "SIGKILL" },
    { reached: hasShare(team, 0.1), signal: "SIGKILL" },
    { reached: hasShare(team, 0.25), signal: "SIGINT" },
    { reached: hasShare(team, 0.4), signal: "SIGKILL", withLeader: true },
    { reached: hasShare(team, 0.55), signal: "SIGTERM" },
    { reached: hasShare(team, 0.7), signal: "SIGKILL", withLeader: true },
  ];
  for (const { reached, signal, withLeader } of moments) {
    const leader = await findReplica(team, "leader");
    const command = team.run("import", "slack", zip, "--scratch", scratch);
    await command.holdWhen(reached);
    if (withLeader) process.kill(leader.pid, "SIGKILL");
    assert.notEqual((await command.kill(signal)).status, 0);
  }
  const { missing } = await team.run("import", "slack", zip, "--check", "--json").report(1);
  assert.ok(missing > 0);
  const { added } = await team.run("import", "slack", zip, "--json", "--scratch", scratch).report();
  assert.ok(added.messages > 0 && added.messages < counts.messages, `${added.messages} messages were added`);
  await assertUndisturbed(team);
  assert.deepEqual(await readdir(scratch), [], "no copy of the texts is left behind");
});

test("one run outlasts killed, frozen and replaced replicas, while someone writes", async (t) => {
  const team = await Team.start({ t, replicas: 3, env: QUICK_REPLACEMENT });
  const { cluster, owner } = team;
  const kill = ({ pid }) => process.kill(pid, "SIGKILL");
  const replace = async (replica) => {
    await cluster.pauseRestarts();
    kill(replica);
    await rm(path.join(cluster.data, replica.name), { recursive: true, maxRetries: 5 });
    cluster.resumeRestarts();
    await expect
      .poll(async () => (await cluster.status()).voter_names, PATIENTLY)
      .not.toContain(replica.node);
  };
  const freeze = async ({ pid, node }) => {
    process.kill(pid, "SIGSTOP");
    try {
      await expect.poll(async () => (await cluster.status()).leader ?? node, PATIENTLY).not.toBe(node);
    } finally {
      process.kill(pid, "SIGCONT");
    }
  };
  const killAll = async () =>
    (await cluster.state()).processes.filter((one) => one.kind === "replica").forEach(kill);
  const faults = [
    ["leader", kill],
    ["follower", replace],
    ["leader", freeze],
    ["leader", replace],
    ["leader", killAll],
  ];

  const general = await owner.room("general");
  const command = team.run("import", "slack", zip, "--json");
  const written = [];
  for (const [index, [role, fault]] of faults.entries()) {
    await command.holdWhen(hasShare(team, 0.05 + 0.15 * index));
    const replica = await findReplica(team, role);
    // The fault meets a running import, which is then held so that some of it is left for the next fault.
    command.resume();
    const injected = fault(replica);
    await command.holdWhen(async () => true);
    await injected;
    const message = { cid: `019aaf3e-6b7c-7a00-8000-00000000000${index}` };
    await expect(() => owner.post(general, `after fault ${index}`, message)).toPass(PATIENTLY);
    written.push(`after fault ${index}`);
  }
  command.resume();
  assert.deepEqual(countsOf(await command.report()), counts);
  await assertUndisturbed(team);
  assert.deepEqual(await owner.texts(general), written);
  await findReplica(team, "leader");
  await cluster.ctl("verify", "--deep");
});
