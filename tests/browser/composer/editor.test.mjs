// The message field that shows its formatting: the steps of all engines, and what only Chromium can be made to do.

import assert from "node:assert/strict";
import { after, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { findings } from "../src/axe.mjs";
import { EDITOR_STEPS, fieldUser, PLAIN_STEPS } from "../src/field-steps.mjs";
import { ScriptedUser } from "../src/scripted-user.mjs";
import { setUp } from "../src/setup.mjs";

const EDITOR_FILE = /\/assets\/editor-.*\.js$/;

let bob;
after(() => bob?.close());
const { cluster, users, signUp } = await setUp({ users: ["Ada"] });
const [ada] = users;
bob = await ScriptedUser.signUp(cluster, "Bob");
const { keyboard } = ada.page;
const steps = fieldUser({ keyboard, run: (read, argument) => ada.page.evaluate(read, argument), bob });
const field = ada.id("composer");
const hasEditor = (person) => expect(person.id("composer")).toHaveAttribute("contenteditable", "true");
const compose = (devtools, text) =>
  devtools.send("Input.imeSetComposition", { text, selectionStart: text.length, selectionEnd: text.length });

function editorTest(name, run) {
  test(`the editor ${name}`, async () => {
    await hasEditor(ada);
    await steps.clear();
    await run(steps);
  });
}

/** Reloads a new user's page without the editor. `release` lets it load, or fail. */
async function withoutEditor(t, name) {
  const person = await signUp(t, name, { serviceWorkers: "block" });
  let release;
  const released = new Promise((resolve) => {
    release = resolve;
  });
  await person.page.route(EDITOR_FILE, async (route) => route[await released]());
  await person.page.reload();
  await person.id("composer-format").waitFor();
  const load = async () => {
    const loaded = person.page.waitForResponse(EDITOR_FILE);
    release("continue");
    await person.page.evaluate((url) => import(url).then(() => true), (await loaded).url());
  };
  return { person, release, load };
}

for (const [name, step] of Object.entries(EDITOR_STEPS)) editorTest(name, step);

editorTest("keeps the caret when keys arrive while an emoji name is being replaced", async () => {
  await keyboard.type(":tada:");
  await steps.value().toBe("🎉");
  // The replacement takes a few tasks, and the next key may arrive after any of them.
  for (let tasks = 0; tasks < 8; tasks += 1) {
    await steps.clear();
    await keyboard.type(":palm_tree");
    await ada.page.evaluate(async (count) => {
      document.execCommand("insertText", false, ":");
      for (let task = 0; task < count; task += 1) await scheduler.postTask(() => {});
      document.execCommand("insertText", false, "a");
    }, tasks);
    await keyboard.type("bc");
    await expect(field).toHaveValue(/^(?:🌴|:palm_tree:)abc$/u);
  }
});

editorTest("is a labelled text box with a placeholder and spell checking", async () => {
  await expect(ada.page.getByRole("textbox", { name: "Message to general" })).toBeFocused();
  await expect(field).toHaveAttribute("aria-multiline", "true");
  await expect(field).toHaveAttribute("aria-placeholder", "Message #general");
  await expect(field).toHaveJSProperty("spellcheck", true);
  await expect(field).toHaveCSS("font-size", "16px");
  await keyboard.type("- **a** @B");
  await ada.id("completion").waitFor();
  assert.deepEqual(await findings(ada.page), []);
});

editorTest("lets an input method finish before it formats, and takes dictated lines", async () => {
  const devtools = await ada.context.newCDPSession(ada.page);
  await compose(devtools, "**じゅうよう**");
  await expect(field.locator("strong")).toHaveCount(0);
  await devtools.send("Input.insertText", { text: "**重要**" });
  await expect(field.locator("strong")).toHaveText("重要");
  await compose(devtools, "です");
  await devtools.send("Input.insertText", { text: "です" });
  await expect(field).toHaveValue("**重要**です");
  await keyboard.insertText(" and this");
  await keyboard.insertText("\nis dictated");
  await expect(field).toHaveValue("**重要**です and this\nis dictated");
});

editorTest("formats composed words as it does typed ones, also if Enter follows at once", async () => {
  const devtools = await ada.context.newCDPSession(ada.page);
  const commit = (text) => [compose(devtools, text), devtools.send("Input.insertText", { text })];
  await keyboard.type("_private_");
  await Promise.all(commit("name"));
  await expect(field).toHaveValue("_private_name");
  await keyboard.type(" ");
  await Promise.all([...commit("**重要**"), ...commit("です"), keyboard.press("Enter")]);
  await bob.receives({ body: "_private_name **重要**です" });
});

editorTest("adds, changes and removes a link, and shows the formats at the caret", async () => {
  await keyboard.type("the plan");
  await steps.press("Control+a", "Control+Shift+U");
  await keyboard.type("javascript:alert(1)\n");
  await expect(ada.id("link-url")).toHaveAttribute("aria-invalid", "true");
  assert.deepEqual(await findings(ada.page), []);
  await ada.id("link-url").fill("example.org/plan");
  await keyboard.press("Enter");
  await expect(field).toHaveValue("[the plan](https://example.org/plan)");
  await ada.id("composer-format").click();
  await ada.page.locator('[data-format="link"]').click();
  await expect(ada.id("link-url")).toHaveValue("https://example.org/plan");
  await ada.page.getByRole("button", { name: "Remove link" }).click();
  await ada.page.locator('[data-format="bold"]').click();
  await expect(ada.page.locator('[data-format][aria-pressed="true"]')).toHaveText(["B"]);
  await keyboard.type("!");
  await expect(field).toHaveValue(/^the plan\u206b?\*\*\u206b?!/);
  await ada.id("composer-format").click();
});

editorTest("suggests names in a forward's comment and in a scheduled message", async () => {
  const mentionsBob = async (id) => {
    await expect(ada.id(id)).toBeFocused();
    await keyboard.type(" *for* @Bo");
    await ada.id("completion").locator('[data-name="Bob"]').waitFor();
    assert.deepEqual(await findings(ada.page), []);
    await keyboard.press("Enter");
    await expect(ada.id(id).locator("em, .editor-mention")).toHaveText(["for", "@Bob"]);
    await keyboard.press("Control+Enter");
    await expect(ada.page.locator("dialog[open]")).toHaveCount(0);
  };
  await bob.send("Pass this on");
  await ada.act("Pass this on", "forward");
  await ada.id("forward-find").fill("general");
  await ada.id("forward-target").first().click();
  await mentionsBob("forward-comment");
  await ada.sees("for @Bob");

  await field.fill("Later");
  await ada.id("send-later").click();
  await ada.page.getByRole("button", { name: /^Tomorrow/ }).click();
  await ada.id("field-question").waitFor();
  await ada.page.evaluate(() => location.assign("#/later"));
  await ada.id("later-edit").click();
  await mentionsBob("scheduled-text");
  await expect(ada.page.getByText("Later for @Bob")).toBeVisible();
  await ada.enter("general");
});

editorTest("starts from the cache after an offline reload", async () => {
  await ada.page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  await ada.page.reload();
  await hasEditor(ada);
  await field.fill("A **draft**");
  await ada.context.setOffline(true);
  await ada.page.reload();
  await expect(field.locator("strong")).toHaveText("draft");
  await ada.context.setOffline(false);
});

test("the editor takes over the text, the selection and the focus of the plain field", async (t) => {
  const { person, load } = await withoutEditor(t, "Cleo");
  await person.page.keyboard.type("**one** two three");
  for (const key of [...Array(6).fill("ArrowLeft"), ...Array(3).fill("Shift+ArrowLeft")])
    await person.page.keyboard.press(key);
  await person.page.evaluate(() => {
    // A phone closes its keyboard when the focus goes nowhere.
    addEventListener("focusout", ({ relatedTarget }) => (window.nextFocus ??= relatedTarget?.role ?? "none"));
  });
  await load();
  await hasEditor(person);
  await person.page.keyboard.type("2");
  await expect(person.id("composer")).toHaveValue("**one** 2 three");
  assert.equal(await person.page.evaluate(() => window.nextFocus), "textbox");
});

test("the editor waits for an input method, and loses no key while it takes over", async (t) => {
  const { person, load } = await withoutEditor(t, "Dai");
  const devtools = await person.context.newCDPSession(person.page);
  await compose(devtools, "にほん");
  await load();
  await expect(person.page.locator("textarea")).toHaveValue("にほん");
  await devtools.send("Input.insertText", { text: "日本" });
  const text = " is typed on, word by word, without a pause";
  await person.page.keyboard.type(text, { delay: 10 });
  await hasEditor(person);
  await expect(person.id("composer")).toHaveValue(`日本${text}`);
});

test("a dialog that was open while the editor loaded returns the focus to the field", async (t) => {
  const { person, load } = await withoutEditor(t, "Finn");
  await person.page.keyboard.press("Control+k");
  await person.id("palette-field").waitFor();
  await load();
  await person.page.keyboard.press("Escape");
  await hasEditor(person);
  await expect(person.id("composer")).toBeFocused();
  await expect(person.id("composer")).toHaveAttribute("aria-autocomplete", "list");
});

test("the plain field stays if the editor fails to load", async (t) => {
  const { person, release } = await withoutEditor(t, "Eve");
  const failed = person.page.waitForEvent("requestfailed", (request) => EDITOR_FILE.test(request.url()));
  await person.page.keyboard.type("**still**");
  release("abort");
  await failed;
  await person.page.keyboard.type(" here\n");
  await bob.receives({ body: "**still** here" });
  await expect(person.page.locator("textarea")).toBeFocused();
});

test("the plain field is a preference that keeps the draft and survives a reload", async () => {
  await field.fill("A **draft**");
  await ada.id("account").click();
  await ada.page.getByRole("button", { name: "Appearance" }).click();
  await ada.id("show-formatting").uncheck();
  await expect(ada.page.locator("textarea")).toHaveValue("A **draft**");
  const loaded = ada.page.waitForResponse(EDITOR_FILE);
  await ada.restart();
  await loaded;
  await expect(ada.page.locator("textarea")).toHaveValue("A **draft**");
});

for (const [name, step] of Object.entries(PLAIN_STEPS))
  test(`the plain field ${name}`, async () => {
    await steps.clear();
    await step(steps);
  });
