// A restore names each kind of damage, creates nothing, and offers a point that can be restored.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { appendFile, cp, readdir, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { afterEach, test } from "node:test";
import { execFileSync } from "node:child_process";

import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";
import { Archive } from "./archive.mjs";

/** Archives three messages, each with a file and in its own segment. */
async function archiveTeam(key) {
  const team = await Team.start();
  const archive = new Archive(team, { key });
  archive.start();
  await archive.archived();
  const room = await team.owner.create("notes");
  const posts = [];
  for (const text of ["one", "two", "three"]) {
    const file = await team.owner.upload("note.txt", Buffer.from(text));
    const { slot } = await team.owner.post(room, text, { files: [file] });
    await archive.archived({ slot });
    const names = await archive.names();
    const segment = names.find((name) => slotsOf(name)[1] >= slot);
    posts.push({ slot, file, segment, chunk: names.find((name) => name.includes(`/${file}-0-`)) });
  }
  await archive.stop();
  return { team, archive, room, posts, base: (await basesOf(archive))[0] };
}

const slotsOf = (name) => /\/log\/\d+\/(\d+)-(\d+)/.exec(name)?.slice(1).map(Number) ?? [];
const basesOf = async (archive) => (await archive.names()).filter((name) => name.includes("/base/"));
const { team, archive, room, posts, base } = await archiveTeam();
const other = await archiveTeam(archive.key);
const [, { segment, chunk, file }, third] = posts;
const [first, last] = slotsOf(segment);
const source = [archive.location, "--identity", archive.key.identity];
const dryRun = (...options) => archive.run("restore", ...source, "--dry-run", ...options);
const at = (name) => path.join(archive.folder, name);
const stem = (name) => name.replace(/\w+\.age$/, "");

const intact = team.path("intact");
await cp(archive.folder, intact, { recursive: true });
afterEach(async () => {
  await rm(archive.folder, { recursive: true });
  await cp(intact, archive.folder, { recursive: true });
});

/** Replaces an object and its checksum, so that only the key reveals the change. */
async function replace(name, content) {
  const checksum = createHash("sha256")
    .update(await content)
    .digest("hex")
    .slice(0, 32);
  await rm(at(name));
  await writeFile(at(`${stem(name)}${checksum}.age`), await content);
}

async function failedRestore() {
  const [work, data] = [team.path("work"), team.path("data")];
  const command = archive.run("restore", ...source, "--work", work, "--data", data);
  await command.error();
  assert.deepEqual([existsSync(work) ? await readdir(work) : [], existsSync(data)], [[], false]);
  await archive.run("archive", "check", ...source).error();
  return (await command.ended).stderr;
}

for (const [kind, damage, expected] of [
  ["missing", () => rm(at(segment)), `slots ${first} to ${last} are missing`],
  ["damaged", () => appendFile(at(segment), "x"), `${segment} is damaged`],
  ["reordered", () => replace(segment, archive.read(third.segment)), `${stem(segment)}\\S+ is out of order`],
  [
    "foreign",
    () => replace(segment, other.archive.read(other.posts[1].segment)),
    `${stem(segment)}\\S+ is foreign`,
  ],
]) {
  test(`stops before a ${kind} segment`, async () => {
    await damage();
    assert.match(await failedRestore(), new RegExp(`${expected}.*\n.*--to-slot ${first - 1}\n`));
    assert.match(await dryRun("--to-slot", String(first - 1)).output(), /cannot be counted/);
    const { owner } = await archive.restore("--to-slot", String(first - 1), "--keep-access");
    assert.deepEqual(await owner.texts(room), ["one"]);
  });
}

test("verifies the hash chain of a segment that claims the right cluster", async () => {
  const name = (await other.archive.names()).find((one) => slotsOf(one)[1] >= first);
  const input = await other.archive.decrypt(name);
  input.write(segment.slice(0, 36), input.indexOf(name.slice(0, 36)));
  const forged = path.join(path.dirname(segment), path.basename(name));
  await rm(at(segment));
  await writeFile(at(forged), "");
  await replace(forged, execFileSync("age", ["--recipient", archive.key.recipient], { input }));
  // The other cluster's segments may begin at other slots.
  for (const one of await archive.names())
    if (slotsOf(one)[0] >= slotsOf(forged)[0] && slotsOf(one)[0] < first && !one.startsWith(stem(forged)))
      await rm(at(one));
  assert.match(await failedRestore(), /does not continue the hash chain\n.*--to-slot/);
});

test("uses the intact one of two overlapping segments", async () => {
  await writeFile(at(`${stem(segment)}${"0".repeat(32)}.age`), "damaged");
  assert.match(await dryRun().output(), /the latest archived point/);
});

for (const [kind, damage] of [
  ["missing", () => rm(at(chunk))],
  ["damaged", () => appendFile(at(chunk), "x")],
  ["foreign", () => replace(chunk, archive.read(third.chunk))],
]) {
  test(`restores without a ${kind} file only on request`, async () => {
    await damage();
    const error = await failedRestore();
    assert.match(error, new RegExp(`/${file}-0-\\S+ is ${kind}.*--allow-missing-files`, "s"));
    await dryRun(.../--to-slot \d+/.exec(error)[0].split(" ")).output();
    const { owner } = await archive.restore("--allow-missing-files");
    assert.equal(String(await owner.bytes(`/files/${third.file}`)), "three");
  });
}

for (const [kind, damage, expected] of [
  ["missing", () => rm(at(base)), "/base has no base backup"],
  ["damaged", () => appendFile(at(base), "x"), `${base} is damaged`],
  ["foreign", () => replace(base, other.archive.read(other.base)), `${stem(base)}\\S+ is foreign`],
]) {
  test(`names a ${kind} base backup`, async () => {
    await damage();
    assert.match(await failedRestore(), new RegExp(expected));
  });
}

test("finds all damage and gaps without the key", async () => {
  const damaged = [base, chunk, third.segment];
  for (const name of damaged) await appendFile(at(name), "x");
  await rm(at(segment));
  const check = archive.run("archive", "check", archive.location);
  assert.match(await check.error(), /problems found: 4\./);
  for (const name of damaged) assert.ok((await check.ended).stderr.includes(`${name} is damaged`));
});

test("uses an older base backup after damage, and a newer one after a gap", async () => {
  const { slot } = await team.owner.post(room, "four");
  archive.start("--base-every", "1s");
  await until("a second base backup", async () => (await basesOf(archive)).length > 1);
  await archive.archived({ slot });
  await archive.stop();
  const content = await archive.read(segment);
  await rm(at(segment));
  const listed = await archive.run("archive", "list", archive.location).output();
  assert.match(listed, new RegExp(`Restorable: .* to slot ${first - 1} .*\n.*has a gap.*\n +Restorable`));
  assert.match(await dryRun("--to-slot", String(last)).error(), /gap.*the next base backup is at slot/);
  assert.match(await dryRun("--to-slot", String(first - 1)).output(), /messages: 3\n/);

  await writeFile(at(segment), content);
  archive.start();
  await archive.archived(await team.owner.post(room, "five"));
  await archive.stop();
  for (const name of (await basesOf(archive)).slice(1)) await appendFile(at(name), "x");
  assert.match((await dryRun().ended).stderr, /is damaged.*older base backup/);
  assert.deepEqual(await (await archive.restore()).owner.texts(room), await team.owner.texts(room));
});
