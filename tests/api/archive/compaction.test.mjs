// `chatterbox compact` frees the space that deleted messages leave in a replica's database.

import assert from "node:assert/strict";
import { readdir, stat } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { Command } from "../../support/command.mjs";
import { Team } from "../../support/team.mjs";
import { upTo } from "../../support/waiting.mjs";

test("shrinks a stopped replica's database, which stays equal to those of the others", async (t) => {
  const team = await Team.start({ t, replicas: 3, clients: { retries: true } });
  const { owner, cluster } = team;
  const directory = path.join(cluster.data, "r1");
  const compact = (target) => new Command(CHATTERBOX, ["compact", target]);
  const size = async () => (await stat(path.join(directory, "state.db"))).size;
  const room = await owner.create("plans");
  await owner.post(room, "kept");
  const posted = [];
  for (const _ of upTo(40)) posted.push(await owner.post(room, "x".repeat(7_000)));
  assert.match(await compact(directory).error(), /stopped replica/);
  assert.match(await compact(cluster.data).error(), /log\.db/);
  await cluster.ctl("down");
  await compact(directory).output();
  const before = await size();

  await cluster.ctl("up");
  for (const { seq } of posted) await owner.request({ t: "delete", room: room.id, seq });
  await cluster.ctl("down");
  await compact(directory).output();
  assert.ok((await size()) < before - 100_000, `${before} and ${await size()}`);
  assert.ok(!(await readdir(directory)).includes(".compact"));
  await cluster.ctl("up");
  await owner.post(room, "after");
  assert.deepEqual(await owner.texts(room), ["kept", "after"]);
  await cluster.ctl("verify");
});
