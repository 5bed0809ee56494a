// Large messages, pastes and drafts make a bounded number of DOM nodes, and none of their text is lost.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { fieldUser } from "../src/field-steps.mjs";
import { sendAll } from "../src/requests.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({ users: ["Ann"] });
const [ann] = users;
const { page } = ann;
const steps = fieldUser({ keyboard: page.keyboard, run: (read, argument) => page.evaluate(read, argument) });
const field = ann.id("composer");
const note = ann.id("long-text");
const choose = (name) => note.getByRole("button", { name }).click();

const filled = (unit, length = 16_000) => unit.repeat(Math.floor(length / unit.length));
const elementsIn = (message) => message.locator(".message-body *").count();

async function paste(text) {
  await page.keyboard.press("Control+v");
  await expect(note).toContainText(text);
}

/** Sends the message, and returns the content of its file. */
async function sendFile() {
  await expect(note).toHaveCount(0);
  await field.press("Enter");
  const link = ann.id("message").last().locator('a[href*="/files/"][href*=".txt"]').first();
  return (await page.request.get(await link.evaluate(({ href }) => href))).text();
}

test("renders the beginning of a large message, and all of its text with few elements on demand", async () => {
  const units = [
    "- a\n",
    "> - *a*\n",
    "@Ann ",
    "**a** `b` ",
    "a\tb\tc\n",
    "```js\n1\n```\n",
    "א\nb\n",
    "## a\n",
  ];
  let seed = 1;
  const pick = () => {
    seed = (seed * 48_271) % 2_147_483_647;
    return units[seed % units.length];
  };
  const texts = [
    ...units.map((unit) => filled(unit, 12_000)),
    ...[1_500, 3_000, 6_000, 12_000].map((length) => filled(pick() + pick() + pick(), length)),
    ["|a", "|-", "|1"].map((cell) => cell.repeat(2_000)).join("\n"),
  ];
  await ann.createRoom("large");
  await sendAll(
    ann,
    "large",
    texts.map((text, index) => `${text}\n\nend ${index}.`),
  );
  for (const [index, text] of texts.entries()) {
    const message = ann.message(`end ${index}.`);
    const name = JSON.stringify(text.slice(0, 30));
    await message.waitFor();
    assert.ok((await elementsIn(message)) <= 330, name);
    await message.getByTestId("show-more").click();
    const body = message.locator(".message-body");
    await expect(body).toContainText(`end ${index}.`, { useInnerText: true });
    assert.ok((await elementsIn(message)) <= 1_600, name);
    assert.equal((await body.innerText()).split(/[aA]/).length, text.split(/[aA]/).length, name);
    await message.getByTestId("show-more").click();
  }
  await checkScreen(page, "large-messages");
});

test("highlights only the code that is in view, and copies all of a collapsed block", async () => {
  const code = filled('{"id": 17, "ok": true},\n').trim();
  await ann.createRoom("alerts");
  await ann.enter("general");
  await sendAll(ann, "alerts", Array(12).fill(`\`\`\`json\n${code}\n\`\`\``));
  await page.reload();
  await ann.enter("alerts");
  await ann.committed(12);
  const last = ann.id("message").last();
  await last.locator('[data-highlighted="true"]').waitFor();
  assert.ok((await page.locator('[data-highlighted="true"]').count()) <= 4);
  assert.ok((await elementsIn(last)) <= 330);
  const copied = await last.evaluate((message) => {
    getSelection().selectAllChildren(message.querySelector(".message-body"));
    const clipboardData = new DataTransfer();
    message.dispatchEvent(new ClipboardEvent("copy", { clipboardData, bubbles: true }));
    return clipboardData.getData("text/plain");
  });
  assert.equal(copied, code);

  await last.getByTestId("show-more").click();
  const pieces = last.locator("code > span");
  await pieces.first().locator(".hljs-attr").first().waitFor();
  await expect(pieces.last().locator("span")).toHaveCount(0);
  await last.locator("pre").evaluate((pre) => {
    pre.scrollIntoView({ block: "end" });
    pre.scrollTo(0, pre.scrollHeight);
  });
  await pieces.last().locator(".hljs-attr").first().waitFor();
  await expect(last.locator("pre")).toHaveJSProperty("textContent", code);
});

test("offers an oversized paste as a file, and keeps what was typed", async () => {
  const text = filled("a log line\n", 200_000);
  await ann.createRoom("pastes");
  await steps.clear();
  await steps.copy({ text, html: "" });
  await steps.type("The log");
  await paste("The pasted text is too long for a message");
  await expect(note.getByRole("button", { name: "Paste anyway" })).toHaveCount(0);
  await checkScreen(page, "long-paste");
  await choose("Attach as file");
  await expect(field).toHaveValue("The log");
  assert.equal(await sendFile(), text);
});

test("edits a large draft in the text area, with the caret after the paste", async () => {
  const text = filled("- **a** b\n", 20_000);
  await expect(field).toHaveAttribute("contenteditable", "true");
  await steps.clear();
  await steps.copy({ text, html: "" });
  await steps.type("()");
  await steps.press("ArrowLeft");
  await paste("The pasted text is too long");
  await choose("Paste anyway");
  await expect(field).toHaveJSProperty("localName", "textarea");
  await steps.type("x");
  await expect(field).toHaveValue(`(${text}x)`);
  await expect(note).toContainText("This text is too long for a message.");
  await choose("Attach as file");
  await expect(field).toHaveAttribute("contenteditable", "true");
  await expect(field).toBeFocused();
  await expect(field).toHaveValue("");
  const count = await ann.id("message").count();
  await field.press("Enter");
  await ann.committed(count + 1);
});

test("shows only the beginning of a huge stored draft, and attaches all of it", async () => {
  const text = filled("- **a** b\n", 1_000_000);
  await ann.createRoom("drafts");
  await field.fill("stored draft");
  await page.evaluate((huge) => {
    localStorage[Object.keys(localStorage).find((key) => localStorage[key] === "stored draft")] = huge;
  }, text);
  await page.reload();
  await expect(note).toContainText("This draft is too long to send or edit");
  await ann.id("composer-mention").click();
  assert.ok((await field.inputValue()).length < 2_100);
  await checkScreen(page, "long-draft");
  await choose("Attach as file");
  assert.equal(await sendFile(), text);
});
