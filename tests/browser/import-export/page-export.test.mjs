// Admins download the chat, and everyone a room and their own data.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { readZip } from "../../support/exports/archive.mjs";
import { closeDialog, downloaded, makeAdmin, SIZES } from "../src/import-export.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({ users: ["Olga", "Ben"] });
const [olga, ben] = users;

const zipAfter = async (person, button) =>
  readZip((await downloaded(person, () => person.id(button).press("Enter"))).bytes);

before(async () => {
  await olga.send("Hello <b>everyone</b>");
  await ben.sees("everyone");
  await ben.createRoom("diary", { is_private: true });
  await ben.send("A private thought");
  await ben.committed(1);
});

test("an owner gets private rooms only by asking, and the audit log has the hash of the manifest", async () => {
  await olga.id("open-export").click();
  const open = (await zipAfter(olga, "export-start")).get("import.jsonl").toString();
  assert.deepEqual([open.includes("everyone"), open.includes("A private thought")], [true, false]);
  await olga.id("export-private").check();
  const all = await zipAfter(olga, "export-start");
  assert.ok(all.get("import.jsonl").includes("A private thought"));
  await checkScreen(olga.page, "export", SIZES);

  await olga.id("open-audit").click();
  await olga.id("audit-action").selectOption("exported_all");
  const hash = createHash("sha256").update(all.get("manifest.json")).digest("hex");
  await expect(olga.id("audit-entry")).toHaveText([new RegExp(`^Olga exported all rooms.*${hash}$`)]);
  await checkScreen(olga.page, "audit-export", SIZES);
  await closeDialog(olga);
});

test("a member saves a room in the language of the page", async () => {
  await ben.enter("general");
  await ben.chooseLanguage("de");
  const { name, bytes } = await downloaded(ben, () => ben.id("save-room").click());
  assert.match(name, /\.html$/);
  assert.match(bytes.toString(), /<html lang="de".*Hello &lt;b&gt;everyone/s);
  await ben.chooseLanguage("en");
});

test("a member downloads their own messages, and no others", async () => {
  await ben.id("open-data").click();
  const files = await zipAfter(ben, "own-download");
  assert.ok(files.get("profile.json").includes("Ben"));
  const messages = files.get("messages.jsonl").toString();
  assert.deepEqual([messages.includes("A private thought"), messages.includes("everyone")], [true, false]);
  await checkScreen(ben.page, "own-data", SIZES);
  await closeDialog(ben);
});

test("an admin exports, but is not offered private rooms", async () => {
  await makeAdmin(olga, "Ben");
  await ben.id("open-export").click();
  assert.ok(!(await zipAfter(ben, "export-start")).get("import.jsonl").includes("A private thought"));
  await expect(ben.id("export-private")).toHaveCount(0);
});
