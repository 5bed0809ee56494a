// Runs `chatterbox import` and `chatterbox export` on a team, and reads their reports.

import assert from "node:assert/strict";

import { readZip } from "./archive.mjs";
import { SlackExport } from "./slack.mjs";

/** @typedef {import("../command.mjs").Command} Command */
/** @typedef {import("../team.mjs").Team} Team */
/** @typedef {Record<string, any>} Json */
/** @typedef {SlackExport | import("./mattermost.mjs").MattermostExport} Source */

/** What an import that finds nothing new reports as `added`. */
export const NOTHING = { people: 0, rooms: 0, messages: 0, replies: 0, reactions: 0, files: 0 };

/** @type {(object: Json, ...names: string[]) => Json} */
export const pick = (object, ...names) => Object.fromEntries(names.map((name) => [name, object[name]]));

/** What a report says that the export contains. @type {(report: Json) => Json} */
export const countsOf = (report) => pick(report, ...Object.keys(NOTHING), "skipped");

/** The reasons of a report's findings, sorted. @type {(report: Json) => string[]} */
export const reasonsOf = (report) => report.findings.map((finding) => finding.reason).sort();

/** Packs an export and starts its import. @type {(team: Team, source: Source, ...flags: string[]) => Promise<Command>} */
export async function startImport(team, source, ...flags) {
  const format = source instanceof SlackExport ? "slack" : "mattermost";
  return team.run("import", format, await source.writeZip(team.path()), ...flags);
}

/** The report of an import that succeeds, perhaps without some files. @type {(team: Team, source: Source, ...flags: string[]) => Promise<Json>} */
export async function runImport(team, source, ...flags) {
  return (await startImport(team, source, "--json", "--allow-missing", ...flags)).report();
}

/** Imports, and makes sure that the check passes. @type {(team: Team, source: Source, ...flags: string[]) => Promise<Json>} */
export async function importAndCheck(team, source, ...flags) {
  const report = await runImport(team, source, ...flags);
  const check = await runImport(team, source, ...flags, "--check");
  assert.deepEqual([check.missing, check.added, countsOf(check)], [0, NOTHING, countsOf(report)]);
  return report;
}

/** @type {(team: Team, ...flags: string[]) => Promise<{file: string, report: Json, files: Map<string, Buffer>}>} */
export async function runExport(team, ...flags) {
  const file = team.path();
  const report = await team.run("export", file, "--json", ...flags).report();
  return { file, report, files: await readZip(file) };
}

/** What any import changes, as far as the owner sees it. */
export async function fingerprint(team) {
  const paths = ["/people", "/rooms", "/emoji", "/storage", "/audit"];
  return Promise.all(paths.map((one) => team.owner.ok("GET", one)));
}
