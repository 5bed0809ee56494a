// Records the README's animation: two users keep chatting on a real cluster while its leader is killed.
//
// `node web/scripts/record-failover.mjs` needs the same as pictures.mjs, and `img2webp` (Debian: webp).

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { Cluster } from "../../tests/support/cluster.mjs";
import { findChromium, launch, Person } from "../../tests/browser/src/page.mjs";

const OUTPUT = path.resolve(import.meta.dirname, "../../docs/images/failover.webp");
const LAST_FRAME_MS = 3000;

/** Returns a function that stops the recording and saves it. It plays back in real time.
 * @param {Person} person @param {string} directory for the frames */
async function record({ context, page }, directory) {
  const frames = [];
  const session = await context.newCDPSession(page);
  session.on("Page.screencastFrame", ({ data, metadata, sessionId }) => {
    const file = path.join(directory, `frame-${frames.length}.png`);
    writeFileSync(file, data, "base64");
    frames.push({ file, ms: Math.round(metadata.timestamp * 1000) });
    session.send("Page.screencastFrameAck", { sessionId });
  });
  await session.send("Page.startScreencast", { format: "png" });
  return async () => {
    await session.send("Page.stopScreencast");
    const inputs = frames.flatMap(({ file, ms }, index) => {
      const duration = (frames[index + 1]?.ms ?? ms + LAST_FRAME_MS) - ms;
      return duration > 0 ? ["-d", String(duration), file] : [];
    });
    execFileSync("img2webp", ["-kmax", "0", ...inputs, "-o", OUTPUT]);
  };
}

/** @param {Cluster} cluster @param {Person} mira @param {Person} jonas */
async function chatThroughFailover(cluster, mira, jonas) {
  const leader = await cluster.leader();
  const lines = [
    `${leader} is the leader. Kill it while I count.`,
    "One",
    "Two",
    `kill -9 sent to ${leader}`,
    "Three",
    "Four",
    "I got all four, in order.",
  ];
  const type = async (/** @type {string} */ text) => {
    await mira.page.keyboard.type(`${text}\n`, { delay: 60 });
    await jonas.sees(text);
    await sleep(500);
  };
  await mira.id("composer").focus();
  for (const line of lines.slice(0, 3)) await type(line);
  await cluster.pauseRestarts();
  await cluster.kill(leader);
  await jonas.send(lines[3]);
  for (const line of lines.slice(4, 6)) await type(line);
  await jonas.send(lines[6]);
  for (const person of [mira, jonas]) {
    await person.committed(lines.length);
    const texts = (await person.messages()).map(({ text }) => text);
    assert.deepEqual(texts, lines);
  }
  await sleep(2000);
}

const cluster = await Cluster.start({ replicas: 3 });
let browser;
try {
  browser = await launch(findChromium());
  // The owner's first screen has a setup checklist, so the recording shows the second user.
  const jonas = await Person.open(browser, cluster, "Jonas");
  // Wide enough for the side panel to appear beside the room.
  const view = { viewport: { width: 1200, height: 700 }, reducedMotion: "reduce" };
  const mira = await Person.open(browser, cluster, "Mira", view);
  await mira.page.evaluate(() => document.documentElement.style.setProperty("--font", "Roboto, sans-serif"));
  await mira.page.getByTestId("picture-offer-decline").click();
  await mira.id("safety-details").click();
  await mira.id("replica").first().waitFor();
  await mira.page.mouse.move(0, 0);
  const save = await record(mira, cluster.data);
  await chatThroughFailover(cluster, mira, jonas);
  await save();
} finally {
  await browser?.close();
  await cluster.stop();
}
