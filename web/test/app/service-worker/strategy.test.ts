// The service worker caches the page and its files, but never messages.

import assert from "node:assert/strict";
import test from "node:test";

import { filesOf, isApp, judge, strategyOf, wantsFreshPage } from "../../../src/app/service-worker/strategy.ts";

const FOLDER = "https://example.org/chat/";

function strategy(path: string, mode = "cors", method = "GET"): string {
  return strategyOf({ url: new URL(path, FOLDER).href, mode, method }, FOLDER);
}

test("caches the page and its files", () => {
  assert.equal(strategy("./", "navigate"), "shell");
  assert.equal(strategy("index.html", "navigate"), "shell");
  assert.equal(strategy("assets/index-x.js", "no-cors"), "asset");
  assert.equal(strategy("favicon.svg", "no-cors"), "asset");
});

test("starts a visit from the cache, but not a reload or the return from an identity provider", () => {
  assert.equal(wantsFreshPage({ url: `${FOLDER}#/rooms/1?x`, cache: "default" }), false);
  assert.equal(wantsFreshPage({ url: FOLDER, cache: "no-cache" }), true);
  assert.equal(wantsFreshPage({ url: `${FOLDER}?sign_in=done`, cache: "default" }), true);
});

test("never answers requests for messages, or requests that change something", () => {
  for (const path of ["api/v1/me", "api/v1/rooms/1/events?after=1", "health/ready", "ws", "sw.js"])
    assert.equal(strategy(path), "network", path);
  for (const path of ["api/v1/cluster", "health/live"])
    assert.equal(strategy(path, "navigate"), "network", path);
  assert.equal(strategy("./", "navigate", "POST"), "network");
  assert.equal(strategy("https://other.example/chat/assets/x.js"), "network");
});

test("leaves the pages of the user guide to the gateway", () => {
  for (const path of ["help/", "help/index.html", "help/reminders.html"])
    assert.equal(strategy(path, "navigate"), "network", path);
});

test("leaves other chats of the same host alone", () => {
  for (const path of ["/", "/other/", "/chat/support/"])
    assert.equal(strategy(path, "navigate"), "network", path);
  for (const path of ["/assets/x.js", "support/assets/x.js", "support/favicon.svg"])
    assert.equal(strategy(path, "no-cors"), "network", path);
});

test("finds the files that a page refers to", () => {
  const html = '<script type="module" src="./assets/a-1.js"></script><link href="./assets/b-2.css">';
  assert.deepEqual(filesOf(html), [
    "assets/a-1.js",
    "assets/b-2.css",
    "favicon.svg",
    "favicon-unread.svg",
    "manifest.webmanifest",
    "retry.js",
  ]);
});

test("lets a login page in front of the gateway reach the browser, and keeps only our own page", () => {
  const page = '<script type="module" src="./assets/index-1.js"></script><div id="page"></div>';
  const login = '<form action="/oauth2/sign_in"><button>Sign in</button></form>';
  const answer = (status: number, html = "", type: ResponseType = "basic") =>
    judge({ type, status, html });
  assert.equal(answer(200, page), "keep");
  assert.equal(answer(0, "", "opaqueredirect"), "show");
  for (const status of [200, 401, 403]) assert.equal(answer(status, login), "show");
  // A proxy without a gateway behind it.
  for (const status of [404, 429, 502, 503, 504]) assert.equal(answer(status), "replace");
});

test("sends a click on a notification only to a window of this web app", () => {
  const paths = ["chat/#/rooms/1", "chat/help/index.html", "chat/other/", "wiki"];
  const found = paths.filter((path) => isApp(`https://example.org/${path}`, "https://example.org/chat/"));
  assert.deepEqual(found, ["chat/#/rooms/1"]);
});
