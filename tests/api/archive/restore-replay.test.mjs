// Replays logs that span an upgrade, or that contain a command that the cluster skipped.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";

import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";
import { Archive } from "./archive.mjs";

const FIXTURES = path.join(import.meta.dirname, "../../scenarios/fixtures");
const sha256 = (content) => createHash("sha256").update(content).digest("hex");

// Node.js 20 has no SQLite. The row's checksum is that of `storage/checksum.rs`.
const SET_SLOT = `
import sqlite3, struct, sys, zlib
state, slot = sqlite3.connect(sys.argv[1]), int(sys.argv[2])
number = lambda value: struct.pack("<Bq", 1, value)
blob = lambda value: struct.pack("<Bq", 3, len(value)) + value
chain, time = state.execute("SELECT chain, timestamp FROM applied").fetchone()
[crc] = struct.unpack("i", struct.pack("I", zlib.crc32(number(slot) + blob(chain) + number(time) + bytes(1))))
state.execute("UPDATE applied SET slot = ?, configuration = NULL, crc = ?", (slot, crc))
state.commit()
state.close()`;

/**
 * Makes a release's backup the archive's only base backup. Its database stays as the release wrote it, except for the
 * `slot`, because the restore has skipped some.
 */
async function replaceBase(archive, backup, slot) {
  const [timeline] = (await archive.names())[0].split("/");
  const state = path.join(backup, "state.db");
  execFileSync("python3", ["-c", SET_SLOT, state, String(slot)]);
  const written = JSON.parse(await readFile(path.join(backup, "backup.json")));
  const manifest = { ...written, slot, sha256: sha256(await readFile(state)) };
  const json = JSON.stringify({ ...manifest, cluster_id: timeline.slice(0, 36) });
  await writeFile(path.join(backup, "backup.json"), json);
  await writeFile(
    path.join(backup, "SHA256SUMS"),
    `${sha256(json)}  backup.json\n${manifest.sha256}  state.db\n`,
  );
  const options = { cwd: backup, maxBuffer: Infinity };
  const input = execFileSync("tar", ["-c", "state.db", "SHA256SUMS", "backup.json"], options);
  const base = execFileSync("age", ["--recipient", archive.key.recipient], { ...options, input });
  const folder = path.join(archive.folder, timeline);
  for (const kind of ["base", "log"]) await rm(path.join(folder, kind), { recursive: true, force: true });
  await mkdir(path.join(folder, "base"));
  const name = `${String(slot).padStart(12, "0")}-${manifest.timestamp_ms}-${Date.now()}-0-1-${sha256(base).slice(0, 32)}.age`;
  await writeFile(path.join(folder, "base", name), base);
  return `${timeline}/base/${name}`;
}

for (const format of [7, 14, 20]) {
  test(`replays current entries on a base backup of the released format ${format}`, async (t) => {
    const fixture = await mkdtemp(path.join(tmpdir(), "chatterbox-fixture-"));
    t.after(() => rm(fixture, { recursive: true }));
    execFileSync("tar", ["-xzf", path.join(FIXTURES, `state${format}-log2.tar.gz`), "-C", fixture]);
    const backup = path.join(fixture, "backup");
    let firstSlot;
    const prepare = async (cluster) => {
      const options = ["--keep-access", "--replicas", "1", "--port", String(cluster.port)];
      firstSlot = Number(/first slot (\d+)/.exec(await cluster.ctl("restore", backup, ...options))[1]);
    };
    const team = await Team.start({ t, owner: null, prepare });
    const { people } = JSON.parse(await readFile(path.join(fixture, "seen.json")));
    const anna = await team.withToken(people[0].token);
    const archive = new Archive(team);
    archive.start();
    // The replicas' log begins after the backup, so only these records tell the archiver that it continues it.
    await until("the archiver's records", async () => {
      const log = await team.cluster.ctl("log", "r1", "--decode");
      return /archived_slot\D+[1-9]/.test(log) && log.includes("window_ms");
    });
    await archive.stop();
    const base = await replaceBase(archive, backup, firstSlot - 1);
    archive.start();
    const general = await anna.room("general");
    const file = await anna.upload("new.txt", Buffer.from("new"));
    await archive.archived(await anna.post(general, "after the upgrade", { files: [file] }));
    await archive.stop();
    assert.deepEqual(
      (await archive.names()).filter((name) => name.includes("/base/")),
      [base],
    );

    const restored = (await archive.restore("--keep-access")).as(anna);
    assert.deepEqual(await restored.events(general), await anna.events(general));
    assert.equal(String(await restored.bytes(`/files/${file}`)), "new");
  });
}

test("skips a command that panicked in the cluster, whether or not the bug is fixed", async (t) => {
  const FAILPOINTS = "before_reaction=panic(planted)";
  const team = await Team.start({ t, env: { FAILPOINTS }, clients: { retries: true } });
  const { owner } = team;
  const archive = new Archive(team);
  archive.start();
  await archive.archived();
  const room = await owner.create("notes");
  const { seq } = await owner.post(room, "before");
  await owner.ask({ t: "react", room: room.id, seq, emoji: "👍", on: true });
  // The leader confirms the skip in a later entry.
  for (let count = 0; count < 3; count += 1) await archive.archived(await owner.post(room, "after"));

  const fixed = await archive.restore();
  assert.match(fixed.output, /LEFT OUT: command .*the cluster skipped it/);
  process.env.FAILPOINTS = FAILPOINTS;
  t.after(() => delete process.env.FAILPOINTS);
  const unfixed = await archive.restore();
  assert.match(unfixed.output, /LEFT OUT: command .*a panic: planted/);
  for (const restored of [fixed, unfixed])
    assert.deepEqual(await restored.owner.events(room), await owner.events(room));
});
