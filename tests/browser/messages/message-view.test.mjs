// A message looks the same when it is forwarded, saved, listed or found.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { findings } from "../src/axe.mjs";
import { expectColours, stripes } from "../src/pictures.mjs";
import { request } from "../src/requests.mjs";
import { finds } from "../src/search.mjs";
import { setUp } from "../src/setup.mjs";

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, colorScheme: "dark" };
const { cluster, users } = await setUp({ users: ["ann", ["ben", PHONE]] });
const [ann, ben] = users;

const CODE = "for job in jobs:\n    job.run()";
const seqOf = async (text) => {
  await expect(ann.message(text)).toHaveAttribute("data-state", "applied");
  return Number(await ann.message(text).getAttribute("data-seq"));
};

async function forward(text, comment, { quote = false } = {}) {
  await ann.act(text, "forward");
  await ann.id("forward-target").filter({ hasText: "general" }).click();
  await ann.id("forward-comment").fill(comment);
  await ann.id("forward-quote").setChecked(quote);
  await ann.id("forward-send").click();
  await ann.id("forward-send").waitFor({ state: "detached" });
  await ann.enter("general");
}

async function expectOriginal(view) {
  await expect(view.getByTestId("file-image")).toBeVisible();
  assert.equal(await view.locator("pre").innerText(), CODE);
  await expect(view).not.toContainText("#/rooms/");
}

test("shows a forward as one card, also outside of its public room and when it is forwarded again", async () => {
  await ann.createRoom("design");
  await ann.id("file-picker").setInputFiles(await stripes(ann, "logo.png", ["blue"]));
  await expect(ann.id("attachment")).toHaveCount(1);
  await ann.send(`The loop 🎉\n\`\`\`python\n${CODE}\n\`\`\``);
  await seqOf("The loop");
  await forward("The loop", "Please look", { quote: true });
  await ben.page.goto(`${cluster.url}/#/rooms/1`);
  for (const person of users) await expectOriginal(person.message("Please look"));
  await expect(ben.id("message-card")).toContainText("ann#design");
  await expectColours(ben.id("file-image").locator("img"), "blue");
  await forward("Please look", "For you too @ben");
  await expectOriginal(ben.message("For you too"));
  assert.deepEqual(await findings(ben.page), []);
});

test("shows code and images in search results and in the lists, but only the text under Threads", async () => {
  await finds(ann, "🎉 has:image", 1);
  await expectOriginal(ann.id("search-hit"));
  const seq = await seqOf("For you too");
  await request(ben, [{ t: "send", room: 1, body: "Thanks", reply_to: seq }]);
  await ann.act("For you too", "save");
  await ann.id("close-panel").click();
  for (const [person, list, row] of [
    [ann, "later", "later-row"],
    [ben, "mentions", "mention-row"],
  ]) {
    await person.page.goto(`${cluster.url}/#/${list}`);
    await expectOriginal(person.id(row));
  }
  await ann.id("list-threads").click();
  await expect(ann.id("thread-row").locator(".message-body")).toHaveText(
    "For you too @ben Forwarded message",
  );
  assert.deepEqual(await findings(ann.page), []);
});

test("reveals nothing of a private original, not even through a second forward", async () => {
  await ann.createRoom("board", { is_private: true });
  await ann.send("The salaries");
  await seqOf("The salaries");
  await forward("The salaries", "");
  await forward("The salaries", "Once more");
  await expect(ann.message("Once more").getByTestId("message-card")).toHaveText([/#board.*The salaries/]);
  await ben.page.goto(`${cluster.url}/#/rooms/1`);
  await expect(ben.message("Once more")).toContainText("a room that you can't read");
  await expect(ben.page.locator("body")).not.toContainText(/salaries|#board/);
});

test("stops nesting the cards of a message that forwards itself", async () => {
  await ann.send("Mirror");
  const seq = await seqOf("Mirror");
  await request(ann, [{ t: "edit", room: 1, seq, body: `Mirror\n${cluster.url}/#/rooms/1/${seq}` }]);
  await expect(ann.message("Mirror").getByTestId("forward-link")).toBeVisible();
});

test("lists who reacted after a long press, without adding a reaction", async () => {
  await ann.send("Who comes?");
  await request(ann, [{ t: "react", room: 1, seq: await seqOf("Who comes?"), emoji: "👍", on: true }]);
  await ben.id("reaction").scrollIntoViewIfNeeded();
  const { x, y } = await ben.id("reaction").boundingBox();
  const session = await ben.page.context().newCDPSession(ben.page);
  await session.send("Input.dispatchTouchEvent", {
    type: "touchStart",
    touchPoints: [{ x: x + 15, y: y + 12 }],
  });
  await ben.id("reactors").waitFor();
  await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
  assert.deepEqual(await findings(ben.page), []);
  await ann.act("Who comes?", "reactors");
  for (const person of users) await expect(person.id("reactors")).toHaveText("Who reacted👍ann");
});

test("names the author of a result in a direct message once", async () => {
  await ann.page.keyboard.press("Escape");
  await ann.send("/msg @ben quokka");
  await ben.page.keyboard.press("Escape");
  await finds(ben, "quokka with:ann", 1);
  await expect(ben.id("search-hit")).toHaveText(/^annDirect message · /);
});
