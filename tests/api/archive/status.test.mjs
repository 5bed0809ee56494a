// What `chatterbox status`, Administration and the metrics report about the archive and test restores.

import assert from "node:assert/strict";
import path from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { MovedClock } from "../../support/moved-clock.mjs";
import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";
import { Archive } from "./archive.mjs";

/** Longer than the archiver's pause between two records of its progress. */
const QUIET_MS = 33_000;
/** Waits until the archiver has recorded all changes. Polling `log --decode` would add audit entries to archive. */
const recorded = () => sleep(QUIET_MS + 15_000);

const clock = await MovedClock.create();
const team = await Team.start({
  env: ({ port }) => ({ ...clock.env, CHATTERBOX_REPLICA_METRICS: `127.0.0.1:${port + 15}` }),
});
const { cluster, owner } = team;
const room = await owner.create("plans");
const archive = new Archive(team);
// The commands date their records, so they share the cluster's clock.
archive.env = clock.env;
const identity = ["--identity", archive.key.identity];

const backups = async () => (await cluster.status()).backups;
const overview = () => owner.ok("GET", "/admin/overview");

/** @type {(name: string) => Promise<number>} */
async function metric(name) {
  const response = await fetch(`http://${(await cluster.status()).metrics.r1}/metrics`);
  return Number(new RegExp(`^chatterbox_replica_${name} (\\d+)$`, "m").exec(await response.text())[1]);
}

test("lags from the start if the bucket is unreachable", async () => {
  assert.deepEqual(await backups(), {
    last_backup_ms: null,
    off_site_ms: null,
    restore_tested_ms: null,
    archive: null,
  });
  const env = {
    // An unused port in this cluster's range.
    AWS_ENDPOINT_URL: `http://127.0.0.1:${cluster.port + 16}`,
    AWS_ACCESS_KEY_ID: "key",
    AWS_SECRET_ACCESS_KEY: "secret",
    AWS_REGION: "test",
  };
  const unreachable = new Archive(team, { bucket: { env, url: (folder) => `s3://chat/${folder}` } });
  unreachable.start();
  await until("a lag", async () => (await metric("archive_lag_seconds")) > 0);
  assert.equal(await metric("archive_enabled"), 1);
  assert.match(await cluster.ctl("status"), /archive: waiting for the first base backup/);
  await unreachable.broken(/cannot open the archive/);
  await unreachable.stop("SIGKILL");
});

test("has no lag and records nothing while the team is quiet", async () => {
  const { slot } = await owner.post(room, "first");
  archive.start();
  await archive.healthy({ slot });
  await recorded();
  const before = JSON.parse((await cluster.ctl("log", "r1", "--json")).trim().split("\n").at(-1)).slot;
  await sleep(QUIET_MS);
  const { archive: found, last_backup_ms } = await backups();
  assert.ok(found.slot >= slot);
  const { verified_ms, ...shown } = (await overview()).archive;
  assert.deepEqual(shown, { newest_ms: found.newest_ms, lag_ms: 0, behind: false });
  assert.ok(verified_ms > 0);
  assert.equal(await metric("archive_broken"), 0);
  assert.equal(await metric("archive_newest_timestamp_seconds"), Math.floor(found.newest_ms / 1000));
  assert.equal(last_backup_ms, null, "a base backup must not hide a dead backup job");
  const { entries } = await owner.ok("GET", "/audit?action=archive_started");
  assert.equal(entries.length, 1);
  const log = (...range) => cluster.ctl("log", "r1", "--decode", ...range);
  assert.doesNotMatch(await log("--from", String(before + 1)), /record_backup/);
  assert.match(await log("--upto", String(before)), /record_backup.*archived_slot\D+[1-9]/);
});

test("a dead archiver shows although the team is quiet, and a waiting message adds a lag", async () => {
  const { slot } = await owner.post(room, "second");
  await archive.healthy({ slot });
  await recorded();
  await archive.stop("SIGKILL");
  clock.advance(10);
  await archive.broken(/no archiver is reporting/);
  assert.equal((await backups()).archive.lag_ms, 0);
  assert.match(await cluster.ctl("status"), /archive: BROKEN/);
  assert.deepEqual([await metric("archive_broken"), (await overview()).archive.problem], [1, "no_archiver"]);
  await owner.post(room, "third");
  assert.equal((await backups()).archive.behind, false);
  clock.advance(6);
  assert.ok((await metric("archive_lag_seconds")) >= 360);
  assert.match(await cluster.ctl("status"), /archiving is 6m \d+s behind\n.*backup-reference\.md/);
  assert.equal((await overview()).archive.behind, true);
});

test("records test restores, also over TLS, but not a check of the checksums", async () => {
  const backup = team.path("backup");
  await cluster.ctl("backup", backup, "--recipient", archive.key.recipient);
  assert.equal(await metric("backup_timestamp_seconds"), Math.floor((await backups()).last_backup_ms / 1000));
  const remote = ["--membership", `http://127.0.0.1:${cluster.port + 1}`];
  remote.push("--tls", path.join(cluster.data, "tls/operator"));
  for (const [command, source] of Object.entries({ backup, archive: archive.location })) {
    const before = (await backups()).restore_tested_ms;
    await archive.run(command, "check", source, ...remote).output();
    assert.equal((await backups()).restore_tested_ms, before);
    await archive.run(command, "check", source, ...remote, ...identity).output();
    const { restore_tested_ms: tested } = await overview();
    assert.ok(tested > before, command);
    assert.equal(await metric("restore_test_timestamp_seconds"), Math.floor(tested / 1000));
  }
});

test("a restored cluster expects an archiver, and does not record a test of the old archive", async () => {
  const { cluster: restored } = await archive.restore();
  await archive.run("archive", "check", archive.location, ...identity, "--data", restored.data).output();
  const { backups: found } = await restored.status();
  assert.deepEqual([found.archive.slot, found.restore_tested_ms], [0, null]);
  await new Archive({ cluster: restored, path: () => "" }, { key: archive.key }).broken(/no archiver/);
});

test("turning archiving off clears the alerts, and turning it on expects an archiver", async () => {
  await team.run("archive", "off").output();
  assert.match(await cluster.ctl("status"), /archive: off/);
  assert.equal((await overview()).archive, undefined);
  assert.deepEqual([await metric("archive_enabled"), await metric("archive_lag_seconds")], [0, 0]);
  assert.equal(await metric("archive_broken"), 0);
  await team.run("archive", "on").output();
  await archive.broken(/no archiver/);
});
