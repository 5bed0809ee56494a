// The cards of links: to messages of the chat, and to a site that this file serves.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, test } from "node:test";

import { findings } from "../src/axe.mjs";
import { expect } from "../../support/expect.mjs";
import { expectColours, stripes } from "../src/pictures.mjs";
import { numbered, request, sendAll } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({
  cluster: { env: { CHATTERBOX_GATEWAY_LINK_PREVIEW_NETWORKS: "127.0.0.1" } },
  users: ["alice", ["bob", { colorScheme: "dark" }]],
});
const [alice, bob] = users;

const TITLE = "<b>Tides</b> **today**";
const PAGE = `<title>&lt;b&gt;Tides&lt;/b&gt; **today**</title>
  <meta property="og:site_name" content="Your Bank">
  <meta property="og:description" content="High water at noon">
  <meta property="og:image" content="/picture.png">`;

const userAgents = [];
const site = createServer(async ({ url, headers }, response) => {
  userAgents.push(headers["user-agent"]);
  const { buffer } = await stripes(alice, "picture.png", ["blue"]);
  const isPicture = url === "/picture.png";
  response
    .writeHead(200, { "content-type": isPicture ? "image/png" : "text/html" })
    .end(isPicture ? buffer : PAGE);
});
await once(site.listen(0, "127.0.0.1"), "listening");
after(() => site.close().closeAllConnections());
const SITE = `http://127.0.0.1:${site.address().port}`;

const previewIn = (person, text) => person.message(text).getByTestId("link-preview");
const cardIn = (person, text) => person.message(text).getByTestId("message-card");

/** Sends a message to the open room, and returns its place and its link. */
async function post(person, text) {
  await person.send(text);
  await expect(person.message(text)).toHaveAttribute("data-state", "applied");
  const seq = Number(await person.message(text).getAttribute("data-seq"));
  const room = Number(/rooms\/(\d+)/.exec(person.page.url())[1]);
  return { room, seq, link: `${cluster.url}/#/rooms/${room}/${seq}` };
}

test("lets an admin turn previews on, and says what that reveals", async () => {
  await alice.id("open-delivery").click();
  await expect(alice.id("job-link_preview")).toContainText(/^Link previews.*You can turn them on/);
  await alice.id("open-previews").click();
  await expect(alice.id("link-previews")).not.toBeChecked();
  await expect(alice.id("link-previews")).toHaveAccessibleDescription(/sees the full URL/);
  await alice.id("link-previews").click();
  await expect(alice.id("link-previews")).toBeChecked();
  assert.deepEqual(await findings(alice.page), []);
  await alice.id("open-audit").click();
  await expect(alice.id("audit-log")).toContainText("alice turned link previews on");
  await alice.page.keyboard.press("Escape");
});

test("shows a page's words as text beside its real host, until the author removes them", async () => {
  await post(alice, `Look at ${SITE}/tides and ${SITE}/picture.png`);
  const previews = previewIn(bob, "Look at");
  await expect(previews).toHaveText([`127.0.0.1 · Your Bank${TITLE}High water at noon`, /^127\.0\.0\.1/]);
  await expectColours(previews.first().locator("img"), "blue");
  await expect(previews.locator("img")).toHaveCount(2);
  for (const image of await previews.locator("img").all()) {
    const { width, height } = await image.boundingBox();
    assert.equal((width / height).toFixed(1), "3.0", "the image keeps its shape");
  }
  await expect(bob.id("remove-preview")).toHaveCount(0);
  for (const { page } of users) assert.deepEqual(await findings(page), []);
  await alice.id("remove-preview").last().click();
  await expect(previews).toHaveCount(1);
  await bob.page.reload();
  await expect(previews).toContainText([TITLE]);
  assert.deepEqual(
    userAgents.filter((name) => name?.includes("Chrome")),
    [],
  );
});

test("follows an edit that replaces a link", async () => {
  const { room, seq } = await post(alice, `Edited ${SITE}/first`);
  const link = previewIn(bob, "Edited").locator("a");
  await expect(link).toHaveAttribute("href", `${SITE}/first`);
  await request(alice, [{ t: "edit", room, seq, body: `Edited ${SITE}/second` }]);
  await expect(link).toHaveAttribute("href", `${SITE}/second`);
  await request(alice, [{ t: "delete", room, seq }]);
  await expect(bob.id("link-preview")).toHaveCount(1);
});

test("keeps the reader's place when a preview arrives above it or at the end", async () => {
  const { room, seq } = await post(alice, "Link follows");
  await sendAll(alice, "general", numbered("line\n\n\n\nnumber", 16, { end: "." }));
  await bob.sees("number 16.");
  await bob.id("history").evaluate((list) => list.scrollBy(0, -200));
  const read = bob.message("number 12.");
  const before = (await read.boundingBox()).y;
  await request(alice, [{ t: "edit", room, seq, body: `Link follows ${SITE}/late` }]);
  await expect(previewIn(bob, "Link follows")).toHaveCount(1);
  await expect.poll(async () => Math.abs((await read.boundingBox()).y - before)).toBeLessThan(1.5);

  await post(alice, `At the end ${SITE}/end`);
  await expect(previewIn(alice, "At the end")).toBeInViewport({ ratio: 1 });
});

test("shows a linked message only to members of its room, through edits and deletion", async () => {
  await alice.createRoom("plans", { is_private: true });
  await alice
    .id("file-picker")
    .setInputFiles({ name: "sums.csv", mimeType: "text/csv", buffer: Buffer.from("1,2") });
  await expect(alice.id("attachment")).toHaveCount(1);
  const { room, seq, link } = await post(alice, "We move in May");
  await alice.enter("general");
  await post(alice, `Read ${link}`);
  await expect(cardIn(alice, "Read")).toContainText(/^alice#plans · .*\dWe move in May.*sums\.csv/);
  assert.deepEqual(await findings(alice.page), []);
  await bob.page.keyboard.press("Escape");
  await bob.sees("Read");
  await expect(bob.page.locator("body")).not.toContainText(/We move|plans|sums/);

  const [, { id: user }] = (await (await alice.page.request.get(`${cluster.url}/api/v1/people`)).json())
    .people;
  await request(alice, [{ t: "invite", room, user }]);
  await expect(cardIn(bob, "Read")).toContainText("We move in May");
  await request(alice, [{ t: "edit", room, seq, body: "We move in **June**" }]);
  await expect(cardIn(bob, "Read")).toContainText(/We move in June.*\(edited\)/);
  await request(bob, [{ t: "leave", room }]);
  await expect(bob.id("message-card")).toHaveCount(0);
  await request(alice, [{ t: "delete", room, seq }]);
  await expect(cardIn(alice, "Read")).toHaveText(/^This message was deleted\.?$/);
});

test("loads a linked reply that is far back in its room, and opens its thread at it", async () => {
  await alice.createRoom("archive");
  const { room, seq } = await post(alice, "An old question");
  await request(alice, [{ t: "send", room, body: "An old answer", reply_to: seq }]);
  await alice.enter("general");
  await sendAll(alice, room, numbered("filler", 60), 8);
  await request(bob, [{ t: "join", room }]);
  const loaded = bob.page.waitForRequest(new RegExp(`rooms/${room}/events\\?after=${seq}&limit=1&`));
  await post(alice, `Answered in ${cluster.url}/#/rooms/${room}/${seq + 1}`);
  await loaded;
  const card = cardIn(bob, "Answered in");
  await expect(card).toContainText(/#archive · Reply in a thread.*An old answer/);
  await request(alice, [{ t: "edit", room, seq: seq + 1, body: "A better answer" }]);
  await card.getByText("A better answer").click();
  await expect(bob.page.locator('[data-testid="panel-message"].message-target')).toContainText(
    "A better answer",
  );
});
