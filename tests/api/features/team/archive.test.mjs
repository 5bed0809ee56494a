// The main path of continuous archiving, with no other program than Chatterbox. See also tests/api/archive.

import assert from "node:assert/strict";
import { cp, rm } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { CHATTERBOX, Cluster } from "../../../support/cluster.mjs";
import { Command } from "../../../support/command.mjs";
import { DAY_MS } from "../../../support/moved-clock.mjs";
import { Team } from "../../../support/team.mjs";
import { until, upTo } from "../../../support/waiting.mjs";

const team = await Team.start({ clients: { retries: true } });
const { cluster } = team;
const [location, key] = [team.path("archive"), team.path("key.txt")];
const run = (...args) => new Command(CHATTERBOX, args).output();
await run("backup", "keygen", "--output", key);
const recipient = (await run("backup", "keygen", "--confirm", key)).trim();
const room = await team.owner.create("plans");
const member = await team.signUp("Ben");

/** The owner with a new connection. */
const ownerAt = ({ url }) => Object.assign(team.owner.copy(), { url, id: team.owner.id });
const up = () => cluster.ctl("up", "--archive-to", location, "--recipient", recipient);

/** @type {(message: {slot: number}) => Promise<Record<string, any>>} */
const archived = ({ slot }) =>
  until(`slot ${slot} in a verified archive`, async () => {
    const { archive } = (await cluster.status()).backups;
    return archive.slot >= slot && archive.verified_ms && archive.window_ms && !archive.problem && archive;
  });

async function restore(...options) {
  let output;
  const restored = await Cluster.start({
    prepare: async ({ data, port }) => {
      const target = ["--data", data, "--port", String(port), "--replicas", "1"];
      output = await run("restore", location, "--identity", key, ...target, ...options);
    },
  });
  team.onStop(() => restored.stop());
  return { restored, output, owner: ownerAt(restored) };
}

test("archives the real history after a rollback of the disks, and keeps its window", async () => {
  const [disk, snapshot] = [path.join(cluster.data, "r1"), team.path("snapshot")];
  await cluster.ctl("down");
  cluster.env.CHATTERBOX_ARCHIVE_WINDOW = "90d";
  assert.match(await up(), /WARNING: the archive .* is on the same file system as the data/);
  await archived(await ownerAt(cluster).post(room, "common"));
  await cluster.ctl("down");
  await cp(disk, snapshot, { recursive: true });

  cluster.env.CHATTERBOX_ARCHIVE_WINDOW = "";
  await up();
  const before = ownerAt(cluster);
  for (const _ of upTo(10)) await before.post(room, "abandoned");
  await cluster.ctl("down");
  await rm(disk, { recursive: true });
  await cp(snapshot, disk, { recursive: true });

  await up();
  const { window_ms } = await archived(await ownerAt(cluster).post(room, "real"));
  assert.equal(window_ms, 90 * DAY_MS);
  assert.match(await cluster.ctl("logs", "archiver"), /were rolled back/);
  assert.match(await cluster.ctl("status"), /disks were rolled back in the last day/);
  assert.deepEqual(await (await restore()).owner.texts(room), ["common", "real"]);
});

test("a restore lists what it undoes, records itself, and expects an archiver", async () => {
  const original = ownerAt(cluster);
  const point = await original.post(room, "kept");
  await original.ok("PATCH", `/people/${member.id}`, { active: false });
  const last = await original.post(room, "lost");
  await archived(last);

  const { restored, output, owner } = await restore("--to-slot", String(point.slot));
  assert.match(output, /audited changes came later.*\n.*\n\d+ +\S+ +Owner +deactivated +Ben\n/);
  assert.match(output, /stays revoked/);
  assert.ok(output.includes(`--archive-to ${location} --recipient ${recipient}`), output);
  const [entry] = (await owner.ok("GET", "/audit")).entries;
  const { ts } = (await owner.messages(room)).at(-1);
  assert.deepEqual([entry.action, entry.by_operator, entry.detail], ["cluster_restored", true, String(ts)]);
  const { archive } = (await restored.status()).backups;
  assert.deepEqual([archive.slot, archive.window_ms], [0, 90 * DAY_MS]);

  // A bot that has seen the lost message must not wait for the room to catch up.
  const poll = async (after) => (await owner.send("GET", `/rooms/${room.id}/events?after=${after}`)).status;
  assert.deepEqual([await poll(point.seq), await poll(last.seq)], [200, 400]);
});
