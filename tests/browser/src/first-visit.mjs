// Measures a first or a returning visit until a room is usable. The browser talks to the
// gateway through a TCP proxy, which also sees and delays the socket and the service worker.

import { once } from "node:events";
import { connect, createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

/** The visit is over when the service worker is installed and no request has followed for this long. */
const QUIET_MS = 1_000;
const USABLE_MS_MAX = 120_000;

/**
 * @typedef {{path: string, isWorker: boolean}} Request `isWorker`: it installs the service worker.
 * @typedef {object} Visit
 * @property {number} ms from the navigation until the message field and a message are shown
 * @property {number} requests until then, including the socket
 * @property {number} bytes received until then, as on the wire
 * @property {Request[]} all including what the web app loads in the background afterwards
 * @property {number} allBytes
 */

/**
 * The room that `url` opens must have a message. `latencyMs` is the round-trip time; a new connection costs
 * one more round trip.
 * @param {import("@playwright/test").Browser} browser
 * @param {{url: string, cookies: import("@playwright/test").Cookie[], latencyMs?: number}} options
 * @returns {Promise<Visit>}
 */
export async function firstVisit(browser, { url, cookies, latencyMs = 0 }) {
  const { server, requests, received } = await startProxy(new URL(url), latencyMs);
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, locale: "en-GB" });
  try {
    await context.addCookies(cookies);
    await context.addInitScript(noteWhenUsable);
    const page = await context.newPage();
    await page.goto(Object.assign(new URL(url), { port: server.address().port }).href, {
      waitUntil: "commit",
    });
    const usable = await page.waitForFunction(() => window.usable, null, {
      polling: 250,
      timeout: USABLE_MS_MAX,
    });
    const { ms, at } = await usable.jsonValue();
    await page.waitForFunction(() => navigator.serviceWorker.controller !== null, null, { polling: 250 });
    while (Date.now() - requests.at(-1).at < QUIET_MS) await sleep(100);
    const early = (list) => list.filter((one) => one.at <= at);
    const sum = (list) => list.reduce((total, { bytes }) => total + bytes, 0);
    return {
      ms,
      requests: early(requests).length,
      bytes: sum(early(received)),
      all: requests.map(({ path, isWorker }) => ({ path, isWorker })),
      allBytes: sum(received),
    };
  } finally {
    await context.close();
    server.close();
  }
}

/**
 * A browser that has opened these rooms before. Each `visit` opens a new tab, without an open connection or a
 * running service worker, and returns the milliseconds until the message field and a message are shown.
 * @param {import("@playwright/test").Browser} browser
 * @param {{url: string, cookies: import("@playwright/test").Cookie[], latencyMs: number, rooms: string[]}} options
 */
export async function returningVisitor(browser, { url, cookies, latencyMs, rooms }) {
  const { server, requests } = await startProxy(new URL(url), latencyMs);
  const sockets = [];
  server.on("connection", (socket) => sockets.push(socket));
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, locale: "en-GB" });
  await context.addCookies(cookies);
  await context.addInitScript(noteWhenUsable);
  const visit = async (opened = []) => {
    const page = await context.newPage();
    await page.goto(Object.assign(new URL(url), { port: server.address().port }).href, {
      waitUntil: "commit",
    });
    const usable = await page.waitForFunction(() => window.usable, null, {
      polling: 250,
      timeout: USABLE_MS_MAX,
    });
    const { ms } = await usable.jsonValue();
    for (const room of opened) {
      await page.locator(`[data-testid="room-item"][data-room-name="${room}"]`).click();
      await page
        .locator(`[data-testid="history"][aria-label$="${room}"] [data-testid="message"]`)
        .first()
        .waitFor();
    }
    await page.waitForFunction(() => navigator.serviceWorker.controller !== null, null, { polling: 250 });
    do await sleep(QUIET_MS);
    while (Date.now() - requests.at(-1).at < QUIET_MS);
    const devTools = await context.newCDPSession(page);
    await devTools.send("ServiceWorker.enable");
    await devTools.send("ServiceWorker.stopAllWorkers");
    await page.close();
    for (const socket of sockets.splice(0)) socket.destroy();
    return ms;
  };
  await visit(rooms);
  const close = async () => {
    await context.close();
    server.close();
  };
  return { visit: () => visit(), close };
}

/** Runs in the browser. */
function noteWhenUsable() {
  new MutationObserver((_, observer) => {
    if (!["composer", "message"].every((id) => document.querySelector(`[data-testid="${id}"]`))) return;
    observer.disconnect();
    requestAnimationFrame(() => {
      window.usable = { ms: performance.now(), at: Date.now() };
    });
  }).observe(document, { childList: true, subtree: true });
}

/** @param {URL} gateway @param {number} latencyMs */
async function startProxy({ hostname, port }, latencyMs) {
  const requests = [];
  const received = [];
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ host: hostname, port, noDelay: true });
    const openAt = Date.now() + latencyMs;
    const forward = (from, to) => {
      let queue = Promise.resolve();
      const later = (run) => {
        const due = Math.max(Date.now(), openAt) + latencyMs / 2;
        queue = queue.then(() => due > Date.now() && sleep(due - Date.now())).then(run);
      };
      from.on("data", (data) => later(() => to.write(data)));
      from.on("close", () => later(() => to.end()));
      from.on("error", () => to.destroy());
    };
    forward(client, upstream);
    forward(upstream, client);
    upstream.on("data", (data) => received.push({ at: Date.now() + latencyMs / 2, bytes: data.length }));
    client.on("data", (data) => {
      // Chromium writes the head of a request at once, and does not pipeline.
      const head = data.toString("latin1");
      const path = /^[A-Z]+ (\S+) HTTP\/1/.exec(head)?.[1];
      if (path === undefined) return;
      // The web app itself calls `fetch` only for the API.
      const isWorker = /^sec-fetch-dest: (serviceworker|empty)/im.test(head) && !path.includes("/api/");
      requests.push({ at: Date.now(), path, isWorker });
    });
  });
  await once(server.listen(0, hostname), "listening");
  return { server, requests, received };
}
