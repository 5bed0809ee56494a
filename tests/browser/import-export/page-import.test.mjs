// An owner tries, runs and checks an import on the page, and lets the imported people in.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { after, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { writeZip } from "../../support/exports/archive.mjs";
import { largeSlack } from "../../support/exports/large.mjs";
import { MattermostExport } from "../../support/exports/mattermost.mjs";
import { SLACK_COUNTS, slackSample } from "../../support/exports/samples.mjs";
import { MailServer } from "../../support/servers/mail-server.mjs";
import { personRow } from "../src/administration.mjs";
import { closeDialog, downloaded, makeAdmin, SIZES } from "../src/import-export.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const mails = await MailServer.start();
after(() => mails.stop());
const { browser, cluster, users } = await setUp({
  cluster: {
    env: ({ url }) => ({
      CHATTERBOX_GATEWAY_SMTP_URL: mails.url,
      CHATTERBOX_GATEWAY_MAIL_FROM: "Chat <chat@example.org>",
      CHATTERBOX_GATEWAY_PUBLIC_URL: url,
    }),
  },
  users: ["Olga", "Ben"],
});
const [olga, ben] = users;
const slack = slackSample();
slack.user("=1+1");
const sample = await slack.writeZip(path.join(cluster.data, "harbour.zip"));

const result = olga.id("import-run");
const question = olga.id("import-owner");
const unclaimed = olga.id("unclaimed");
const csv = (text) => ({ name: "who.csv", mimeType: "text/csv", buffer: Buffer.from(text) });
const countsOf = (row) =>
  olga
    .id("import-counts")
    .getByRole("row", { name: new RegExp(`^${row} \\d`) })
    .getByRole("cell");

/** Returns when the gateway has answered the upload, and so the result of the run before has gone. */
async function start(mode) {
  const answered = olga.page.waitForResponse(/import\?.*map_bytes/);
  await olga.id(`import-${mode}`).press("Enter");
  if (mode === "import") await olga.id("confirm").press("Enter");
  await answered;
}

async function run(mode, state = "finished") {
  await start(mode);
  await expect(result).not.toHaveAttribute("data-state", "running", { timeout: 180_000 });
  assert.equal(await result.getAttribute("data-state"), state, await result.innerText());
}

test("asks for a file, and names what is wrong with a cut one or with a mapping", async () => {
  await olga.id("open-import").click();
  await olga.id("import-dry_run").click();
  await olga.page.locator("dialog").getByText("Choose an export file first.").first().waitFor();
  const cut = (await readFile(sample)).subarray(0, 700);
  await olga
    .id("import-export-file")
    .setInputFiles({ name: "cut.zip", mimeType: "application/zip", buffer: cut });
  await run("import", "failed");
  await expect(result).toContainText(/This file can't be imported\..*ZIP/i);

  await olga.id("import-export-file").setInputFiles(sample);
  await olga.id("import-mapping-file").setInputFiles(csv(""));
  await run("dry_run", "failed");
  await expect(result).toContainText(/maps no one/);
  await olga.id("import-mapping-file").setInputFiles(csv("Ann;Olga\r\nBen;Nobody\r\n"));
  await run("dry_run", "failed");
  await expect(result).toContainText(/line 2/);
  await checkScreen(olga.page, "import-refused", SIZES);
  await expect(unclaimed).toContainText("There are no unclaimed accounts");
});

test("a trial shows counts, taken names and findings, and a check finds that it has changed nothing", async () => {
  await olga.id("import-mapping-file").setInputFiles(csv("\ufeffAnn;Olga\r\n"));
  await run("dry_run");
  await expect(question).toHaveCount(0);
  await expect(result).toBeFocused();
  await expect(countsOf("Messages")).toHaveText([`${SLACK_COUNTS.messages}`, `${SLACK_COUNTS.messages}`]);
  await expect(olga.id("import-renamed")).toContainText("Person: Ben becomes Ben 2");
  await expect(result.locator("details, table").first()).toHaveAttribute("data-testid", "import-access");
  await expect(olga.id("import-access").getByText(/pilots · Olga · is added to the room/)).toBeVisible();
  for (const part of ["matched", "rooms", "findings"])
    await olga.id(`import-${part}`).locator("summary").press("Enter");
  await expect(olga.id("import-matched")).toContainText("Ann matches Olga");
  await expect(olga.id("import-findings")).toContainText("The export doesn't include the file");
  await expect(olga.id("import-findings")).not.toContainText("channel_join");
  await expect(countsOf("System notices, such as joins").first()).toHaveText("1");
  await expect(olga.id("import-losses")).toHaveText("2 files are left behind.");
  await checkScreen(olga.page, "import-report", SIZES);
  await olga.id("import-fetch-files").uncheck();
  await run("dry_run");
  await expect(olga.id("import-losses")).toContainText("select “Fetch linked files”");
  await olga.id("import-fetch-files").check();

  await run("check");
  await expect(olga.id("import-verdict")).toHaveText(/entries are missing or different/);
  await expect(olga.room("berths")).toHaveCount(0);
});

test("imports once, however often it is run", async () => {
  await run("import");
  await expect(countsOf("Files")).toHaveText([`${SLACK_COUNTS.files}`, /[1-9]/]);
  await expect(olga.id("import-verdict")).toHaveText("1 entry is missing or different.");
  await olga.room("berths").waitFor();
  await run("import");
  await expect(countsOf("Messages")).toHaveText([`${SLACK_COUNTS.messages}`, "0"]);
  await run("check");
  await expect(olga.id("import-verdict")).toHaveText("1 entry is missing or different.");
  await olga.id("open-audit").click();
  await olga.id("audit-action").selectOption("import_started");
  await expect(olga.id("audit-entry").first()).toContainText("Olga started an import from");
});

test("gives an imported bot a token", async () => {
  await olga.id("open-bots").click();
  await olga.page.getByRole("button", { name: "Create token for Tide" }).click();
  await olga.id("confirm").click();
  await expect(olga.id("bots")).toContainText("Tide");
  await expect(olga.id("imported-bot-token")).toBeFocused();
  await checkScreen(olga.page, "imported-bots", SIZES, { dark: false });
});

test("keeps the report while the window is closed, and shows it in German", async () => {
  await closeDialog(olga);
  await olga.chooseLanguage("de");
  await olga.id("open-import").click();
  await expect(olga.id("import-verdict")).toHaveText(/^1 Eintrag/);
  await olga.id("import-verdict").scrollIntoViewIfNeeded();
  await checkScreen(olga.page, "import-german", SIZES, { dark: false });
  await closeDialog(olga);
  await olga.chooseLanguage("en");
});

test("an admin cannot import, but emails the links and sees why one has failed", async () => {
  await makeAdmin(olga, "Ben");
  await ben.id("open-import").click();
  await expect(ben.id("unclaimed").locator("li")).toHaveCount(4);
  await expect(ben.id("import-import")).toHaveCount(0);
  await expect(ben.id("unclaimed")).toContainText("Ask an owner for the links that can't be emailed");
  await expect(ben.id("unclaimed").getByRole("button")).toHaveText(["Email 2 people"]);
  mails.refusal = "550 no such user";
  await ben.id("unclaimed-mail").click();
  await ben.id("confirm").click();
  await expect(ben.id("unclaimed-result")).toHaveText("Emailed 0 of 2 people.");
  await expect(ben.id("unclaimed").locator('[data-person="Gil"]')).toContainText("no such user");
  await checkScreen(ben.page, "unclaimed", SIZES);

  mails.refusal = undefined;
  await ben.id("unclaimed-mail").click();
  await ben.id("confirm").click();
  await expect(ben.id("unclaimed-result")).toHaveText("Emailed 2 of 2 people.");
  for (const mail of [await mails.next(), await mails.next()])
    assert.ok(mail.includes(`${cluster.url}/#/password/`), mail);
});

test("a link from the file lets its person in with a welcome, and no name in it is a formula", async (t) => {
  await olga.id("open-import").click();
  await olga.id("unclaimed-rest").click();
  const { bytes } = await downloaded(olga, () => olga.id("confirm").click());
  const lines = bytes.toString().trimEnd().split("\r\n");
  assert.deepEqual(lines.map((line) => line.split(",")[0]).sort(), [`"'=1+1"`, '"Cem"', '\ufeff"name"']);
  const [, link] = /^"Cem","","(.+)"$/m.exec(lines.join("\n"));
  const cem = await Person.visit(browser, cluster, link);
  users.push(cem);
  t.after(() => cem.close());
  await expect(cem.id("link-account")).toHaveText(/^Your account Cem is ready/);
  await checkScreen(cem.page, "claim-link", SIZES);
  await cem.id("link-password").fill(PASSWORD);
  await cem.id("link-password").press("Enter");
  await expect(cem.id("member-welcome")).toContainText("Set up notifications");
  await checkScreen(cem.page, "claim-welcome", SIZES);
  await cem.enter("berths");
  await cem.sees("Older papers");
  await expect(cem.page.locator('[data-testid="room-item"][data-unread="true"]')).toHaveCount(0);
});

test("takes a .jsonl file for one of Mattermost, and makes admins only if asked", async () => {
  const source = new MattermostExport();
  const kim = source.user("kim", { roles: "system_admin system_user" });
  source.post(source.channel("locks", [kim]), kim, "The gate is open");
  await olga.id("import-mapping-remove").click();
  await olga
    .id("import-export-file")
    .setInputFiles(await source.writeJsonl(path.join(cluster.data, "mattermost")));
  await expect(olga.id("import-format")).toHaveValue("mattermost");
  await olga.id("import-source").fill("second");
  await olga.id("import-keep-roles").check();
  await run("import", "unanswered");
  await expect(question).toBeFocused();
  await expect(question).toContainText("Nothing was imported yet");
  await checkScreen(olga.page, "import-unanswered", SIZES);
  await olga.id("import-import").click();
  await olga.page.locator("dialog").getByText("Choose which of these people is you").first().waitFor();
  await question.getByLabel("None of them").check();
  await run("import");
  await expect(countsOf("Messages")).toHaveText(["1", "1"]);
  await olga.id("open-people").click();
  await expect(personRow(olga, "kim").getByTestId("account-role")).toHaveValue("admin");
});

test("asks which person is the owner, who then has one account", async () => {
  const source = new MattermostExport("third");
  const people = ["abe", "bo", "cy", "di", "ed", "flo", "zed"].map((name) => source.user(name));
  people.push(source.user("olga", { email: "olga.petrova@harbour.example.org" }));
  source.post(source.channel("tugs", people), people.at(-1), "Written before the move");
  await olga.id("open-import").click();
  await olga
    .id("import-export-file")
    .setInputFiles(await source.writeJsonl(path.join(cluster.data, "third")));
  await olga.id("import-source").fill("third");
  await run("dry_run");
  await expect(question).toBeFocused();
  await expect(question.getByRole("radio").first()).toBeChecked();
  await expect(question.locator("label").first()).toContainText("olga.petrova");
  await expect(result).not.toContainText("olga becomes");
  await checkScreen(olga.page, "import-owner", SIZES);
  await olga.id("import-owner-find").fill("ze");
  await expect(question.locator("label")).toHaveText([/^olga/, /^zed/, "None of them"]);
  await olga.id("import-import").click();
  await expect(olga.id("import-owner-summary")).toContainText("olga.petrova@harbour.example.org");
  await checkScreen(olga.page, "import-owner-summary", SIZES);
  await closeDialog(olga);
  await run("import");
  await expect(olga.id("import-matched")).toContainText("olga matches Olga");
  await expect(countsOf("People")).toHaveText(["8", "7"]);
  await expect(question).toHaveCount(0);
});

test("shows the progress of a large import, which can be stopped, and goes on while its window is closed", async () => {
  const { entries } = largeSlack({ messages: 20_000, rooms: 2, people: 60 });
  await olga.id("open-import").click();
  await olga.id("import-format").selectOption("slack");
  await olga
    .id("import-export-file")
    .setInputFiles(await writeZip(path.join(cluster.data, "large.zip"), entries));
  const network = await olga.context.newCDPSession(olga.page);
  const limitUpload = (uploadThroughput) =>
    network.send("Network.emulateNetworkConditions", {
      offline: false,
      latency: 0,
      downloadThroughput: -1,
      uploadThroughput,
    });
  await network.send("Network.enable");
  await limitUpload(4_000);
  await olga.id("import-import").click();
  await olga.id("confirm").click();
  await expect(olga.id("progress")).toHaveText(/^Uploading\d+%, about \d+ \w+ left$/, { timeout: 60_000 });
  await checkScreen(olga.page, "import-progress", SIZES);
  // The message appears before Chromium has cancelled the upload, which would complete once the limit is lifted.
  const cancelled = olga.page.waitForEvent("requestfailed", (request) => request.url().includes("map_bytes"));
  await olga.id("import-stop").press("Enter");
  await expect(result).toContainText("Stopped.");
  await cancelled;
  await limitUpload(-1);

  await start("import");
  await expect(olga.id("progress")).toHaveText(/^(Reading|People|Rooms|History)/);
  await closeDialog(olga);
  await olga.id("toast").filter({ hasText: "The import is finished" }).waitFor({ timeout: 180_000 });
  await olga.id("open-import").click();
  await run("check");
  await expect(countsOf("Messages")).toHaveText(["20,000", "0"]);
  await expect(olga.id("import-verdict")).toContainText("Everything");
});

test("downloads more links than one request makes", async () => {
  await olga.id("unclaimed-find").fill("fleet59");
  await expect(unclaimed.locator("li")).toHaveCount(1);
  await olga.id("unclaimed-download").click();
  const { bytes } = await downloaded(olga, () => olga.id("confirm").click());
  assert.equal(new Set(bytes.toString().match(/^"fleet\d+",.*#\/password\/.+$/gm)).size, 60);
});
