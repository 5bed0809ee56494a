// Marked messages are copied with their authors and times, so that they read well elsewhere.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({ users: ["Ann", "Ben"] });
const [ann, ben] = users;

/** Marks from the first to the last text, copies, and returns what the clipboard gets. */
function copied(first, last) {
  return ann.page.evaluate(
    ([first, last]) => {
      const found = [...document.querySelectorAll(".message-body")].flatMap((body) => {
        const texts = document.createTreeWalker(body, NodeFilter.SHOW_TEXT);
        return Array.from({ length: 99 }, () => texts.nextNode()).filter(Boolean);
      });
      const from = found.find((text) => text.data.includes(first));
      const to = found.find((text) => text.data.includes(last));
      const end = to.data.indexOf(last) + last.length;
      getSelection().setBaseAndExtent(from, from.data.indexOf(first), to, end);
      let result;
      const read = ({ clipboardData }) => {
        const [text, html] = ["text/plain", "text/html"].map((type) => clipboardData.getData(type));
        result = { text, html };
      };
      addEventListener("copy", read, { once: true });
      document.execCommand("copy");
      return result;
    },
    [first, last],
  );
}

test("copies several messages with days, authors and times", async () => {
  await ann.send("Hallo **Ben**,\nwann?");
  await ben.sees("wann?");
  await ben.send("- [x] um 9\n- [ ] um 10\n\n1) [Plan](https://a.example/p)\n2) `x  y`");
  await ann.sees("um 10");
  await ben.send("Ort\tZeit\nHof\t9 Uhr");
  await ann.sees("9 Uhr");
  await ann.send("Danke, bis dann");
  await ann.sees("bis dann");
  const { text, html } = await copied("Hallo", "Danke");
  const [day, ...lines] = text.replace(/\d\d:\d\d/g, "TIME").split("\n");
  assert.match(day, /^[A-Z][a-z]+day,? \d+ [A-Z][a-z]+ 20\d\d$/);
  const expected = [
    ...["", "Ann, TIME", "Hallo Ben,", "wann?"],
    ...["", "Ben, TIME", "- ☑ um 9", "- ☐ um 10", "", "1) Plan (https://a.example/p)", "2) x  y"],
    ...["Ort\tZeit", "Hof\t9 Uhr"],
    ...["", "Ann, TIME", "Danke"],
  ];
  // The messages of a minute stand together, and a new one may have begun.
  assert.equal(lines.join("\n").replace("\n\nBen, TIME\nOrt", "\nOrt"), expected.join("\n"));
  assert.match(html, /<b>Ann, \d\d:\d\d<\/b>.*Hallo <strong>Ben<\/strong>,<br>wann\?/);
  assert.match(html, /<li><span>☑ <\/span>um 9<\/li>/);
  assert.doesNotMatch(html, /<button|class="m|data-/);
});

test("copies a part of one message alone, as it is read", async () => {
  for (const [first, last, text, html] of [
    ["llo", "Be", "llo Be", "llo <strong>Be</strong>"],
    ["um 9", "um 10", "- um 9\n- ☐ um 10", "<ul dir=\"ltr\"><li>um 9</li><li><span>☐ </span>um 10</li></ul>"],
    ["x  y", "x  y", "x  y", "x &nbsp;y"],
    ["Zeit", "Hof", "Zeit\nHof", undefined],
    ["Hof", "9 Uhr", "Hof\t9 Uhr", undefined],
  ]) {
    const got = await copied(first, last);
    assert.equal(got.text, text);
    if (html !== undefined) assert.equal(got.html, html);
    else assert.match(got.html, /^<table.*<\/table>$/);
  }
});

test("copies code as code, with its language", async () => {
  await ben.send("Run this:\n```sh\nmake all\nmake test\n```\nThanks");
  await ann.sees("Thanks");
  await ann.page.locator('[data-highlighted="true"]').waitFor();
  assert.match((await copied("Run this", "Thanks")).html, /<pre dir="ltr" data-language="sh">/);
  assert.match((await copied("ke all", "test")).html, /^<pre>ke all\nmake .*test.*<\/pre>$/);
});

test("keeps the structure of a message that is copied and pasted into the field", async () => {
  const source = "Price: ~~50~~ **40**, @Ben in #general\n1. [Order](https://a.example/)\n2. `pay`\n```js\ngo();\n```\n> Deal";
  await ben.send(source);
  await ann.sees("Deal");
  const body = ann.message("Deal").locator(".message-body");
  await body.hover({ position: { x: 1, y: 8 } });
  await ann.page.mouse.down();
  const { x, y, width, height } = await body.boundingBox();
  await ann.page.mouse.move(x + width - 1, y + height - 8, { steps: 3 });
  await ann.page.mouse.up();
  await ann.page.keyboard.press("ControlOrMeta+c");
  await ann.id("composer").click();
  await ann.page.keyboard.press("ControlOrMeta+v");
  await expect(ann.id("composer").locator("del")).toHaveText("50");
  await ann.page.keyboard.press("ControlOrMeta+Enter");
  const bodies = ben.page.locator(".message-body", { hasText: "Deal" });
  await expect(bodies).toHaveCount(2);
  await expect(bodies.locator('[data-highlighted="true"]')).toHaveCount(2);
  // Only the second one mentions Ben in another person's message.
  const [original, pasted] = await bodies.evaluateAll((nodes) =>
    nodes.map((node) => node.innerHTML.replace(/ mention-own| data-own="\w+"/g, "")),
  );
  assert.equal(pasted, original);
});

test("leaves the copy of other texts to the browser", async () => {
  await ann.page.locator("main h1").selectText();
  const is_own = await ann.page.evaluate(() => {
    let result;
    addEventListener("copy", (event) => (result = event.defaultPrevented), { once: true });
    document.execCommand("copy");
    return result;
  });
  assert.equal(is_own, false);
});
