// What is no sound export is refused with its cause, before anything changes.

import assert from "node:assert/strict";
import { readFile, symlink } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";
import { constants, crc32, deflateRawSync, gzipSync } from "node:zlib";

import { writeFolder, writeZip } from "../../../support/exports/archive.mjs";
import { pdf } from "../../../support/exports/contents.mjs";
import { rawEntries, rawZip } from "../../../support/exports/raw-zip.mjs";
import { mattermostSample, slackSample } from "../../../support/exports/samples.mjs";
import { fingerprint, startImport } from "../../../support/exports/steps.mjs";
import { team } from "./team.mjs";

const MIB = 1 << 20;
/** The last day of the last room, so that an import which began at once would have changed much. */
const LAST_DAY = "regatta/2026-03-10.json";
const outside = await team.write("outside.txt", "not part of the export");

/** @type {(...more: import("../../../support/exports/raw-zip.mjs").RawEntry[]) => Promise<string>} */
const slackWith = (...more) =>
  team.write("export.zip", rawZip([...rawEntries(slackSample().entries()), ...more]));

/** @type {(change: (source: ReturnType<typeof mattermostSample>) => unknown) => Promise<string>} */
function mattermostWith(change) {
  const source = mattermostSample();
  change(source);
  return source.writeJsonl(team.path("folder"));
}

/** @type {(text: string) => Promise<string>} */
const lastLine = (text) =>
  mattermostWith((source) => source.extra.set("import.jsonl", source.jsonl() + text));
const LAST_LINE = new RegExp(`line ${mattermostSample().jsonl().split("\n").length}\\b`);

/** @type {(file: string) => Promise<string>} */
const attaching = (file) =>
  mattermostWith((source) =>
    Object.assign(source.lists.direct_post.at(-1), { attachments: [{ path: file }] }),
  );

/** An entry that unpacks to this many MiB of spaces. @type {(name: string, mib: number) => import("../../../support/exports/raw-zip.mjs").RawEntry} */
function bomb(name, mib) {
  const spaces = Buffer.alloc(MIB, " ");
  const block = deflateRawSync(spaces, { finishFlush: constants.Z_FULL_FLUSH });
  const blocks = Array(mib).fill(block);
  const crc = blocks.reduce((sum) => crc32(spaces, sum), 0);
  return { name, packed: Buffer.concat([...blocks, deflateRawSync("")]), size: mib * MIB, crc };
}

const nested = `${"[".repeat(100_000)}${"]".repeat(100_000)}`;
const huge = "x".repeat(16 * MIB + 1);

/** The name of each case, the input, and what the error has to say. @type {Record<string, [string, () => unknown, ...RegExp[]][]>} */
const CASES = {
  slack: [
    ["a path that does not exist", () => team.path("absent.zip"), /absent\.zip/],
    ["an empty file", () => team.write("export.zip", ""), /empty|ZIP/],
    ["an empty folder", () => writeFolder(team.path("folder"), []), /channels\.json|users\.json/],
    ["a PDF", () => team.write("export.zip", pdf("foreign")), /ZIP/],
    ["a gzip file", () => team.write("export.tar.gz", gzipSync("foreign")), /ZIP/],
    [
      "a cut ZIP",
      async () => team.write("export.zip", (await readFile(await slackWith())).subarray(0, 3_000)),
      /truncated|incomplete/,
    ],
    [
      "a ZIP of something else",
      () => writeZip(team.path(), [["holiday/beach.txt", "sand"]]),
      /channels\.json|users\.json/,
    ],
    [
      "the export of one person as text",
      () => writeZip(team.path(), [["channels/berths/2026-03-09.txt", "Ann: Hello"]]),
      /TXT|text/,
    ],
    ["an export of Mattermost", () => mattermostSample().writeZip(team.path()), /mattermost/i],
    [
      "a ZIP with a password",
      () => slackWith({ name: LAST_DAY, content: "[]", flags: 1 }),
      /password|encrypted/i,
    ],
    [
      "a damaged day",
      () => slackWith({ name: LAST_DAY, content: "[]", crc: 1 }),
      /2026-03-10\.json/,
      /corrupt|checksum/i,
    ],
    [
      "a cut day",
      () => slackWith({ name: LAST_DAY, content: '[\n{"ts": "1"},\n{"ts":' }),
      /regatta\/2026-03-10\.json/,
      /line 3\b/,
    ],
    [
      "people that are no list",
      () => writeZip(team.path(), slackSample().entries().set("users.json", '"Ann"')),
      /users\.json/,
    ],
    [
      "a path with ..",
      () => slackWith({ name: "berths/../../left.json", content: "[]" }),
      /left\.json/,
      /leaves|outside/,
    ],
    [
      "a path with ..\\",
      () => slackWith({ name: "..\\left.json", content: "[]" }),
      /left\.json/,
      /leaves|outside/,
    ],
    [
      "an absolute path",
      () => slackWith({ name: team.path("left.json"), content: "[]" }),
      /left\.json/,
      /leaves|outside|absolute/,
    ],
    ["an entry that unpacks to more than 1 GiB", () => slackWith(bomb(LAST_DAY, 1_025)), /1 GiB/],
    [
      "entries that do so together",
      () => slackWith(...[1, 2, 3].map((day) => bomb(`regatta/2026-04-0${day}.json`, 400))),
      /1 GiB/,
    ],
    [
      "an entry that is larger than it says",
      () => slackWith({ ...bomb(LAST_DAY, 1_025), size: 1_000 }),
      /2026-03-10\.json/,
    ],
    [
      "a message above 16 MiB",
      () => slackWith({ name: LAST_DAY, content: `[{"text":"${huge}"}]` }),
      /2026-03-10\.json/,
      /16 MiB/,
    ],
    [
      "deep nesting",
      () => slackWith({ name: LAST_DAY, content: `[{"unknown":${nested}}]` }),
      /2026-03-10\.json/,
      /128/,
    ],
    [
      "a symbolic link that leaves the folder",
      async () => {
        const folder = await slackSample().writeFolder(team.path("folder"));
        await symlink(await team.write("day.json", "[]"), path.join(folder, LAST_DAY));
        return folder;
      },
      /2026-03-10\.json/,
      /link/,
    ],
  ],
  mattermost: [
    ["an export of Slack", () => slackSample().writeZip(team.path()), /slack/i],
    ["an empty file", () => team.write("import.jsonl", ""), /empty|version/],
    ["other JSON Lines", () => team.write("import.jsonl", '{"level":"info"}\n'), /version/],
    ["version 2", () => mattermostWith((source) => Object.assign(source, { version: 2 })), /version 2/],
    ["a cut last line", () => lastLine('{"type":"post","post":{"team":"har'), LAST_LINE],
    [
      "a line above 16 MiB",
      () => lastLine(`{"type":"post","post":{"message":"${huge}"}}\n`),
      LAST_LINE,
      /16 MiB/,
    ],
    ["deep nesting", () => lastLine(`{"type":"post","post":{"unknown":${nested}}}\n`), LAST_LINE, /128/],
    ["an attachment with ..", () => attaching(`../${path.basename(outside)}`), /outside\.txt/],
    ["an attachment with an absolute path", () => attaching(outside), /outside\.txt/],
    [
      "an attachment that is a symbolic link to the outside",
      async () => {
        const file = await attaching("innocent.txt");
        await symlink(outside, path.join(path.dirname(file), "data/innocent.txt"));
        return file;
      },
      /innocent\.txt/,
      /link/,
    ],
  ],
};

for (const [format, cases] of Object.entries(CASES)) {
  for (const [name, make, ...causes] of cases) {
    test(`${format}: ${name}`, async () => {
      const before = await fingerprint(team);
      const error = await team.run("import", format, await make()).error();
      for (const cause of causes) assert.match(error, cause);
      assert.deepEqual(await fingerprint(team), before);
    });
  }
}

test("a mistake in the options is named", async () => {
  const before = await fingerprint(team);
  for (const option of ["--map", "--scratch"])
    assert.match(
      await (await startImport(team, slackSample(), option, path.join(outside, "absent"))).error(),
      /absent/,
    );
  for (const flags of [
    ["--dry-run", "--check"],
    ["--fetch-files", "--allow-network", "everything"],
  ])
    await (await startImport(team, slackSample(), ...flags)).output(2);
  assert.deepEqual(await fingerprint(team), before);
});
