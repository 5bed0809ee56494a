// Exports as people hand them over give the same result as the original.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { writeFolder, writeZip } from "../../support/exports/archive.mjs";
import { noise } from "../../support/exports/contents.mjs";
import { MattermostExport } from "../../support/exports/mattermost.mjs";
import { rawEntries, rawZip, unicodePath } from "../../support/exports/raw-zip.mjs";
import { readEverything } from "../../support/exports/readback.mjs";
import { mattermostSample, slackSample } from "../../support/exports/samples.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { runImport } from "../../support/exports/steps.mjs";
import { Team } from "../../support/team.mjs";

/** @typedef {[string, string | Buffer][]} Entries */

const team = await Team.start();

const slack = slackSample();
const [ann] = slack.lists.users;
slack.post(slack.channel("büro", [ann]), ann, "", {
  files: [slack.upload("Übersicht.txt", Buffer.from("a\r\nb\n"))],
});
const mattermost = mattermostSample();
mattermost.post(mattermost.lists.channel[0], mattermost.lists.user[0], "", {
  attachments: [mattermost.upload("Übersicht.txt", Buffer.from("a\r\nb\n"))],
});

/** @type {(entries: Entries, change: (name: string) => string | Buffer) => Entries} */
const renamed = (entries, change) => entries.map(([name, content]) => [change(name), content]);

/** @type {(entries: Entries, change: (text: string) => string | Buffer) => Entries} */
const rewritten = (entries, change) =>
  entries.map(([name, content]) => [name, /\.jsonl?$/.test(name) ? change(content) : content]);

/** The code page in which Windows names the files of a ZIP, as far as the samples need it. @param {string} name */
const codePage437 = (name) =>
  Buffer.from([...name].map((letter) => ({ ü: 0x81, Ü: 0x9a })[letter] ?? letter.charCodeAt(0)));

/** @type {(entries: Entries, options?: object) => Promise<string>} */
const zip = (entries, options) => writeZip(team.path(), entries, options);

/** @type {(entries: Entries) => Promise<string>} */
const raw = (entries) => team.write("export.zip", rawZip(rawEntries(entries)));

/** What the Finder of macOS makes of a folder. @type {(entries: Entries) => Entries} */
function byFinder(entries) {
  const inside = renamed(entries, (name) => `Export 2026/${name.normalize("NFD")}`);
  const fork = Buffer.from([0, 5, 22, 7, 0, 2, 0, 0]);
  const forks = inside.map(([name]) => [`__MACOSX/${name.replace(/[^/]+$/, "._$&")}`, fork]);
  return [
    ["Export 2026/", ""],
    ["Export 2026/.DS_Store", fork],
    ["Export 2026/berths/.DS_Store", fork],
    ...inside,
    ...forks,
  ];
}

/** @type {Record<string, (entries: Entries) => Promise<string>>} */
const COPIES = {
  "a folder": (entries) => writeFolder(team.path("folder"), entries),
  "in another order, without compression": (entries) => zip(entries.toReversed(), { compress: false }),
  "ZIP64 with sizes after the data": (entries) =>
    zip(
      entries.map(([name, content]) => [name, () => [content]]),
      { forceZip64Format: true },
    ),
  "inside two folders": (entries) => zip(renamed(entries, (name) => `Downloads/our export/${name}`)),
  "packed by macOS": (entries) => raw(renamed(byFinder(entries), (name) => Buffer.from(name))),
  "a folder from macOS": (entries) => writeFolder(team.path("folder"), byFinder(entries)),
  "a folder on a stick from macOS": (entries) =>
    writeFolder(
      team.path("folder"),
      renamed(byFinder(entries), (name) => name.replace("__MACOSX/", "")),
    ),
  "packed by Windows": (entries) =>
    raw(renamed([...entries, ["Thumbs.db", "x"], ["berths/desktop.ini", "x"]], codePage437)),
  "with backslashes": (entries) => raw(renamed(entries, (name) => `export/${name}`.replaceAll("/", "\\"))),
  "with ./ before each name": (entries) => raw(renamed(entries, (name) => `./${name}`)),
  "names in UTF-8 without the flag": (entries) => raw(renamed(entries, (name) => Buffer.from(name))),
  "names in an extra field": (entries) => {
    const lossy = (name) => Buffer.from(name.replace(/[üÜ]/g, "_"));
    return team.write(
      "export.zip",
      rawZip(
        entries.map(([name, content]) => ({
          name: lossy(name),
          content,
          extra: unicodePath(lossy(name), name),
        })),
      ),
    );
  },
  "under a name without an ending": (entries) => writeZip(team.path("download"), entries),
  "byte order marks and CRLF": (entries) =>
    zip(rewritten(entries, (text) => `\ufeff${text.replaceAll("\n", "\r\n")}`)),
  "texts in UTF-16": (entries) => zip(rewritten(entries, (text) => Buffer.from(`\ufeff${text}`, "utf16le"))),
  "empty lines, and no end of the last line": (entries) =>
    zip(rewritten(entries, (text) => `\n${text.replaceAll("\n", "\n\n").trimEnd()}`)),
  "escaped characters": (entries) =>
    zip(
      rewritten(entries, (text) =>
        text.replace(/[/\u0080-\uffff]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`),
      ),
    ),
};

const ORIGINALS = { slack, mattermost };
const checks = {};

before(async () => {
  for (const [format, source] of Object.entries(ORIGINALS)) {
    await runImport(team, source);
    checks[format] = await runImport(team, source, "--check");
  }
});

/** Empty lines move the entries to other lines. @param {object} report */
const withoutLines = (report) => JSON.parse(JSON.stringify(report).replace(/line \d+/g, "line"));

// A check compares each text of the copy with the cluster, and counts the files whose content it finds.
for (const [name, copy] of Object.entries(COPIES)) {
  test(name, async () => {
    for (const [format, source] of Object.entries(ORIGINALS)) {
      const place = await copy([...source.entries()]);
      const check = await team.run("import", format, place, "--check", "--json", "--allow-missing").report();
      assert.deepEqual(withoutLines(check), withoutLines(checks[format]));
    }
  });
}

test("a copy from macOS or Windows has the files of the original", async (t) => {
  const seen = [];
  for (const copy of [
    zip,
    COPIES["packed by macOS"],
    COPIES["packed by Windows"],
    COPIES["byte order marks and CRLF"],
  ]) {
    const fresh = await Team.start({ t });
    await fresh.run("import", "slack", await copy([...slack.entries()]), "--allow-missing").output();
    seen.push(await readEverything(fresh.owner));
    assert.deepEqual(seen.at(-1), seen[0]);
  }
  assert.equal(seen[0].rooms.büro.history[0].files[0][0], "Übersicht.txt");
});

test("names in other scripts are read with the flag for UTF-8 and without it", async () => {
  for (const [name, encode] of [
    ["причал", (text) => text],
    ["港の予定", (text) => Buffer.from(text)],
  ]) {
    const source = new SlackExport(name);
    const author = source.user(name);
    source.post(source.channel(name, [author]), author, name);
    await team.run("import", "slack", await raw(renamed([...source.entries()], encode))).output();
    assert.deepEqual(await team.owner.texts(name), [name]);
  }
});

test("the memory of the command does not grow with the archive", async () => {
  const MIB = 1 << 20;
  const peakOf = async (mib) => {
    const source = new MattermostExport(`size-${mib}`);
    const author = source.user(`size-${mib}`);
    const film = source.upload("film.bin", function* parts() {
      for (let part = 0; part < mib; part += 1) yield noise(`${mib}/${part}`, MIB);
    });
    source.post(source.channel(`size-${mib}`, [author]), author, "", { attachments: [film] });
    const command = team.run(
      "import",
      "mattermost",
      await zip(source.entries(), { compress: false }),
      "--json",
    );
    assert.equal((await command.report()).added.files, 1);
    return command.peakBytes / MIB;
  };
  const [small, large] = [await peakOf(32), await peakOf(160)];
  assert.ok(large - small < 64, `${small} MiB for the small archive, ${large} MiB for the large one`);
});
