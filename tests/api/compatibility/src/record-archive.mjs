// Has a release write an archive, and stores it in ../archives with its key and with what a restore must show.
//
//   node tests/api/compatibility/src/record-archive.mjs VERSION BINARY

import { execFileSync } from "node:child_process";
import { cp, mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { Team } from "../../../support/team.mjs";
import { Archive } from "../../archive/archive.mjs";
import { ARCHIVES, contents } from "./archives.mjs";

const [version, program] = process.argv.slice(2);

/** Writes one event of each common kind. Later events refer to earlier ones by `seq`. */
async function talk(team, name) {
  const { owner } = team;
  const member = await team.signUp();
  const room = await owner.create(name, { members: [member] });
  const ask = (client, frame) => client.request({ room: room.id, ...frame });
  const files = [await member.upload("plan.txt", Buffer.from(`the plan for ${name}`))];
  const { seq } = await member.post(room, `@${owner.name} @here the plan`, { files });
  await owner.post(room, "a reply", { reply_to: seq });
  await ask(owner, { t: "react", seq, emoji: "👍", on: true });
  await ask(owner, { t: "pin", seq, on: true });
  await ask(member, { t: "edit", seq, body: "the new plan" });
  await ask(owner, { t: "delete", seq: (await owner.post(room, "a mistake")).seq });
  await ask(owner, { t: "topic", topic: "Planning" });
  await ask(member, { t: "leave" });
  const direct = await owner.request({ t: "direct", people: [member.id] });
  return member.post({ id: direct.room }, "in private");
}

test(`records an archive of ${version}`, async (t) => {
  const team = await Team.start({ t, prepare: (cluster) => Object.assign(cluster, { program }) });
  const archive = Object.assign(new Archive(team), { program });
  await talk(team, "in-the-base-backup");
  archive.start();
  await archive.archived();
  await archive.archived(await talk(team, "in-the-log"));
  await archive.stop();

  const folder = team.path("fixture");
  await mkdir(folder);
  await cp(archive.location, path.join(folder, "archive"), { recursive: true });
  await cp(archive.key.identity, path.join(folder, "key.txt"));
  await writeFile(path.join(folder, "contents.json"), JSON.stringify(await contents(team.owner)));
  execFileSync("tar", ["-czf", path.join(ARCHIVES, `${version}.tar.gz`), "-C", folder, "."]);
});
