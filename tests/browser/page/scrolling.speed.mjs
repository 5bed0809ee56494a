// How smoothly the page scrolls and searches in a large team: `npm run speed`. The times are printed,
// not checked: they depend on the machine.

import assert from "node:assert/strict";
import { test } from "node:test";

import { extendPeople, extendRooms } from "../src/large-team.mjs";
import { numbered, request, sendAll } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";
import { printTasks } from "../src/tasks.mjs";

const MESSAGES = Number(process.env.MESSAGES ?? 5_000);
const ROOMS = Number(process.env.ROOMS ?? 5_000);
const PEOPLE = 10_000;

const { browser, users } = await setUp({ cluster: { replicas: 3 }, users: ["alice", "bob"] });
const [alice, bob] = users;
const measure = (what, run) => printTasks(browser, alice.page, what, run);

/** What people write, and a long line, a list, code and a mention now and then. */
const KINDS = [
  (text) => text,
  (text) => `${text} with **words**, \`code\` and https://example.org/path?query=1`,
  (text) => `${text}\n- first\n- second\n- third`,
  (text) => `${text} @alice, ${"could you look at this before the others arrive? ".repeat(6)}`,
  (text) => `${text}\n\`\`\`js\nconst answer = await fetch("/api/v1/me");\nconsole.log(answer.status);\n\`\`\``,
];

/** Turns the wheel until `isDone`. */
async function scroll(element, by_px, isDone) {
  await element.hover();
  for (let step = 0; step < 2_000 && !(await isDone()); step += 1) {
    await alice.page.mouse.wheel(0, by_px);
    await alice.page.waitForTimeout(16);
  }
  assert.ok(await isDone(), "the end was reached");
}

test("scrolls through the messages of a room", async () => {
  const texts = numbered("number", MESSAGES, { end: "." });
  const half = texts.length / 2;
  const write = (person, own) =>
    sendAll(person, "general", own.map((text, index) => KINDS[index % KINDS.length](text)), 16);
  await write(bob, texts.slice(0, half));
  await write(alice, texts.slice(half));
  await alice.sees(`number ${MESSAGES}.`);
  const history = alice.id("history");
  const has = (number) => async () => (await alice.message(`number ${number}.`).count()) > 0;
  await measure(`loading ${MESSAGES} messages by scrolling up`, () => scroll(history, -3_000, has(1)));
  await measure(`scrolling down through ${MESSAGES} loaded messages`, () =>
    scroll(history, 3_000, has(MESSAGES)),
  );
  await measure(`scrolling up through ${MESSAGES} loaded messages`, () =>
    scroll(history, -3_000, has(1)),
  );
  await measure(`jumping to the end`, () => alice.id("jump-latest").click());
  await measure("receiving 20 messages in that room", () => write(bob, numbered("late", 20)));
  await measure("typing in that room", () =>
    alice.id("composer").pressSequentially("typed beside five thousand messages", { delay: 30 }),
  );
  await alice.id("composer").fill("");
});

test("finds one of many people and rooms", async () => {
  await extendPeople(alice, PEOPLE);
  await extendRooms(alice, ROOMS);
  for (const [what, opener, field] of [
    ["people", "new-direct", "find-person"],
    ["rooms", "browse-rooms", "find-room"],
  ]) {
    await measure(`opening the list of ${what}`, async () => {
      await alice.id(opener).click();
      await alice.id("hidden-count").waitFor();
    });
    await measure(`typing in the list of ${what}`, () =>
      alice.id(field).pressSequentially("lukasz 999", { delay: 60 }),
    );
    await alice.page.keyboard.press("Escape");
  }
  await measure(`typing a mention among ${PEOPLE} people`, () =>
    alice.id("composer").pressSequentially("@priya nair", { delay: 60 }),
  );
  await alice.page.keyboard.press("Escape");
  await alice.id("composer").fill("");
});

test("scrolls through the rooms of the sidebar", async () => {
  const names = numbered("project-", ROOMS).map((name) => name.replace(" ", ""));
  await request(alice, names.map((name) => ({ t: "create", name })), 16);
  await alice.id("quiet-rooms").waitFor({ timeout: 120_000 });
  await alice.page.waitForTimeout(2_000);
  await measure(`showing ${ROOMS} rooms`, () => alice.id("quiet-rooms").click());
  const list = alice.id("room-list");
  await list.hover();
  await measure(`scrolling through ${ROOMS} rooms`, async () => {
    for (let step = 0; step < 100; step += 1) {
      await alice.page.mouse.wheel(0, 1_500);
      await alice.page.waitForTimeout(16);
    }
  });
  await alice.page.keyboard.press("Control+k");
  await measure("typing in the palette", () =>
    alice.id("palette-field").pressSequentially("project-1234", { delay: 60 }),
  );
  await alice.page.keyboard.press("Escape");
  await measure("receiving messages in other rooms", async () => {
    for (const room of names.slice(0, 20)) await sendAll(alice, room, ["news"]);
  });
});
