// A room as one HTML file, which is read without the chat.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";

import { slackSample } from "../../support/exports/samples.mjs";
import { runImport } from "../../support/exports/steps.mjs";
import { skipFile } from "../../support/not-run.mjs";
import { FileServer } from "../../support/servers/file-server.mjs";
import { Team } from "../../support/team.mjs";
import { findChromium, launch } from "../src/page.mjs";

const browser = await launch(
  findChromium() ?? (await skipFile("Chromium is not installed, and CHROMIUM is not set")),
);
after(() => browser.close());
const team = await Team.start();
const { owner } = team;
before(() => runImport(team, slackSample()));

/** Returns the path of the file. @type {(room: string, ...flags: string[]) => Promise<string>} */
async function save(room, ...flags) {
  const file = team.path("room.html");
  await team.run("export", file, "--room", room, ...flags).output();
  return file;
}

/** @param {string} file */
async function open(file) {
  const page = await browser.newPage();
  await page.goto(pathToFileURL(file).href);
  return page;
}

test("shows authors, times, threads, reactions and the names of files", async () => {
  const page = await open(await save("berths"));
  const text = await page.locator("body").innerText();
  const parts = [
    "berths",
    "Who lies where",
    "Berth 4 & 5 are",
    "👍",
    "I take the fourth.",
    "edited",
    "The crane comes at 9",
    "plan.pdf",
    "survey.pdf",
    "Tide",
  ];
  assert.match(text, new RegExp(parts.join(".*"), "s"));
  assert.match(text, /2026.*10:01/);
  assert.equal(await page.locator("html").getAttribute("lang"), "en");
  const german = await open(await save(String((await owner.room("berths")).id), "--language", "de"));
  assert.equal(await german.locator("html").getAttribute("lang"), "de");
  assert.match(await german.locator("body").innerText(), /bearbeitet.*The crane comes at 9/s);
});

test("what people wrote stays text, and opening the file loads nothing", async (t) => {
  const server = await FileServer.start(t);
  const name = `<img src=x id="planted">`;
  const author = await team.signUp(name);
  const room = await author.create("markup");
  const topic = `</title><style id="planted">@import "${server.url}/style";</style>`;
  await author.request({ t: "topic", room: room.id, topic });
  const texts = [
    `<script id="planted">document.title = "ran"</script>`,
    `<img id="planted" src="${server.url}/picture"> &amp; <!--`,
    `</div></main><iframe id="planted" src="${server.url}/frame">`,
    String.raw`\\server\_new has 2*3*4 files`,
  ];
  for (const text of texts) await author.post(room, text);
  const file = `"><b id="planted">.txt`;
  const links = `[click](javascript:alert(1)) ![picture](${server.url}/inline) ${server.url}/"id="planted`;
  await author.post(room, links, { files: [await author.upload(file, Buffer.from("."))] });
  const deleted = await author.post(room, "Regretted");
  await author.request({ t: "delete", room: room.id, seq: deleted.seq });

  for (const saved of [
    await save("markup"),
    await team.write("room.html", await author.bytes(`/rooms/${room.id}/export`)),
  ]) {
    const page = await open(saved);
    const shown = await page.locator("body").innerText();
    for (const text of [name, topic, file, ...texts]) assert.ok(shown.includes(text), `${text} in ${shown}`);
    assert.equal(await page.locator('#planted, script, [href^="javascript" i]').count(), 0);
    assert.ok(!(await readFile(saved, "utf8")).includes("Regretted"));
  }
  assert.deepEqual(server.requests, []);
});

test("a private room needs --private, and an unknown room is named", async () => {
  const file = team.path("room.html");
  assert.match(await team.run("export", file, "--room", "pilots").error(), /--private/);
  assert.match(await team.run("export", file, "--room", "atlantis").error(), /atlantis/);
  assert.ok(!existsSync(file));
  const earlier = (await team.audit("exported_all")).length;
  assert.match(await readFile(await save("pilots", "--private"), "utf8"), /The rota/);
  assert.equal((await team.audit("exported_all")).length, earlier + 1);
});
