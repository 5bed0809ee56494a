// The main job, as users do it. Each walk has its own users and room, so that it can run alone.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { devices } from "@playwright/test";

import { checkMessages, meet } from "../src/conversation.mjs";
import { expect } from "../../support/expect.mjs";
import { FAKE_DEVICES, hears, inOneHuddle, joinHuddle, leaveHuddle } from "../src/huddles.mjs";
import { numbered, sendAll } from "../src/requests.mjs";
import { expectCounts, fillOptions, optionOf, pollCard } from "../src/polls.mjs";
import { finds } from "../src/search.mjs";
import { setUp } from "../src/setup.mjs";

const { signUp } = await setUp({ chromium: FAKE_DEVICES });

test("signs up, talks, replies in a thread, edits, reacts, votes, huddles and searches", async (t) => {
  const [ada, bob] = await Promise.all([signUp(t, "Ada"), signUp(t, "Bob")]);
  await meet(ada, bob, "launch");
  await ada.send("We launch on Thursday");
  await bob.sees("We launch on Thursday");
  await bob.send("The notes are ready", { button: true });
  await checkMessages(ada, bob, ["We launch on Thursday", "The notes are ready"]);

  await bob.act("We launch", "reply");
  await expect(bob.id("reply-field")).toHaveAttribute("contenteditable", "true");
  await bob.id("reply-field").pressSequentially("**Friday** suits me better");
  await expect(bob.id("reply-field").locator("strong")).toHaveText("Friday");
  await bob.id("reply-field").press("Enter");
  await ada.message("We launch").getByTestId("thread-link").click();
  await expect(ada.id("thread")).toContainText("Friday suits me better");
  for (const user of [ada, bob]) await user.id("close-panel").click();

  await ada.act("We launch", "edit");
  await ada.id("edit-field").fill("We launch on Friday");
  await ada.id("edit-field").press("Enter");
  await expect(bob.message("We launch on Friday").getByTestId("edited")).toBeVisible();

  await bob.message("We launch").hover();
  await bob.message("We launch").getByTestId("quick-reaction").filter({ hasText: "👍" }).click();
  await expect(ada.message("We launch").getByTestId("reaction")).toHaveText(/👍\s*1/);

  await ada.send("/poll Morning or afternoon?");
  await fillOptions(ada, ["At nine", "At three"]);
  await ada.id("poll-submit").click();
  await optionOf(pollCard(bob, "Morning or afternoon?"), "At three").click();
  await expectCounts(pollCard(ada, "Morning or afternoon?"), [0, 1]);

  for (const user of [ada, bob]) await joinHuddle(user);
  await inOneHuddle(ada, bob);
  await Promise.all([hears(ada), hears(bob)]);
  for (const user of [ada, bob]) await leaveHuddle(user);

  await ada.enter("general");
  await finds(ada, "notes", 1);
  await ada.id("search-hit").click();
  await expect(ada.page.locator(".message-target")).toContainText("The notes are ready");

  await ada.enter("general");
  await ada.page.keyboard.press("Control+k");
  await ada.id("palette-field").fill("notes are");
  await ada.id("palette-hit").click();
  await expect(ada.page.locator(".message-target")).toContainText("The notes are ready");
});

test("reads and answers a mention above many new messages, which stay unread", async (t) => {
  const [eve, finn] = await Promise.all([signUp(t, "Eve"), signUp(t, "Finn")]);
  await meet(eve, finn, "pricing");
  await finn.enter("general");
  await sendAll(eve, "pricing", ["@Finn can you sign off?", ...numbered("detail", 40)]);
  await expect(finn.room("pricing")).toHaveAttribute("data-mentions", "1");
  await finn.enter("pricing");
  await finn.act("can you sign off?", "reply");
  await finn.id("reply-field").fill("Signed");
  await finn.id("reply-field").press("Enter");
  await expect(finn.id("list-mentions").locator(".call-count")).toHaveCount(0);
  await expect(finn.id("jump-latest")).toHaveText(/^[123]?\d new messages$/);
});

test("sends a file from a phone, which another user downloads and answers", async (t) => {
  const { defaultBrowserType: _, ...phone } = devices["Pixel 7"];
  const [cleo, dan] = await Promise.all([signUp(t, "Cleo"), signUp(t, "Dan", phone)]);
  await cleo.createRoom("site");
  await dan.page.goto(cleo.page.url());
  await dan.id("join-other-room").tap();
  // Until the join is committed, the page has the heading of the offer to join.
  await dan.id("join-other-room").waitFor({ state: "detached" });
  await dan.id("composer").waitFor();
  await expect(dan.page.locator("h1:not(.team-name)")).toContainText("site");

  // More than the 1 MiB of a chunk, so that the file is sent in parts.
  const buffer = randomBytes(1_200_000);
  const choosing = dan.page.waitForEvent("filechooser");
  await dan.id("attach").tap();
  await (await choosing).setFiles({ name: "survey.bin", mimeType: "application/octet-stream", buffer });
  await dan.id("attachment").waitFor();
  await dan.id("composer").fill("Here is the survey");
  await dan.id("send").tap();

  const card = cleo.message("Here is the survey").getByTestId("file-card");
  const [download] = await Promise.all([cleo.page.waitForEvent("download"), card.click()]);
  assert.equal(download.suggestedFilename(), "survey.bin");
  assert.ok(buffer.equals(await readFile(await download.path())), "the file has the same content");
  await cleo.send("Thank you");
  await expect(dan.message("Thank you")).toBeInViewport();
});
