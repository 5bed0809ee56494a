// Requests and rows stay bounded, however long a thread is and however many rooms are unread.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { until } from "../../support/waiting.mjs";
import { api } from "../src/http.mjs";
import { REPLIES, ROOMS, unreadOnServer, writerFor } from "../src/long-lists.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";

/** The window of rows, and the thread's first message. */
const ROWS_MAX = 126;
const SLOW = { timeout: 60_000 };

const { browser, cluster, users } = await setUp({ users: ["ann"] });
const [ann] = users;
const requests = [];
let writer;
let room;
let root;

const requested = (text) => requests.filter((url) => url.includes(text)).length;
const rows = () => ann.id("thread").locator("article");
const reply = (number) => ann.id("thread").locator(`article[data-seq="${root + number}"]`);
const strip = () => ann.message("The site is down").getByTestId("thread-link");
const threadState = async () =>
  (await api(ann, "GET", `/rooms/${room}/messages/${root}/replies?limit=1`)).thread;

async function visit(hash) {
  await ann.page.goto("about:blank");
  requests.length = 0;
  await ann.page.goto(`${cluster.url}/${hash}`);
}

before(async () => {
  writer = await writerFor(cluster, ann);
  await ann.page.goto(`${cluster.url}/licences.txt`);
  ann.page.on("request", (request) => requests.push(request.url()));
  ({ room, root } = await writer.longThread());
});

for (const state of ["unread", "read"]) {
  test(`opens the ${state} room of a long thread with its messages, in a few requests`, async () => {
    await visit(`#/rooms/${room}`);
    await expect(strip()).toContainText(/2,?000 replies/);
    await expect(ann.id("late-replies")).toContainText([/2,?000 replies/]);
    await expect(ann.message("Good morning")).toBeVisible();
    await expect(ann.id("gap")).toHaveCount(0);
    assert.ok(requested(`/rooms/${room}/events`) <= 4, requests.join("\n"));
    await until("the room is read", async () => (await unreadOnServer(ann)) === 0);
  });
}

test("opens a long thread at its end with one page, and follows new replies", async () => {
  await strip().click();
  await expect(reply(REPLIES)).toBeInViewport();
  await writer.send(room, "It is up again", root);
  await expect(reply(REPLIES + 1)).toBeInViewport();
  assert.equal(requested("/replies"), 1);
  assert.ok((await rows().count()) <= ROWS_MAX);
});

test("loads earlier replies while the user moves up with the keyboard, and skips none", async () => {
  await reply(REPLIES).focus();
  for (let number = REPLIES - 1; number > REPLIES - 220; number -= 1) {
    await reply(number).waitFor();
    await ann.page.keyboard.press("ArrowUp");
  }
  await expect(reply(REPLIES - 219)).toBeFocused();
  assert.equal(requested("/replies"), 2);
  assert.ok((await rows().count()) <= ROWS_MAX);
  await ann.id("thread-latest").click();
  await expect(reply(REPLIES + 1)).toBeInViewport();
});

test("follows a link to an early reply, which the first message precedes", async () => {
  await visit(`#/rooms/${room}/${root + 3}`);
  await expect(reply(3)).toBeInViewport();
  await expect(rows().first()).toContainText("The site is down");
  await expect(ann.id("thread")).toContainText(/2,?001 replies/);
  assert.ok((await rows().count()) <= ROWS_MAX);
});

test("opens a long thread at its first unread reply, and reads only what is on the screen", async () => {
  await visit(`#/rooms/${room}`);
  await api(ann, "POST", `/rooms/${room}/messages/${root}/read`, { seq: root + 1_000, unread: true });
  await expect(strip()).toHaveAttribute("data-new", "true");
  await strip().click();
  await expect(ann.id("thread").locator(".new-line + article")).toHaveAttribute(
    "data-seq",
    `${root + 1_001}`,
  );
  await expect(reply(1_001)).toBeInViewport();
  await until("the marker has moved", async () => (await threadState()).read > root + 1_000);
  assert.ok((await threadState()).read < root + 1_060);
  assert.ok((await rows().count()) <= ROWS_MAX);
});

test("marks hundreds of rooms and their threads as read with one request, and says so only afterwards", async () => {
  await ann.page.goto(`${cluster.url}/licences.txt`);
  await writer.unreadRooms();
  const laptop = await Person.signIn(browser, cluster, "ann", PASSWORD);
  users.push(laptop);
  await laptop.enter("general");
  await visit("#/rooms/1");
  for (const user of users) await user.id("list-unread").click();
  await ann.id("unread-thread").waitFor();
  await settle(ann.page);

  await ann.context.setOffline(true);
  await ann.id("mark-all-read").click();
  await ann.id("toast").waitFor();
  await expect(ann.id("caught-up")).toHaveCount(0);
  await ann.context.setOffline(false);
  assert.equal(await unreadOnServer(ann), ROOMS + 1);

  requests.length = 0;
  await ann.id("mark-all-read").click();
  await ann.page.close();
  assert.equal(requested("/unread/read"), 1);
  await expect(laptop.id("mark-all-read")).toHaveCount(0, SLOW);
  await expect(laptop.id("caught-up")).toBeVisible();
  assert.equal(await unreadOnServer(laptop), 0);
});
