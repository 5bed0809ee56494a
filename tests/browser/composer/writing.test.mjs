// What is typed is what is sent. Every message field offers the same: completion, formatting, undo.

import assert from "node:assert/strict";
import { before, beforeEach, test } from "node:test";

import { devices } from "@playwright/test";

import { expect } from "../../support/expect.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({ users: ["alice", "Bén Baker"] });
const [alice, ben] = users;
const press = (keys) => alice.page.keyboard.press(keys);
const offered = (name) => alice.id("completion").locator(`[data-name="${name}"]`);

before(async () => {
  await ben.send("Who is there?");
  await alice.sees("Who is there?");
  // The emoji and the members are loaded on demand, and only then can they take an Enter away.
  for (const [typed, name] of [[":tad", "tada"], ["@ali", "alice"]]) {
    await alice.id("composer").fill("");
    await alice.id("composer").pressSequentially(typed);
    await offered(name).waitFor();
  }
});

beforeEach(async () => {
  if (await alice.id("close-panel").count()) await alice.id("close-panel").click();
  await alice.id("composer").fill("");
});

async function sends(typed, wanted = typed) {
  await alice.id("composer").pressSequentially(typed, { delay: 10 });
  await settle(alice.page);
  await press("Enter");
  await alice.page.waitForFunction(
    (last) =>
      [...document.querySelectorAll('[data-testid="message"] .message-body')].at(-1)?.textContent ===
      last,
    wanted,
  );
  await expect(alice.id("composer")).toHaveValue("");
}

test("sends smileys, times and complete names with one Enter", async () => {
  for (const typed of ["funny :-P", "funny :DD", "at :30", "really :so", "for #GENERAL"])
    await sends(typed);
  await sends("thanks @ALICE");
});

test("replaces the name of an emoji that is written out", async () => {
  await sends("Yay :tada:", "Yay 🎉");
  await alice.id("composer").fill("Pasted :tada: and `:tada:`");
  await press("Enter");
  await alice.sees("Pasted 🎉 and :tada:");
});

test("undoes a suggestion, an emoji and formatting with Ctrl+Z", async () => {
  await alice.id("composer").pressSequentially("Hello @B");
  await offered("Bén Baker").waitFor();
  await press("Enter");
  await expect(alice.id("composer")).toHaveValue("Hello @Bén Baker ");
  await press("Control+z");
  await expect(alice.id("composer")).toHaveValue("Hello @B");
  await press("Escape");
  await alice.id("composer").fill("very important");
  await press("Control+a");
  await press("Control+b");
  await expect(alice.id("composer")).toHaveValue("**very important**");
  await press("Control+i");
  await expect(alice.id("composer")).toHaveValue("***very important***");
  await press("Control+z");
  await press("Control+z");
  await expect(alice.id("composer")).toHaveValue("very important");
});

test("formats and mentions by the buttons below the field", async () => {
  await alice.id("composer").fill("see");
  await alice.id("composer-mention").click();
  await offered("Bén Baker").click();
  await expect(alice.id("composer")).toHaveValue("see @Bén Baker ");
  await press("Control+a");
  await alice.id("composer-format").click();
  await alice.page.locator('[data-format="quote"]').click();
  await expect(alice.id("composer")).toHaveValue("> see @Bén Baker ");
  await alice.id("composer-format").click();
  const { height } = await alice.page.locator(".message-field-box").boundingBox();
  await alice.id("composer-emoji").click();
  const picker = await alice.id("emoji-picker").boundingBox();
  const box = await alice.page.locator(".message-field-box").boundingBox();
  assert.equal(box.height, height, "the picker makes the field higher");
  assert.ok(picker.y >= 0 && picker.y + picker.height <= box.y + height, "the picker is cut off");
  await alice.id("emoji-picker").locator('[data-emoji="🎉"]').click();
  await expect(alice.id("composer")).toHaveValue(/🎉/);
});

test("continues a list on the next line", async () => {
  await alice.id("composer").fill("- laptop");
  await press("Shift+Enter");
  await alice.page.keyboard.type("coffee");
  await expect(alice.id("composer")).toHaveValue("- laptop\n- coffee");
  await press("Shift+Enter");
  await press("Shift+Enter");
  await expect(alice.id("composer")).toHaveValue("- laptop\n- coffee\n");
  await alice.id("composer").fill("");
});

test("edits the last own message with the up key, and shows why an edit is refused", async () => {
  await alice.send("The price is 100");
  await alice.sees("The price is 100");
  await alice.page.waitForFunction(
    () => [...document.querySelectorAll('[data-testid="message"]')].at(-1)?.dataset.seq,
  );
  await press("ArrowUp");
  await alice.id("edit-field").waitFor();
  await expect(alice.id("edit-field")).toHaveValue("The price is 100");
  const { width } = await alice.id("edit-field").boundingBox();
  assert.ok(width > 600, `the field has ${width} px`);
  await alice.page.locator(".edit-box").getByRole("button", { name: "Save" }).click({ trial: true });
  await alice.id("edit-field").fill("ä".repeat(9_000));
  await press("Enter");
  await alice.page.locator(".edit-box .hint-error").waitFor();
  await expect(alice.id("edit-field")).toHaveValue("ä".repeat(9_000));
  await alice.id("edit-field").fill("The price is 200, says @B");
  await offered("Bén Baker").waitFor();
  await press("Tab");
  await press("Enter");
  await alice.sees("The price is 200, says @Bén Baker");
  await alice.id("edit-field").waitFor({ state: "detached" });
});

test("completes names in a thread, and sends by a button", async () => {
  await alice.act("Who is there?", "reply");
  await alice.id("reply-field").pressSequentially("@B");
  await offered("Bén Baker").waitFor();
  await press("Enter");
  await expect(alice.id("reply-field")).toHaveValue("@Bén Baker ");
  await alice.id("reply-send").click();
  await alice.id("thread").filter({ hasText: "@Bén Baker" }).waitFor();
  await expect(alice.id("reply-field")).toHaveValue("");
});

test("takes pasted text as text, and pasted or dropped files as files", async () => {
  const paste = (items) =>
    alice.id("composer").evaluate((field, data) => {
      const clipboardData = new DataTransfer();
      for (const [type, value] of data) {
        if (type === "file") clipboardData.items.add(new File([value], "plan.png"));
        else clipboardData.setData(type, value);
      }
      const event = new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true });
      return field.dispatchEvent(event);
    }, items);
  // Office programs copy a picture together with the text.
  await paste([["text/plain", "a\tb"], ["file", "…"]]);
  await expect(alice.id("composer")).toHaveValue("a\tb");
  await expect(alice.id("attachment")).toHaveCount(0);
  assert.equal(await paste([["file", "…"]]), false);
  await alice.id("attachment").waitFor();

  const is_prevented = await alice.id("history").evaluate((history) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(["…"], "plan.pdf"));
    const event = (type) => new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true });
    return ["dragover", "drop"].map((type) => !history.dispatchEvent(event(type)));
  });
  assert.deepEqual(is_prevented, [true, true]);
  for (let left = 2; left > 0; left -= 1) {
    await alice.id("attachment").nth(left - 1).waitFor();
    await alice.id("attachment-remove").first().click();
  }
});

test("starts a new line with Enter on a phone, and sends by the arrow", async () => {
  const { defaultBrowserType: _, ...phone } = devices["Pixel 7"];
  const carl = await Person.visit(browser, cluster, cluster.url, phone);
  users.push(carl);
  carl.name = "Carl";
  await carl.showForm("sign-up");
  await carl.id("sign-up-name").fill("Carl");
  await carl.id("sign-up-password").fill(PASSWORD);
  await carl.id("sign-up-submit").click();
  await carl.id("composer").waitFor();
  await carl.id("composer").pressSequentially("List:");
  await carl.page.keyboard.press("Enter");
  await carl.id("composer").pressSequentially("milk");
  await expect(carl.id("composer")).toHaveValue("List:\nmilk");
  const { width, height } = await carl.id("send").boundingBox();
  assert.ok(Math.min(width, height) >= 44);
  await carl.id("send").tap();
  await ben.sees("milk");
});
