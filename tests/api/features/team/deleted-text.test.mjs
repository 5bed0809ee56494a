// The text of a deleted message leaves every file of a replica. The test has its own cluster, so that no other
// deletion starts the wipe.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertIncludes, column, soon } from "../src/checks.mjs";
import { startTeam } from "../src/team.mjs";
import { filesWith, untilWiped } from "./src/disk.mjs";

const WORD = "xylophonist";

test("removes a deleted text from all files within seventy minutes", async (t) => {
  const team = await startTeam({ t });
  const ann = await team.signUp();
  const room = await ann.create(team.newName("room"));
  // Longer than a database page, so that it also leaves free pages behind.
  const { seq } = await ann.post(room, `${WORD} `.repeat(500));
  await ann.post(room, "kept");
  await soon(async () => assertIncludes(JSON.stringify(await ann.ok("GET", `/search?q=${WORD}`)), WORD));
  await team.run("backup", "--into", team.path("backups")).output();
  await ann.request({ t: "delete", room: room.id, seq });
  const before = column(await filesWith(team, "r1", [WORD]), "file").join();
  for (const file of ["log.db", "state.db", "search.db", "snapshot.db"])
    assert.ok(before.includes(file), `${file} is not among ${before}`);

  await untilWiped(team, [WORD]);
  await team.cluster.crash();
  assert.deepEqual(await ann.texts(room), ["kept"]);
});
