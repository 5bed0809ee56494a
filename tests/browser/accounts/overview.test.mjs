// Administration: the overview, the table of rooms and the team logo.

import assert from "node:assert/strict";
import path from "node:path";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { Person } from "../src/page.mjs";
import { stripes } from "../src/pictures.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({ users: ["Olga", "Ada"] });
const [olga, ada] = users;

test("counts people and shows the last backup, to admins only", async () => {
  await olga.id("administration").click();
  await expect(olga.id("overview-activity").locator("dd")).toHaveText(["2", "2", "2"]);
  await expect(olga.id("overview-cluster")).toContainText("Healthy");
  await expect(olga.id("overview-backup")).toContainText("No backup yet");
  await cluster.ctl("backup", path.join(cluster.data, "backup"));
  await olga.page.getByRole("button", { name: "View storage" }).click();
  await olga.page.getByText("10 GB", { exact: true }).waitFor();
  await olga.id("open-overview").click();
  await expect(olga.id("overview-backup")).toContainText(/\d [kM]B/);
  for (const route of ["overview", "people", "rooms"])
    await assert.rejects(api(ada, "GET", `/admin/${route}`), /forbidden/);
  await assert.rejects(api(olga, "GET", "/admin/people?page_size=0"), /must be 1 to 500/);
});

test("shows the version and commit", async () => {
  const { version, commit } = await api(olga, "GET", "/admin/overview");
  await expect(olga.id("overview-version")).toHaveText(`Chatterbox version ${version} (commit ${commit})`);
});

test("warns about a delayed archive and an old test restore", async () => {
  await expect(olga.id("overview-archive")).toContainText("Off");
  await expect(olga.id("overview-restoreTest")).toContainText("Not tested yet");
  // tests/api/archive/status.test.mjs covers these values with a real archiver.
  const team = await api(olga, "GET", "/admin/overview");
  const now = Date.now();
  for (const [archive, days, archiveText, restoreText] of [
    [{ lag_ms: 1000, behind: false }, 34, /Starting/, /^Last test restore(?!Over|None)/],
    [{ newest_ms: now, lag_ms: 0, behind: false }, 0, /Starting/, /Today/],
    [{ newest_ms: now, lag_ms: 0, behind: false, verified_ms: now }, 0, /Up to date/, /Today/],
    [
      { newest_ms: now, lag_ms: 0, behind: false, problem: "incomplete" },
      0,
      /Broken.*missing.*backup-reference\.md#the-archive-is-behind/,
      /Today/,
    ],
    [{ newest_ms: now - 480_000, lag_ms: 420_000, behind: true }, 36, /Delayed.*7 minutes/, /Over a month/],
  ]) {
    const json = { ...team, archive, restore_tested_ms: now - days * 86_400_000 };
    await olga.id("open-rooms").click();
    await olga.page.route("**/admin/overview", (route) => route.fulfill({ json }), { times: 1 });
    await olga.id("open-overview").click();
    await expect(olga.id("overview-archive")).toContainText(archiveText);
    await expect(olga.id("overview-restoreTest")).toContainText(restoreText);
  }
});

test("finds a room that the admin has not joined, and deletes it from its menu", async () => {
  await ada.createRoom("old-plans");
  await olga.id("open-rooms").click();
  await olga.id("room-table-find").fill("PLANS");
  await expect(olga.id("room-table-count")).toHaveText("1 room");
  await expect(olga.page.getByRole("row", { name: /old-plans/ })).toContainText("No messages");
  await olga.id("row-menu").click();
  await checkScreen(olga.page, "room-table-menu", { phone: [360, 740], desktop: [1280, 800] });
  await olga.id("room-table-delete").click();
  const dialog = olga.page.locator("dialog dialog");
  await dialog.getByRole("textbox").fill("old-plans");
  await dialog.getByRole("button", { name: /^Delete/ }).click();
  await expect(olga.id("room-table-count")).toHaveText("No rooms found.");
});

test("shows the uncropped logo in every sidebar and to visitors, until it is removed", async (t) => {
  await olga.id("open-settings").click();
  const upload = olga.id("logo-upload-file");
  await upload.setInputFiles({ name: "logo.png", mimeType: "image/png", buffer: Buffer.from("<svg/>") });
  await expect(olga.page.locator(".hint-error:visible")).toContainText("Can't read that image");
  await upload.setInputFiles(await stripes(olga, "logo.png", ["red", "blue"], { width: 512, height: 256 }));
  await expect(ada.page.locator(".team img")).toHaveJSProperty("naturalWidth", 256);
  const visitor = await Person.visit(browser, cluster);
  t.after(() => visitor.close());
  await expect(visitor.page.locator("img.logo")).toHaveJSProperty("naturalHeight", 128);
  await olga.id("logo-remove").click();
  await ada.page.locator(".team svg.logo").waitFor();
  await assert.rejects(api(visitor, "GET", "/settings/logo"), /not_found/);
});
