// Markdown is rendered as elements, and hostile texts in messages and names have no effect.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { PASSWORD } from "../src/page.mjs";
import { sendAll } from "../src/requests.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const payloads = JSON.parse(
  await readFile(new URL("../../../web/test/core/markdown/payloads.json", import.meta.url), "utf8"),
);
/** The only elements that a message may contain. */
const ELEMENTS = new Set([
  ...["A", "BLOCKQUOTE", "BR", "BUTTON", "CODE", "DEL", "DIV", "EM", "HR", "LI", "OL", "P", "PATH"],
  ...["PRE", "RECT", "SPAN", "STRONG", "SVG", "TABLE", "TBODY", "TD", "TH", "THEAD", "TR", "UL"],
]);

const { browser, cluster, users } = await setUp({ users: ["alice", "Bob <b>Bold</b>"] });
const [alice, bob] = users;

function inLastMessage(person, selector) {
  return person.id("message").last().locator(selector);
}

test("renders Markdown as elements, for the author and for others", async () => {
  const text = [
    "**bold**, *slanted*, ~~gone~~, `code` and [a link](https://a.example/x)",
    "",
    "- one",
    "- two",
    "",
    "> quoted",
    "",
    "| a | b |",
    "|---|---|",
    "| 1 | 2 |",
    "",
    "```rust",
    "fn main() { let answer = 42; }",
    "```",
  ].join("\n");
  await alice.send(text);
  for (const person of [alice, bob]) {
    await person.sees("quoted");
    for (const [selector, expected] of [
      ["strong", "bold"],
      ["em", "slanted"],
      ["del", "gone"],
      ["p > code", "code"],
      ["ul > li:nth-child(2)", "two"],
      ["blockquote", "quoted"],
      ["td:nth-child(2)", "2"],
    ])
      await expect(inLastMessage(person, selector), selector).toHaveJSProperty("textContent", expected);
    const link = inLastMessage(person, "a");
    await expect(link).toHaveAttribute("href", "https://a.example/x");
    await expect(link).toHaveAttribute("rel", "noopener noreferrer nofollow");
    await inLastMessage(person, '[data-highlighted="true"]').waitFor();
    await expect(inLastMessage(person, ".hljs-keyword").first()).toHaveJSProperty("textContent", "fn");
    await expect(inLastMessage(person, "pre")).toHaveJSProperty("textContent", "fn main() { let answer = 42; }");
  }
});

test("shows what is typed and pasted as it is", async () => {
  const typed = [
    "24. Dezember: Feier\n31. Dezember: Silvester",
    "¯\\_(ツ)_/¯ __init__.py 5*4*3 m, 20~30 Leute, liebe Kolleg*innen und Mitarbeiter*innen",
  ];
  for (const text of typed) {
    await alice.send(text);
    await alice.sees(text.split("\n")[0]);
    await expect(inLastMessage(alice, ".message-body")).toHaveJSProperty("textContent", text);
  }
  await alice.send("\tQ1\tQ2\nUmsatz\t10\t12\nKosten\t9");
  await alice.sees("Umsatz");
  const cells = await inLastMessage(alice, "td").evaluateAll((nodes) =>
    nodes.map((node) => [node.textContent, Math.round(node.getBoundingClientRect().left)]),
  );
  assert.deepEqual(cells.map(([text]) => text), ["", "Q1", "Q2", "Umsatz", "10", "12", "Kosten", "9", ""]);
  for (const [index, [, left]] of cells.entries()) assert.equal(left, cells[index % 3][1]);
});

/** Whether each of these words lies to the left of the next one on the screen, in the last message. */
async function assertLeftToRight(...words) {
  const lefts = await inLastMessage(alice, ".message-body").evaluate((body, wanted) => {
    const walker = document.createTreeWalker(body, NodeFilter.SHOW_TEXT);
    const texts = [];
    while (walker.nextNode()) texts.push(walker.currentNode);
    return wanted.map((word) => {
      const text = texts.find(({ data }) => data.includes(word));
      const range = document.createRange();
      range.setStart(text, text.data.indexOf(word));
      range.setEnd(text, text.data.indexOf(word) + word.length);
      return range.getBoundingClientRect().left;
    });
  }, words);
  assert.deepEqual(lefts, lefts.toSorted((a, b) => a - b), words.join(" "));
}

test("gives each line, list, quote and table the direction of most of its letters", async () => {
  await alice.send("Hello, Bob.\nAPI الجديد جاهز للاختبار، أرجو المراجعة!\n\nשלום means hello in Hebrew?");
  await alice.sees("Hello, Bob");
  await assertLeftToRight("Hello", "Bob", ".");
  await assertLeftToRight("!", "الجديد", "API");
  await assertLeftToRight("שלום", "means", "?");
  await alice.send("- `git pull` ואז בדיקה\n- OK\n\n> CI נכשל שוב\n\n| ID | שם הלקוח |\n|---|---|\n| -7 | דנה |");
  await alice.sees("דנה");
  for (const block of ["ul", "blockquote", "table"]) await expect(inLastMessage(alice, block)).toHaveAttribute("dir", "rtl");
  await assertLeftToRight("בדיקה", "git pull");
  await assertLeftToRight("בדיקה", "OK");
  await assertLeftToRight("דנה", "-", "7");
});

test("formats Japanese next to its punctuation, and highlights a full-width mention", async () => {
  await bob.send("これは**「重要」**な点です。**注意：**＠aliceさん、https://a.exampleを見て");
  await alice.sees("な点です");
  await expect(inLastMessage(alice, "strong")).toHaveText(["「重要」", "注意："]);
  await expect(inLastMessage(alice, '[data-testid="mention"][data-own="true"]')).toHaveText("＠alice");
  await expect(inLastMessage(alice, ".message-body a")).toHaveAttribute("href", "https://a.example/");
  await checkScreen(alice.page, "scripts", { phone: [390, 844], desktop: [1280, 800] });
});

test("opens a link to a message of this chat in this tab, each time", async () => {
  await alice.createRoom("linked");
  await alice.send("the target");
  await alice.committed(1);
  const seq = await alice.message("the target").getAttribute("data-seq");
  const address = `${alice.page.url()}/${seq}`;
  await alice.enter("general");
  await alice.send(`see ${address}, not https://wiki.example/#general`);
  await alice.sees("see http");
  await expect(inLastMessage(alice, "a a")).toHaveCount(0);
  for (let visit = 0; visit < 2; visit += 1) {
    await alice.message("see http").locator("a").first().click();
    await alice.sees("the target");
    assert.equal(alice.context.pages().length, 1);
    assert.equal(alice.page.url(), address);
    await alice.enter("general");
    await alice.sees("see http");
  }
});

test("loads the highlighter only when it is needed, and nothing from other servers", async () => {
  const context = await browser.newContext();
  const page = await context.newPage();
  const urls = [];
  page.on("request", (request) => urls.push(request.url()));
  await page.goto(cluster.url);
  await page.locator('[data-testid="sign-in-name"]').waitFor();
  assert.ok(!urls.some((url) => url.includes("highlighter")), urls.join("\n"));
  assert.ok(urls.every((url) => url.startsWith(cluster.url)), urls.join("\n"));
  await context.close();
});

test("highlights mentions, above all of the user, and links those of rooms", async () => {
  await alice.send("hello @alice and @Bob <b>Bold</b>, see #general, not @nobody");
  await bob.sees("see #general");
  const mentions = (person) =>
    inLastMessage(person, '[data-testid="mention"]').evaluateAll((nodes) =>
      nodes.map((node) => [node.textContent, node.dataset.own]),
    );
  for (const person of [alice, bob])
    await inLastMessage(person, '[data-testid="mention"] >> nth=1').waitFor();
  assert.deepEqual(await mentions(alice), [
    // Nobody is called by their own message.
    ["@alice", "false"],
    ["@Bob <b>Bold</b>", "false"],
  ]);
  assert.deepEqual(await mentions(bob), [
    ["@alice", "false"],
    ["@Bob <b>Bold</b>", "true"],
  ]);
  await alice.createRoom("elsewhere");
  await alice.send("back in #general");
  await inLastMessage(alice, '[data-testid="mention-room"]').click();
  await alice.sees("not @nobody");
  await expect(alice.room("general")).toHaveAttribute("aria-current", "page");
});

test("collapses a long message, and expands it on demand", async () => {
  await alice.createRoom("long");
  await alice.send(Array.from({ length: 60 }, (_, line) => `line ${line + 1}`).join("\n"));
  await alice.sees("line 60");
  const body = inLastMessage(alice, ".message-body");
  const folded = (await body.boundingBox()).height;
  await inLastMessage(alice, '[data-testid="show-more"]').click();
  const whole = (await body.boundingBox()).height;
  assert.ok(folded <= 320 && whole > 1_000, `${folded} px, then ${whole} px`);
});

/** Sends the texts into a new room, and checks the links and elements that they become. */
async function showHarmlessly(room, texts) {
  await alice.createRoom(room);
  await bob.joinRoom(room);
  await alice.enter(room);
  await sendAll(alice, room, texts);
  await bob.committed(texts.length, 90_000);
  const links = await bob.page.locator(".message-body a").evaluateAll((nodes) =>
    nodes.map((node) => node.href),
  );
  for (const href of links) assert.match(href, /^(https?:\/\/|mailto:)/, href);
  const elements = await bob.page
    .locator(".message-body, .message-body *")
    .evaluateAll((nodes) => [
      ...new Set(
        nodes.flatMap((node) => [
          node.tagName.toUpperCase(),
          ...node.getAttributeNames().filter((name) => /^on|^src|^style|action|^data$/.test(name)),
        ]),
      ),
    ]);
  assert.deepEqual(elements.filter((name) => !ELEMENTS.has(name)), []);
}

test(`renders ${payloads.length} hostile texts and names without any effect`, async () => {
  assert.ok(payloads.length >= 100);
  const dialogs = [];
  for (const person of [alice, bob]) {
    person.page.on("dialog", (dialog) => {
      dialogs.push(dialog.message());
      void dialog.dismiss();
    });
    await person.page.evaluate(() => {
      globalThis.violations = [];
      addEventListener("securitypolicyviolation", (event) =>
        globalThis.violations.push(`${event.violatedDirective} ${event.blockedURI}`),
      );
      globalThis.alert = () => globalThis.violations.push("alert was called");
    });
  }
  const before = bob.page.url();
  const texts = payloads.filter((text) => text.trim() !== "");
  // In two rooms, because one does not have so many rows in the document at once.
  const half = Math.ceil(texts.length / 2);
  await showHarmlessly("hostile-1", texts.slice(0, half));
  await showHarmlessly("hostile-2", texts.slice(half));
  for (const person of [alice, bob]) {
    assert.deepEqual(await person.page.evaluate(() => globalThis.violations), []);
  }
  assert.deepEqual(dialogs, []);
  assert.equal(bob.page.url().split("#")[0], before.split("#")[0]);

  // Most texts are valid names of people. The gateway refuses the others.
  for (const [index, name] of payloads.filter((text) => [...text].length <= 30).entries()) {
    if (index % 6 !== 0) continue;
    const context = await browser.newContext();
    const page = await context.newPage();
    page.on("dialog", (dialog) => {
      dialogs.push(dialog.message());
      void dialog.dismiss();
    });
    await page.goto(cluster.url);
    await page.getByTestId("sign-up-turn").click();
    await page.locator('[data-testid="sign-up-name"]').fill(name);
    await page.locator('[data-testid="sign-up-password"]').fill(PASSWORD);
    await page.locator('[data-testid="sign-up-submit"]').click();
    const composer = page.locator('[data-testid="composer"]');
    const refused = page.locator(".hint-error:not([hidden])");
    await composer.or(refused).first().waitFor();
    if (await composer.count()) {
      await composer.fill(`I am @${name}`);
      await composer.press("Enter");
      await page.locator('[data-testid="message"]').last().waitFor();
    }
    await context.close();
  }
  await alice.enter("general");
  await sendAll(bob, "general", ["after all names"]);
  await alice.sees("after all names");
  assert.deepEqual(dialogs, []);
  await expect(alice.page.locator("script:not([src])")).toHaveCount(0);
});
