// Recovery from the mistakes of admins and operators.

import assert from "node:assert/strict";
import { randomBytes, randomUUID } from "node:crypto";
import { mkdir, readdir, rename } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { writeZip } from "../../support/exports/archive.mjs";
import { largeSlack } from "../../support/exports/large.mjs";
import { readEverything } from "../../support/exports/readback.mjs";
import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";
import { Archive } from "./archive.mjs";

const team = await Team.start();
const { owner } = team;
const archive = new Archive(team);
archive.start();
await archive.archived();
const member = await team.signUp();
const general = await owner.room("general");
const plans = await owner.create("plans", { members: [member] });
for (const author of [owner, member]) {
  const files = [await author.upload("plan.bin", randomBytes(1_000))];
  await archive.archived(await author.post(plans, "the plan", { files }));
}
const { entries } = largeSlack({ messages: 40, rooms: 2, people: 3, fileEvery: 10 });
const zip = await writeZip(team.path(), entries);

const MISTAKES = {
  "an import": () => team.run("import", "slack", zip).output(),
  "an erasure": () => owner.ok("POST", `/people/${member.id}/erase`, { messages: true }),
  "a room deletion": () => owner.ok("POST", `/rooms/${plans.id}/delete`, { name: plans.name }),
};

/** The newest entry is first. @type {() => Promise<{id: number}[]>} */
const audit = async () => (await owner.ok("GET", "/audit")).entries;

test("undoes each mistake by restoring to before its first audit entry", async (t) => {
  for (const [name, make] of Object.entries(MISTAKES)) {
    await t.test(name, async () => {
      const before = await readEverything(owner);
      const [previous] = await audit();
      await make();
      const first = (await audit()).findLast(({ id }) => id > previous.id);
      if (name === "an erasure")
        await until("the erasure", async () => (await owner.texts(plans)).length === 1);
      await archive.archived(await owner.post(general, `after ${name}`));
      const restored = await archive.restore("--before-audit", String(first.id), "--keep-access");
      assert.deepEqual(await readEverything(restored.owner), before);
      assert.match(restored.output, /To continue archiving/);
    });
  }
});

test("does not warn about the empty folder of a pruned timeline", async () => {
  await mkdir(`${archive.location}/${randomUUID()}-0123456789abcdef`);
  assert.equal((await archive.run("archive", "list", archive.location).ended).stderr, "");
});

test("starts over when the archive is emptied under a running archiver", async () => {
  for (const name of await readdir(archive.location))
    await rename(path.join(archive.location, name), team.path(name));
  await archive.archived(await owner.post(general, "in the emptied directory"));
  const restored = await archive.restore();
  assert.deepEqual(await readEverything(restored.owner), await readEverything(owner));
});
