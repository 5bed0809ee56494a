// Measures the web app with a thread of 2,000 replies and 500 unread rooms, at 4 x CPU throttling.
//
//   CHATTERBOX_PROFILE=release node tests/bench/long-lists.mjs

import { loadavg } from "node:os";

import { api } from "../browser/src/http.mjs";
import { REPLIES, unreadOnServer, writerFor } from "../browser/src/long-lists.mjs";
import { findChromium, launch, Person } from "../browser/src/page.mjs";
import { Cluster } from "../support/cluster.mjs";
import { until } from "../support/waiting.mjs";

const NEW_REPLIES = 5;
const PATIENCE_MS = 180_000;

const cluster = await Cluster.start();
const browser = await launch(findChromium());
try {
  const ann = await Person.open(browser, cluster, "ann");
  const { page } = ann;
  page.setDefaultTimeout(PATIENCE_MS);
  const writer = await writerFor(cluster, ann);
  const leave = () => page.goto(`${cluster.url}/licences.txt`);
  await leave();
  const { room, root } = await writer.longThread();
  await api(ann, "POST", `/rooms/${room}/read`, { seq: root + REPLIES });
  let requests = 0;
  page.on("request", (request) => {
    requests += Number(/\/(events|replies|read)\b/.test(request.url()));
  });
  const devtools = await ann.context.newCDPSession(page);
  await devtools.send("Performance.enable", { timeDomain: "threadTicks" });
  const cpuMs = async () =>
    1_000 *
    (await devtools.send("Performance.getMetrics")).metrics.find(({ name }) => name === "TaskDuration").value;
  /** The main thread's CPU time includes the throttling, but not the load of the machine. */
  const measure = async (name, work, times = 1) => {
    await devtools.send("Emulation.setCPUThrottlingRate", { rate: 4 });
    const [cpu, start] = [await cpuMs(), performance.now()];
    requests = 0;
    for (let n = 1; n <= times; n += 1) await work(n);
    const [wallMs, usedMs] = [performance.now() - start, (await cpuMs()) - cpu].map((ms) =>
      Math.round(ms / times),
    );
    console.log(
      `${name}: ${wallMs} ms, CPU ${usedMs} ms, ${requests} requests, load ${loadavg()[0].toFixed(1)}`,
    );
    await devtools.send("Emulation.setCPUThrottlingRate", { rate: 1 });
  };
  const shown = (selector) =>
    page.waitForFunction((wanted) => document.querySelector(wanted), selector, { polling: 50 });
  const replyShown = (number) => shown(`[data-testid=thread] article[data-seq="${root + number}"]`);

  await page.goto(`${cluster.url}/#/rooms/1`);
  await ann.opened("general");
  await measure("open the room", async () => {
    await ann.room("incident").click();
    await ann
      .message("The site is down")
      .waitFor({ timeout: 30_000 })
      .catch(() => console.log("no messages"));
  });
  await measure("open the thread", async () => {
    await ann.id("thread-link").first().dispatchEvent("click");
    await replyShown(REPLIES);
    await page.waitForFunction(
      () => !document.querySelector(".thread .panel-note")?.textContent.includes("Loading"),
    );
  });
  const addReply = async (n) => {
    await writer.send(room, "News", root);
    await replyShown(REPLIES + n);
  };
  await measure("each new reply", addReply, NEW_REPLIES);

  await leave();
  await writer.unreadRooms();
  await page.goto(`${cluster.url}/#/rooms/1`);
  await ann.id("list-unread").click();
  await ann.id("unread-room").first().waitFor();
  await measure("mark all as read, until stored", async () => {
    await ann.id("mark-all-read").dispatchEvent("click");
    await until("all rooms are read", async () => (await unreadOnServer(ann)) === 0);
  });
} finally {
  await browser.close();
  await cluster.stop();
}
