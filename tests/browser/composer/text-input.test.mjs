// Typed text always ends up complete in a text field, wherever the focus was before, and never
// triggers a command or changes a message.

import assert from "node:assert/strict";
import { before, beforeEach, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({ users: ["alice"] });
const [alice] = users;

before(async () => {
  await alice.send("Lunch on Monday?");
  await alice.send("We meet at three");
  await alice.committed(2);
});

beforeEach(async () => {
  if (await alice.id("close-panel").count()) await alice.id("close-panel").click();
  await alice.id("composer").fill("");
  await alice.page.evaluate(() => document.activeElement.blur());
});

const row = (text) => alice.message(text);
const type = (keys) => alice.page.keyboard.type(keys, { delay: 5 });
const press = (keys) => alice.page.keyboard.press(keys);
const texts = async () => (await alice.messages()).map(({ text }) => text);

/** Contains keys that other chats use as shortcuts, such as e, r, x, + and =. */
const WORDS = "exactly, right: x + r = Error 3";

for (const [how, prepare] of [
  ["a click on a message", () => row("three").locator("p").click()],
  ["selecting a word", () => row("three").locator("p").dblclick()],
  ["moving the focus by arrow keys", async () => {
    await row("three").focus();
    await press("ArrowUp");
  }],
  ["a click on an action", () => alice.act("three", "link")],
  ["a click on the header", () => alice.page.locator(".bar-heading").click()],
])
  test(`enters text into the composer after ${how}`, async () => {
    await prepare();
    await type(WORDS);
    await expect(alice.id("composer")).toHaveValue(WORDS);
    await expect(alice.id("edit-field")).toHaveCount(0);
    await expect(alice.id("side-panel")).toHaveCount(0);
    assert.deepEqual(await texts(), ["Lunch on Monday?", "We meet at three"]);
  });

test("enters characters from AltGr, dead keys and input methods", async () => {
  const devtools = await alice.page.context().newCDPSession(alice.page);
  const key = (type, key, more = {}) =>
    devtools.send("Input.dispatchKeyEvent", { type, key, ...more });
  await row("three").focus();
  await key("keyDown", "€", { code: "KeyE", text: "€", windowsVirtualKeyCode: 69 });
  await key("keyUp", "€", { code: "KeyE" });
  await expect(alice.id("composer")).toHaveValue("€");

  await alice.id("composer").fill("");
  await row("three").focus();
  await key("rawKeyDown", "Dead", { code: "Equal", windowsVirtualKeyCode: 221 });
  await key("keyUp", "Dead", { code: "Equal" });
  assert.equal(await row("three").evaluate((one) => one === document.activeElement), true);
  await key("keyDown", "é", { code: "KeyE", text: "é", windowsVirtualKeyCode: 69 });
  await expect(alice.id("composer")).toHaveValue("é");

  // An input method needs a text field before the first key: a click moves the focus to one.
  await alice.id("composer").fill("");
  await row("three").locator("p").click();
  await devtools.send("Input.imeSetComposition", { text: "に", selectionStart: 1, selectionEnd: 1 });
  await devtools.send("Input.insertText", { text: "日本" });
  await expect(alice.id("composer")).toHaveValue("日本");
});

test("pastes the text of a message into the composer", async () => {
  await alice.context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await row("three").locator("p").click({ clickCount: 3 });
  await press("Control+c");
  await press("Control+v");
  await expect(alice.id("composer")).toHaveValue(/^\s*We meet at three\s*$/);
});

test("enters text where the focus is while a thread is open", async () => {
  await alice.act("Monday", "reply");
  await alice.id("reply-field").waitFor();
  await type("rex ");
  await alice.id("thread").locator("p").first().click();
  await type("replies");
  await expect(alice.id("reply-field")).toHaveValue("rex replies");
  await expect(alice.id("composer")).toHaveValue("");
  await row("three").locator("p").click();
  await type("extra");
  await expect(alice.id("composer")).toHaveValue("extra");
  await expect(alice.id("reply-field")).toHaveValue("rex replies");
  // Opening the same thread again moves the focus back to it.
  await alice.act("Monday", "reply");
  await type("!");
  await expect(alice.id("reply-field")).toHaveValue("rex replies!");
  await alice.id("reply-field").fill("");
});

test("enters text where the focus is while the search is open", async () => {
  await alice.id("search").click();
  await alice.id("search-field").waitFor();
  await alice.id("side-panel").locator("h2").click();
  await alice.id("close-panel").focus();
  await type("xerox");
  await expect(alice.id("search-field")).toHaveValue("xerox");
  await row("three").locator("p").click();
  await type("extra");
  await expect(alice.id("composer")).toHaveValue("extra");
});

test("enters text into a panel that covers the composer", async () => {
  await alice.page.setViewportSize({ width: 900, height: 800 });
  await alice.act("Monday", "reply");
  await alice.id("reply-field").waitFor();
  await alice.page.evaluate(() => document.activeElement.blur());
  await type("rex");
  await expect(alice.id("reply-field")).toHaveValue("rex");
  await expect(alice.id("composer")).toHaveValue("");
  await alice.id("reply-field").fill("");
  await alice.id("close-panel").click();
  await alice.page.setViewportSize({ width: 1280, height: 800 });
});

test("opens the menu of a message with Enter, and runs its actions by keyboard", async () => {
  await row("three").focus();
  await press("Enter");
  await alice.id("message-menu").filter({ hasText: "We meet at three" }).waitFor();
  await settle(alice.page);
  // Letters are no shortcuts in the menu either.
  await type("rex+");
  await alice.id("message-menu").waitFor();
  while (!(await alice.id("menu-edit").evaluate((one) => one === document.activeElement)))
    await press("ArrowDown");
  await press("Enter");
  await alice.id("edit-field").fill("We meet at four");
  await press("Enter");
  await alice.sees("We meet at four");
  await alice.id("edit-field").waitFor({ state: "detached" });
  await row("four").focus();
  await press("Shift+F10");
  await alice.id("menu-react").press("Enter");
  await alice.id("emoji-picker").waitFor();
  await press("ArrowRight");
  await press("Enter");
  await row("four").locator('[data-emoji="👎"]').waitFor();
  await row("four").focus();
  await press("Enter");
  await press("Enter");
  await alice.id("reply-field").waitFor();
  assert.equal(await alice.id("reply-field").evaluate((one) => one === document.activeElement), true);
});

test("lists the keyboard shortcuts in the help, and no single letters", async () => {
  for (const [language, word] of [["de", "Strg K"], ["en", "Ctrl K"]]) {
    await alice.chooseLanguage(language);
    await press("Control+/");
    await alice.id("help").waitFor();
    const keys = await alice.id("help").locator("kbd").allTextContents();
    assert.ok(keys.includes(word), keys.join());
    assert.deepEqual(keys.filter((key) => key.length === 1), []);
    await press("Escape");
  }
});

test("opens the user guide from the help, in a new tab", async () => {
  await press("Control+/");
  const opening = alice.context.waitForEvent("page");
  await alice.id("user-guide").click();
  const guide = await opening;
  await guide.getByRole("heading", { level: 1 }).waitFor();
  assert.equal(new URL(guide.url()).pathname, "/help/index.html");
  await expect(guide.locator("#page"), "not the chat from the service worker").toHaveCount(0);
  await guide.close();
  await press("Escape");
});

test("deletes a message only after an explicit confirmation", async () => {
  await alice.send("to be kept, or not");
  await alice.committed(3);
  const confirmation = alice.id("delete-message").filter({ hasText: "to be kept, or not" });
  await row("to be kept").hover();
  await row("to be kept").getByTestId("action-more").click();
  await alice.id("menu-delete").dblclick();
  await confirmation.waitFor();
  await settle(alice.page);
  await press("Enter");
  await confirmation.waitFor({ state: "detached" });
  await alice.act("to be kept", "delete");
  await type("exact");
  await press("Escape");
  await confirmation.waitFor({ state: "detached" });
  assert.equal((await texts()).at(-1), "to be kept, or not");
  await alice.act("to be kept", "delete");
  await alice.id("confirm").click();
  await row("This message was deleted.").waitFor();
});

test("keeps an unfinished reply and edit over Esc, another room and a reload", async () => {
  await alice.createRoom("elsewhere");
  const leave = {
    Esc: () => press("Escape"),
    "another room": async () => {
      await alice.enter("elsewhere");
      await alice.enter("general");
    },
    reload: () => alice.page.reload(),
  };
  await alice.enter("general");
  for (const [how, go] of Object.entries(leave)) {
    for (const [action, field] of [["reply", "reply-field"], ["edit", "edit-field"]]) {
      const open = () => alice.act("four", action);
      await open();
      await alice.id(field).fill(`${action} before ${how}`);
      await go();
      await row("four").or(alice.id("edit-field")).first().waitFor();
      if ((await alice.id(field).count()) === 0) await open();
      await expect(alice.id(field)).toHaveValue(`${action} before ${how}`);
      await alice.id(field).fill("");
      await press("Escape");
    }
  }
  assert.equal((await texts())[1], "We meet at four");
});
