// An owner imports, exports and lets messages expire in the web app. ../import-export has the details.

import assert from "node:assert/strict";
import path from "node:path";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { readZip } from "../../support/exports/archive.mjs";
import { SlackExport, START, ts } from "../../support/exports/slack.mjs";
import { closeDialog, downloaded } from "../src/import-export.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, signUp } = await setUp();
/** Imports and deletions run in the background. */
const DONE = { timeout: 60_000 };

const daysAgo = (days) => ({ ts: ts(Math.floor(Date.now() / 1000) - START - days * 86_400) });

test("imports from Slack, exports what has arrived, and has the old part deleted", async (t) => {
  const slack = new SlackExport();
  const ann = slack.user("Ann");
  const talk = slack.channel("talk", [ann]);
  slack.post(talk, ann, "An old remark", daysAgo(100));
  slack.post(talk, ann, "A new remark", daysAgo(1));
  const olga = await signUp(t, "Olga");

  await olga.id("open-import").click();
  await olga
    .id("import-export-file")
    .setInputFiles(await slack.writeZip(path.join(cluster.data, "slack.zip")));
  await olga
    .id("import-mapping-file")
    .setInputFiles({ name: "who.csv", mimeType: "text/csv", buffer: Buffer.from("Ann,Olga\n") });
  await olga.id("import-import").click();
  await olga.id("confirm").click();
  await expect(olga.id("import-run")).toHaveAttribute("data-state", "finished", DONE);
  await closeDialog(olga);
  await olga.enter("talk");
  await expect(olga.id("message")).toHaveText([/An old remark/, /A new remark/]);

  await olga.id("open-export").click();
  const { bytes } = await downloaded(olga, () => olga.id("export-start").click());
  assert.match((await readZip(bytes)).get("import.jsonl").toString(), /An old remark.*A new remark/s);

  await olga.id("open-retention").click();
  await olga.id("retention-change").click();
  await olga.id("retention-days").check();
  await olga.id("retention-day-count").fill("30");
  await olga.id("retention-preview").click();
  await expect(olga.id("retention-due")).toContainText("1 message will be permanently deleted");
  await olga.id("retention-save").click();
  await expect(olga.id("message")).toHaveText([/A new remark/], DONE);
});
