// People and rooms are found by the names that people use, in every script.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { setUp } from "../src/setup.mjs";

// René as macOS stores it: e and its accent are two characters.
const { browser, cluster, users } = await setUp({ users: ["Ada", "Rene\u0301", "田中花子"] });
const [ada, rene, hanako] = users;

test("signs in with a name typed in another way", async () => {
  const again = await Person.signIn(browser, cluster, "RENÉ", PASSWORD);
  await again.id("composer").waitFor();
  await again.context.close();
});

test("creates rooms in every script and finds them without accents", async () => {
  for (const name of ["हिन्दी", "ห้องประชุม", "தமிழ்", "Gro\u0308ße"])
    await ada.createRoom(name.normalize());
  await ada.page.keyboard.press("Control+k");
  await ada.id("palette-field").fill("grosse");
  await ada.page.locator('[role="option"]', { hasText: "Größe" }).waitFor();
  await ada.page.keyboard.press("Escape");
});

test("mentions people where readers see it, and no others", async () => {
  await ada.enter("general");
  await ada.send("@Rene, schau mal: 交给@田中花子处理");
  await rene.sees("schau mal");
  for (const person of [rene, hanako])
    await person.page.locator('[data-testid="message"] .mention-own').first().waitFor();
  const marked = await ada.message("schau mal").locator(".mention").allTextContents();
  assert.deepEqual(marked, ["@Rene", "@田中花子"]);
  await ada.send("Treffen @ Room 12, npm i @rene/x");
  await rene.sees("Room 12");
  await expect(rene.message("Room 12").locator(".mention")).toHaveCount(0);
});
