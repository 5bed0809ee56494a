// A website to preview, and the team's setting for link previews.

import assert from "node:assert/strict";

import { FileServer } from "../../../../support/servers/file-server.mjs";
import { expectStatus, soon } from "../../src/checks.mjs";
import { GIF } from "../../src/images.mjs";

/** @typedef {import("./scene.mjs").Scene} Scene */

const HTML = "text/html; charset=utf-8";
const PAGE =
  "<title>Plan &lt;B&gt;</title><meta name=description content='For May'><meta property=og:image content=/picture>";
const GALLERY =
  "<title>Gallery</title><base href=/store/><meta property=og:image content=drawing><meta property=og:image content=untyped>";

/**
 * `/redirect?URL` sets a cookie, which must not come back. `/held` responds after `release`.
 * @type {(t: import("node:test").TestContext, host?: string) => Promise<FileServer & {release: () => void}>}
 */
export async function startSite(t, host) {
  const site = await FileServer.start(t, host);
  const released = new Promise((release) => Object.assign(site, { release }));
  const send = (response, type, body) => {
    assert.equal(response.req.headers.cookie, undefined);
    response.writeHead(200, { "content-type": type }).end(body);
  };
  for (const [name, type, body] of [
    ["", HTML, PAGE],
    ["page", HTML, PAGE],
    ["picture", "image/gif", GIF],
    ["long", HTML, `<title>Long</title>${" ".repeat(1_000_000)}<meta name=description content=Late>`],
    ["gallery", HTML, GALLERY],
    ["store/drawing", "image/svg+xml", "<svg/>"],
    ["store/untyped", "binary/octet-stream", GIF],
  ])
    site.answer(name, (response) => send(response, type, body));
  site.answer("redirect", (response) => {
    response.writeHead(303, { location: response.req.url.split("?")[1], "set-cookie": "seen=1" }).end();
  });
  site.answer("stalls", (response) =>
    response.writeHead(200, { "content-type": HTML }).write("<title>Stalls</title>"),
  );
  site.answer("never", () => {});
  site.answer("held", (response) => released.then(() => send(response, HTML, PAGE)));
  return site;
}

/** Turns previews on until the end of the test. @param {Scene} scene */
export async function enablePreviews(scene) {
  const set = (enabled) => expectStatus(scene.owner, 204, "PUT /link-previews", { enabled });
  await set(true);
  scene.onEnd(() => set(false));
}

/**
 * The job's entry in the admins' list, once it has failed after `sinceMs`.
 * @type {(scene: Scene, sinceMs: number) => Promise<Record<string, any>>}
 */
export function waitForFailure({ owner }, sinceMs) {
  return soon(async () => {
    const entry = (await owner.ok("GET", "/jobs")).jobs.find((job) => job.kind === "link_preview");
    assert.ok(entry.failed_ms >= sinceMs, `no new failure in ${JSON.stringify(entry)}`);
    return entry;
  });
}
