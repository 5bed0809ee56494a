// The client of `make bench SERIES=team` must send what the web app sends, or the benchmark measures another
// product. After a change of the web app's requests, update tests/bench/team/apps.mjs or user.mjs.

import { test } from "node:test";

import { CurrentApp } from "../../bench/team/apps.mjs";
import { SOCKET_PATH } from "../../bench/team/client.mjs";
import { Ledger } from "../../bench/team/ledger.mjs";
import { call, clientOf, populate, routeOf, SET_UP } from "../../bench/team/organisation.mjs";
import { inParallel } from "../../bench/team/pacing.mjs";
import { Client, GENERAL } from "../../support/client.mjs";
import { expect } from "../../support/expect.mjs";
import { Person } from "../src/page.mjs";
import { numbered } from "../src/requests.mjs";
import { search } from "../src/search.mjs";
import { setUp } from "../src/setup.mjs";

/** The web app batches these by time, so their number depends on the machine's speed. */
const BATCHED = /^GET \/people\?ids/;
/** Longer than the web app's delay for a batch. */
const QUIET_MS = 400;

const { browser, cluster, users } = await setUp({ cluster: { env: SET_UP } });

/** Requests and frames without ids and positions, but with page sizes and flags. */
class Traffic {
  lines = [];
  lastAt = 0;
  /** The net change of the watched people. While a room loads slowly, its authors are removed and added again. */
  watchChanges = new Map();

  clear() {
    this.lines = [];
    this.watchChanges.clear();
  }

  get summary() {
    return [...this.lines, ...[...this.watchChanges.values()].sort()];
  }

  /** @param {Record<"add" | "remove", number[]>} frame */
  changeWatched(frame) {
    for (const kind of ["remove", "add"])
      for (const id of frame[kind])
        if (!this.watchChanges.delete(id)) this.watchChanges.set(id, `watch_changes ${kind}`);
    this.lastAt = Date.now();
  }

  /** @param {string} line */
  add(line) {
    if (!BATCHED.test(line) || !this.lines.includes(line)) this.lines.push(line);
    this.lines.sort();
    this.lastAt = Date.now();
  }

  /** @param {string} method @param {string} path */
  request(method, path) {
    const [route, query] = path.split("?");
    const names = [...new URLSearchParams(query)].map(([name, value]) =>
      /limit|page_size/.test(name) ? `${name}=${value}` : name,
    );
    this.add(`${method} ${route.replace(/\d+/g, "N")}?${names.sort().join("&")}`);
  }

  /** @param {string} text */
  frame(text) {
    const { t, ...fields } = JSON.parse(text);
    if (t === "watch_changes") return this.changeWatched(fields);
    const names = Object.entries(fields).map(([name, value]) =>
      value === 0 || value === false ? `${name}=${value}` : name,
    );
    if (t !== "ping") this.add(`${t} ${names.sort()}`);
  }
}

const [real, simulated] = [new Traffic(), new Traffic()];

class RecordedApp extends CurrentApp {
  connect() {
    simulated.add(SOCKET_PATH);
    super.connect();
  }

  get(path, options) {
    simulated.request("GET", path);
    return super.get(path, options);
  }

  send(frame) {
    simulated.frame(JSON.stringify(frame));
    super.send(frame);
  }
}

test("the benchmark's client sends the requests and frames of the web app", async (t) => {
  const { port } = cluster;
  // They fill the first page of people, so the web app behaves as in a large team.
  await inParallel(numbered("Colleague", 200), 32, (name) =>
    call(new Client(cluster.url), "POST", "/sign-up", { name }),
  );
  const organisation = await populate(cluster, 7, { history: 160 });
  const [ann, twin, other] = organisation.people;
  const second = ann.rooms.find((id) => id !== GENERAL && organisation.rooms[id].thread);
  const app = new RecordedApp(new Ledger(), routeOf(port, twin), organisation, twin);
  t.after(() => app.close());

  const person = await Person.visit(browser, cluster, "about:blank", { serviceWorkers: "block" });
  users.push(person);
  const { context, page } = person;
  await context.addCookies([{ name: "chatterbox_session", value: ann.token, url: cluster.url }]);
  page.on("request", (request) => {
    const [, path] = request.url().split("/api/v1");
    if (path) real.request(request.method(), path);
  });
  page.on("websocket", (socket) => {
    real.add(socket.url().split(port)[1]);
    socket.on("framesent", ({ payload }) => real.frame(payload));
  });

  const compare = (name, inBrowser, inSimulation) =>
    t.test(name, async () => {
      for (const traffic of [real, simulated]) traffic.clear();
      await inBrowser();
      await inSimulation?.();
      await expect(async () => {
        // Commits the waiting read markers.
        for (const member of [ann, twin]) await call(clientOf(port, member), "GET", "/unread");
        expect(simulated.summary).toEqual(real.summary);
        expect(real.lines).not.toEqual([]);
        expect(app.isSettled && app.requests.size === 0 && Date.now() - real.lastAt > QUIET_MS).toBe(true);
      }).toPass({ timeout: 20_000, intervals: [200] });
    });
  const go = (hash) => page.evaluate((to) => location.assign(to), hash);
  const reconnect = () =>
    page.evaluate(() => ["offline", "online"].map((type) => dispatchEvent(new Event(type))));
  const root = () =>
    page.locator(`[data-testid="message"][data-seq="${organisation.rooms[second].thread}"]`).first();
  const directRoom = ({ rooms }) =>
    rooms.find((id) => !organisation.rooms[id].thread && other.rooms.includes(id));

  await compare(
    "start",
    () => page.goto(`${cluster.url}/#/rooms/${GENERAL}`),
    () => app.start(),
  );
  await compare("reconnect", reconnect, () => app.connect());
  await compare("receive", () =>
    call(clientOf(port, other), "POST", `/rooms/${GENERAL}/messages`, { body: "Hello" }),
  );
  await compare(
    "open a room",
    () => go(`#/rooms/${second}`),
    () => app.switchTo(second),
  );
  await compare(
    "open a thread",
    () => root().getByTestId("thread-link").click(),
    () => app.openThread(),
  );
  await compare(
    "search",
    () => search(person, "hello"),
    () => app.search("hello"),
  );
  await compare(
    "scroll up",
    () => person.id("message").first().scrollIntoViewIfNeeded(),
    () => app.scrollUp(),
  );
  await compare(
    "open a direct room",
    () => go(`#/rooms/${directRoom(ann)}`),
    () => app.switchTo(directRoom(twin)),
  );
  await compare(
    "type",
    () => person.id("composer").fill("Hi"),
    () => app.type(),
  );
  await compare(
    "post",
    () => person.id("composer").press("Enter"),
    () => app.post(),
  );
  await compare(
    "return to a room",
    () => go(`#/rooms/${GENERAL}`),
    () => app.switchTo(GENERAL),
  );
  await compare(
    "list threads",
    () => person.id("list-threads").click(),
    () => app.listThreads(),
  );
});
