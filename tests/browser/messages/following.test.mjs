// A room stays at its end until the user scrolls, whatever changes the height of its rows.

import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { numbered, sendAll } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({ users: ["alice"] });
const [alice] = users;

before(async () => {
  const end = `. ${"A narrower room needs more lines for this. ".repeat(4)}`;
  await sendAll(alice, "general", numbered("line", 20, { end }));
  await alice.committed(20);
});

async function expectEnd(text) {
  await sendAll(alice, "general", [text]);
  await expect(alice.message(text)).toBeInViewport();
  await expect(alice.id("jump-latest")).toHaveCount(0);
}

test("stays at the end when a thread opens and closes beside it", async () => {
  await alice.act("line 19.", "reply");
  await alice.id("reply-field").waitFor();
  await expectEnd("beside the thread");
  await alice.id("close-panel").click();
  await expectEnd("without the thread");
});

test("stays at the end when rows grow in one frame after the other", async () => {
  await alice.message("line 20.").evaluate(async (row) => {
    for (const height of [300, 600, 900]) {
      row.style.height = `${height}px`;
      await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    }
  });
  await expectEnd("below the high row");
});
