// The text of a deleted message leaves every file of a replica.

import assert from "node:assert/strict";
import { test } from "node:test";

import { until } from "../../../../../support/waiting.mjs";
import { filesWith, untilWiped } from "../../disk.mjs";
import { column, crash } from "../../steps.mjs";
import { clock, team } from "./team.mjs";

const WORD = "xylophonist";

test("removes a deleted text from all files within seventy minutes", async () => {
  const ann = await team.signUp();
  const room = await ann.create(team.newName("room"));
  // Longer than a database page, so that it also leaves free pages behind.
  const { seq } = await ann.post(room, `${WORD} `.repeat(500));
  await ann.post(room, "kept");
  await until("the search hit", async () =>
    JSON.stringify(await ann.ok("GET", `/search?q=${WORD}`)).includes(WORD),
  );
  await team.run("backup", "--into", team.path("backups")).output();
  await ann.request({ t: "delete", room: room.id, seq });
  const before = column(await filesWith(team, "r1", [WORD]), "file").join();
  for (const file of ["log.db", "state.db", "search.db", "snapshot.db"])
    assert.ok(before.includes(file), `${file} is not among ${before}`);

  await untilWiped(team, clock, [WORD]);
  await crash(team);
  assert.deepEqual(await ann.texts(room), ["kept"]);
});
