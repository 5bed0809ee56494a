// Habits from other chat apps work, and nothing that a user types or pastes is silently lost.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { findings } from "../src/axe.mjs";
import { setUp } from "../src/setup.mjs";

const { users, signUp } = await setUp({
  users: [["Ann Lee", { permissions: ["clipboard-read", "clipboard-write"] }], "Maya Chen"],
});
const [ann, maya] = users;
const { keyboard, mouse } = ann.page;
const URL = "http://localhost/spec";

async function checkPaste(field) {
  await field.fill("");
  await ann.page.evaluate((url) => {
    const item = { "text/plain": "See the spec", "text/html": `See <a href="${url}">the spec</a>` };
    return navigator.clipboard.write([new ClipboardItem(item)]);
  }, URL);
  await field.press("Control+v");
  await expect(field).toHaveValue(`See [the spec](${URL})`);
}

/** Presses Enter and Esc in an input method, as Chromium and as Safari report them. */
async function checkInputMethod(field) {
  await field.fill("日本");
  for (const isComposing of [true, false])
    for (const key of ["Enter", "Escape"])
      await field.dispatchEvent("keydown", { key, keyCode: 229, isComposing });
  await keyboard.insertText("語");
  await expect(field).toHaveValue("日本語");
}

async function checkAsksBeforeClosing(field) {
  await field.fill("Careful wording");
  for (const leave of [() => keyboard.press("Escape"), () => ann.page.goBack(), () => mouse.click(2, 2)]) {
    await leave();
    await ann.id("unsaved-keep").click();
    await expect(field).toHaveValue("Careful wording");
  }
}

async function discard() {
  await keyboard.press("Escape");
  assert.deepEqual(await findings(ann.page), []);
  await ann.id("unsaved-discard").click();
  await expect(ann.page.locator("dialog[open]")).toHaveCount(0);
}

test("notifies by a first name, and offers to notify for another part of a name", async () => {
  await ann.id("composer").pressSequentially("@");
  await expect(ann.id("completion")).toContainText("Notifies 1 person");
  await keyboard.type("Maya can you check?\n");
  await expect(maya.message("can you check").getByTestId("mention")).toHaveAttribute("data-own", "true");
  await expect(ann.id("toast")).toContainText("@Maya Chen");

  await ann.send("@chen and this?");
  await expect(ann.id("mention-notice-text")).toHaveText("@chen notified no one. Did you mean Maya Chen?");
  assert.deepEqual(await findings(ann.page), []);
  await ann.id("mention-remedy").click();
  await maya.message("and this?").getByTestId("thread-link").click();
  await expect(maya.id("thread").getByTestId("mention")).toHaveAttribute("data-own", "true");
});

for (const [id, action] of [["composer"], ["edit-field", "edit"], ["reply-field", "reply"]])
  test(`keeps links, composed text and code in the ${id}`, async () => {
    await ann.send(`About ${id}`);
    await expect(ann.message(`About ${id}`)).toHaveAttribute("data-seq");
    if (action) await ann.act(`About ${id}`, action);
    const field = ann.id(id);
    await checkPaste(field);
    await checkInputMethod(field);
    await field.fill("");
    const code = `\`\`\`yaml\n- ${id}\n@Ma\n\`\`\``;
    await keyboard.type(code);
    await expect(field).toHaveValue(code);
    await keyboard.press("Enter");
    await expect(ann.page.locator("pre").filter({ hasText: id })).toBeVisible();
    if (action === "reply") await ann.id("close-panel").click();
  });

test("keeps the name of a chosen file, even the one that browsers give to screenshots", async () => {
  await ann
    .id("file-picker")
    .setInputFiles({ name: "image.png", mimeType: "image/png", buffer: Buffer.from("x") });
  await ann.page.getByRole("button", { name: "Remove image.png" }).click();
});

test("keeps the comment of a forward", async () => {
  await maya.send("Pass this on");
  await ann.act("Pass this on", "forward");
  await checkInputMethod(ann.id("forward-find"));
  await ann.id("forward-find").fill("Maya");
  await ann.id("forward-target").first().click();
  // Selects text, and releases the mouse outside the dialog.
  await ann.id("forward-comment").hover();
  await mouse.down();
  await mouse.move(2, 2);
  await mouse.up();
  await checkPaste(ann.id("forward-comment"));
  await checkAsksBeforeClosing(ann.id("forward-comment"));
  await discard();
});

test("keeps the edit of a scheduled message, and says when the old text has been sent", async () => {
  await ann.id("composer").fill("@Maya the offer is 50");
  await ann.id("send-later").click();
  await expect(ann.id("unknown-name")).toContainText("@Maya won't notify anyone");
  await ann.page.getByRole("button", { name: /^Tomorrow/ }).click();
  await ann.id("field-question").waitFor();
  await ann.page.evaluate(() => location.assign("#/later"));
  await ann.id("later-edit").click();
  await expect(ann.id("scheduled-time")).toContainText("is scheduled for");
  const field = ann.id("scheduled-text");
  await checkPaste(field);
  await checkInputMethod(field);
  await checkAsksBeforeClosing(field);

  const otherTab = await ann.context.newPage();
  await otherTab.goto(ann.page.url());
  await otherTab.getByTestId("later-sendNow").click();
  await expect(ann.id("scheduled-time")).toContainText("without your changes");
  await otherTab.close();
  await expect(field).toHaveValue("Careful wording");
  await discard();
});

test("formats selected text on a phone", async (t) => {
  const tom = await signUp(t, "Tom", {
    viewport: { width: 390, height: 844 },
    hasTouch: true,
    isMobile: true,
  });
  const bold = tom.page.getByRole("button", { name: /^bold/i });
  await tom.id("composer").fill("important");
  await tom.id("composer").press("Shift+Home");
  await bold.tap();
  await expect(tom.id("composer")).toHaveValue("**important**");
  assert.deepEqual(await findings(tom.page), []);
  await tom.id("send").tap();
  await expect(bold).toBeHidden();
});

test("completes a name after a full-width ＠, and a first name that was sent", async () => {
  await ann.enter("general");
  await ann.id("composer").fill("お願いします＠May");
  await ann.id("completion").getByText("Maya Chen").click();
  await expect(ann.id("composer")).toHaveValue("お願いします@Maya Chen ");
  await ann.send("＠Maya お願いします");
  await expect(ann.message("お願いします").last().locator('[data-testid="mention"]')).toHaveText(
    "@Maya Chen",
  );
});
