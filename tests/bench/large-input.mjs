// What large messages, pastes and drafts cost the web app: `node tests/bench/large-input.mjs [PATTERN]`.
// Prints the CPU time of the page's main thread, in all and of its longest task, with 4 x CPU throttling.

import { loadavg } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

import { findChromium, launch, Person } from "../browser/src/page.mjs";
import { sendAll } from "../browser/src/requests.mjs";
import { Cluster } from "../support/cluster.mjs";

const filled = (unit, length = 16_000) => unit.repeat(Math.floor(length / unit.length));
const code = (language, text) => `\`\`\`${language}\n${text}\n\`\`\``;
const JSON_BLOCK = code("json", filled('{"id": 17, "ok": true, "tags": ["a", "b"]},\n'));

const ROOMS = {
  // For comparison. It also loads and warms up the code that every room needs.
  "20 short texts": Array(20).fill(filled("a line\n", 200)),
  "20 code blocks": Array(20).fill(JSON_BLOCK),
  "one word as ini": [code("ini", filled("a"))],
  "short words as C#": [code("csharp", filled("a a a a a a a a a a a a a a a a a a a a\n"))],
  "2,000 columns": [["|a", "|-", "|1"].map((cell) => cell.repeat(2_000)).join("\n")],
  "1,400 cells": [`${"|a".repeat(14)}\n${"|-".repeat(14)}\n${`${"|1".repeat(14)}\n`.repeat(98)}`],
  "4,000 list items": [filled("- a\n")],
  "3,000 mentions": [filled("@Ann ")],
  "1,200 code blocks": [filled(`${code("js", "1")}\n`)],
};
const PASTES = {
  "one line": { "text/plain": "- **a** and `b` in a line" },
  "1 MB": { "text/plain": filled("- **a** and `b` in a line\n", 1_000_000) },
  "16 kB of marks": { "text/plain": filled("- **a** `b`\n") },
  "100 lines of marks": { "text/plain": filled("- **a** `b` and a few words\n", 2_800) },
  "16 kB of prose": { "text/plain": filled(`${filled("some words ", 80)}\n`) },
  "20,000 cells": {
    "text/plain": "cells",
    "text/html": `<table>${`<tr>${"<td>1</td>".repeat(20)}</tr>`.repeat(1_000)}</table>`,
  },
};

const wanted = new RegExp(process.argv[2] ?? "");
const cluster = await Cluster.start({});
const browser = await launch(findChromium());
try {
  const ann = await Person.open(browser, cluster, "Ann");
  const { page } = ann;
  page.setDefaultTimeout(300_000);
  const devtools = await ann.context.newCDPSession(page);
  const idle = () => page.evaluate(() => new Promise((resolve) => requestIdleCallback(resolve)));

  const measure = async (name, act) => {
    await browser.startTracing(page, { categories: ["disabled-by-default-devtools.timeline"] });
    await devtools.send("Emulation.setCPUThrottlingRate", { rate: 4 });
    await act();
    // Highlighting follows later.
    await sleep(1_000);
    await idle();
    await devtools.send("Emulation.setCPUThrottlingRate", { rate: 1 });
    const { traceEvents } = JSON.parse(await browser.stopTracing());
    const main = traceEvents.filter(({ args }) => args?.name === "CrRendererMain").map(({ tid }) => tid);
    const tasks = traceEvents
      .filter((event) => event.name === "RunTask" && main.includes(event.tid))
      .map(({ tdur = 0 }) => tdur / 1_000);
    const [all, longest] = [tasks.reduce((a, b) => a + b), Math.max(...tasks)].map(Math.round);
    const elements = await page.evaluate(() => document.querySelectorAll("*").length);
    console.log(`${name}: ${all} ms, longest ${longest} ms, ${elements} elements, load ${loadavg()[0]}`);
  };
  let rooms = 0;
  const newRoom = async () => {
    rooms += 1;
    await ann.createRoom(`room-${rooms}`);
    return `room-${rooms}`;
  };
  const leave = async () => {
    await ann.enter("general");
    await ann.opened("general");
  };

  for (const [name, texts] of Object.entries(ROOMS).filter(([name]) => wanted.test(name))) {
    const room = await newRoom();
    await leave();
    await sendAll(ann, room, texts);
    await measure(`open a room with ${name}`, async () => {
      await ann.room(room).dispatchEvent("click");
      await page.waitForSelector(".message-more", { state: "attached" });
    });
    await measure("  show more", () =>
      page.evaluate(() => [...document.querySelectorAll(".message-more")].at(-1).click()),
    );
  }
  for (const [name, content] of Object.entries(PASTES).filter(([name]) => wanted.test(name))) {
    await newRoom();
    await ann.id("composer").click();
    await measure(`paste ${name}`, () =>
      ann.id("composer").evaluate((field, types) => {
        const clipboardData = new DataTransfer();
        for (const [type, text] of Object.entries(types)) clipboardData.setData(type, text);
        field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
      }, content),
    );
    await measure("  one key", () => page.keyboard.press("x"));
  }
  for (const length of [32_000, 1_000_000].filter(() => wanted.test("stored draft"))) {
    const room = await newRoom();
    await ann.id("composer").fill("stored draft");
    await leave();
    await page.evaluate(
      (text) => {
        const key = Object.keys(localStorage).find((one) => localStorage[one] === "stored draft");
        localStorage[key] = text;
      },
      filled("- **a** and `b` in a line\n", length),
    );
    await ann.restart();
    await measure(`open a room with a stored draft of ${length} bytes`, () => ann.enter(room));
    await measure("  one key", () => page.keyboard.press("x"));
  }
} finally {
  await browser.close();
  await cluster.stop();
}
