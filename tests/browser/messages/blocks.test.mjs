// The blocks of bots' messages are shown and can be used, and some messages reach one user alone.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, afterEach, before, test } from "node:test";

import { devices } from "@playwright/test";

import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { expectColours, stripes } from "../src/pictures.mjs";
import { numbered, request, sendAll } from "../src/requests.mjs";
import { checkScreen } from "../src/screens.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";
import { actions, button, mrkdwn, plain, SocketBot, section, select } from "../src/socket-bot.mjs";

const TARGET_PX_MIN = 44;
const { defaultBrowserType: _, ...phone } = devices["Pixel 7"];
const QUESTION = {
  title: plain("Roll back?"),
  text: mrkdwn("This *stops* the release."),
  confirm: plain("Do it"),
  deny: plain("Keep it"),
};

const { cluster, users, signUp } = await setUp({
  cluster: { env: { CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1" } },
  users: ["ann", ["bob", phone]],
});
const [ann, bob] = users;
let bot;
let channel;
/** The server of the bot's pictures. `/slow.png` waits for `release`. */
const site = { browsers: [] };

before(async () => {
  const { buffer } = await stripes(ann, "graph.png", ["lime"], { width: 600, height: 300 });
  const released = new Promise((resolve) => {
    site.release = resolve;
  });
  site.server = createServer(async ({ url, headers }, response) => {
    if (headers["sec-fetch-dest"] === "image" && url.endsWith(".png")) site.browsers.push(url);
    if (url === "/slow.png") await released;
    if (url === "/missing.png") response.writeHead(404).end();
    else if (url.endsWith(".png")) response.writeHead(200, { "content-type": "image/png" }).end(buffer);
    else response.writeHead(200, { "content-type": "text/html" }).end("<h1>Logs</h1>");
  });
  await once(site.server.listen(0, "127.0.0.1"), "listening");
  site.host = `127.0.0.1:${site.server.address().port}`;
  bot = await SocketBot.create(ann, cluster, "Deploy");
  channel = await bot.invitedBy(ann);
  await bot.connect();
});

afterEach(() => assert.deepEqual(bot.waiting.splice(0), [], "the bot got nothing else"));

after(() => {
  bot?.socket?.terminate();
  site.server?.close();
  site.server?.closeAllConnections();
});

const image = (name) => ({ type: "image", image_url: `http://${site.host}/${name}.png`, alt_text: name });
const control = (within, name) => within.getByRole("button", { name, exact: true });
const toast = (text) => ann.id("toast").filter({ hasText: text }).first();
const idOf = async ({ page }) => {
  const { user } = await api({ page }, "GET", "/me");
  return `U${String(user.id).padStart(8, "0")}`;
};
const distanceToEnd = (list) => list.evaluate((one) => one.scrollHeight - one.clientHeight - one.scrollTop);

/** Returns the message's `ts`, and its row on the page of `person`. */
async function post(title, blocks, person = ann, room = channel) {
  const all = [section(title), ...blocks];
  const { ts } = await bot.ok("chat.postMessage", { channel: room, text: `Text of ${title}`, blocks: all });
  await person.message(title).getByTestId("blocks").waitFor();
  const seq = await person.message(title).getAttribute("data-seq");
  return { ts, seq, row: person.page.locator(`[data-testid="message"][data-seq="${seq}"]`) };
}

test("shows every kind of block as text, in the room, the thread and the pins", async () => {
  const markup = "<img src=x> &lt;b&gt;";
  const { ts, row } = await post("Release 7 is ready", [
    { type: "header", text: plain(`Checks ${markup}`) },
    section("All of them have passed.", {
      fields: ["*Service*\nweb", "*Region*\nOslo", "*Owner*\nAnn"].map(mrkdwn),
      accessory: image("logo"),
    }),
    { type: "divider" },
    { ...image("graph"), title: plain("Requests per second") },
    image("missing"),
    { type: "context", elements: [image("icon"), mrkdwn("Built in _42 s_")] },
    actions(
      button("Ship", { style: "primary" }),
      button("Stop", { style: "danger" }),
      button("<b>Later</b> with a label that is far too long for the screen of a phone"),
      button("Logs", { url: `http://${site.host}/logs` }),
      select("Region", ["Oslo", "Lima"]),
    ),
  ]);
  await expect(row).not.toContainText("Text of");
  await expect(row.locator(".block-header")).toContainText("Checks <img src=x>");
  await expect(row.getByRole("button", { name: "<b>Later</b>" })).toBeVisible();
  await expect(row.locator("hr")).toHaveCount(1);
  await expect(row.locator("em")).toHaveText("42 s");
  await expectColours(row.getByRole("img", { name: "graph" }), "lime");
  await expect(row.getByTestId("block-picture-link")).toHaveText(`missing (${site.host})`);
  assert.deepEqual(site.browsers, [], "no browser asks the bot's server for a picture");

  const columns = (fields) =>
    fields.evaluate(({ children }) => new Set([...children].map((one) => one.offsetLeft)).size);
  assert.equal(await columns(row.getByTestId("block-fields")), 2);
  await ann.page.setViewportSize({ width: 320, height: 700 });
  await expect.poll(() => columns(row.getByTestId("block-fields"))).toBe(1);
  await checkScreen(ann.page, "blocks");

  await bot.ok("pins.add", { channel, timestamp: ts });
  await ann.act("is ready", "reply");
  await control(ann.id("thread"), "Ship").click();
  assert.equal((await bot.next()).actions[0].action_id, "Ship");
  await checkScreen(ann.page, "blocks-thread", { desktop: [1280, 800] });
  await ann.id("close-panel").click();
  await ann.id("show-pins").click();
  await control(ann.id("pins"), "Stop").click();
  assert.equal((await bot.next()).actions[0].action_id, "Stop");
  await ann.id("close-panel").click();
});

test("follows edits and the deletion, also after a reload", async () => {
  const { ts, row } = await post("Vote", [actions(button("Yes"))]);
  await bot.ok("chat.update", {
    channel,
    ts,
    text: "x",
    blocks: [section("Voted"), actions(button("Undo"))],
  });
  await expect(row.getByTestId("block-button")).toHaveText(["Undo"]);
  await ann.page.reload();
  await expect(row.getByTestId("block-button")).toHaveText(["Undo"]);
  await bot.ok("chat.update", { channel, ts, text: "Closed", blocks: [] });
  await expect(row).toContainText("Closed");
  await expect(row.getByTestId("blocks")).toHaveCount(0);
  await bot.ok("chat.update", { channel, ts, text: "x", blocks: [actions(button("Again"))] });
  await control(row, "Again").waitFor();
  await bot.ok("chat.delete", { channel, ts });
  await expect(row.getByTestId("blocks")).toHaveCount(0);
});

test("opens a room at its end, although blocks are taller than their text", async () => {
  for (const title of numbered("Report", 4)) await post(title, [image("graph"), actions(button(title))]);
  await ann.page.reload();
  await expect(control(ann.page, "Report 4")).toBeInViewport();
});

test("shows the text if the part of the page for blocks cannot be loaded", async (t) => {
  await post("Outline", [actions(button("Open"))]);
  const cleo = await signUp(t, "cleo", { serviceWorkers: "block" });
  await cleo.page.route("**/assets/parts-*.js", (route) => route.abort());
  await cleo.page.reload();
  // The page reloads itself once, in case the file belongs to an older version.
  await expect
    .poll(() => cleo.page.evaluate(() => sessionStorage.getItem("chatterbox.reloaded")).catch(() => null))
    .not.toBeNull();
  await cleo.sees("Outline");
  await cleo.send("still here");
  await ann.sees("still here");
  await expect(cleo.message("Outline")).toBeVisible();
  await expect(cleo.id("blocks")).toHaveCount(0);
});

test("sends a click once, and shows it as busy until the bot has it", async () => {
  const { row } = await post("Lunch", [actions(button("Order"), button("Cancel"))]);
  await control(row, "Order").dblclick();
  const click = await bot.take();
  await expect(control(row, "Order")).toHaveAttribute("aria-disabled", "true");
  await ann.page.keyboard.press("Enter");
  click.ack();
  await expect(control(row, "Order")).toHaveAttribute("aria-disabled", "false");
  assert.deepEqual([click.actions[0].value, click.user.id], ["Order", await idOf(ann)]);
  await control(row, "Cancel").click();
  assert.equal((await bot.next()).actions[0].value, "Cancel");
});

test("asks first where the bot wants that, and opens a link whose host it shows", async () => {
  const { row } = await post("Trouble", [
    actions(
      button("Roll back", { style: "danger", confirm: QUESTION }),
      select("Target", ["v5", "v6"], { confirm: QUESTION }),
      button("Logs", { url: `http://${site.host}/logs` }),
    ),
  ]);
  const dialog = ann.page.getByRole("dialog", { name: "Roll back?" });
  await control(row, "Roll back").click();
  await expect(dialog).toContainText("comes from the bot Deploy");
  await checkScreen(ann.page, "blocks-question");
  await control(dialog, "Keep it").click();
  await row.getByRole("combobox").selectOption("v5");
  await control(dialog, "Keep it").click();
  await expect(row.locator("option:checked")).toHaveText("Target");
  await row.getByRole("combobox").selectOption("v6");
  await control(dialog, "Do it").click();
  assert.equal((await bot.next()).actions[0].selected_option.value, "v6");
  await control(row, "Roll back").click();
  await control(dialog, "Do it").click();
  assert.equal((await bot.next()).actions[0].value, "Roll back");

  const opening = ann.context.waitForEvent("page");
  await row.getByRole("link", { name: `Logs ${site.host}` }).click();
  assert.equal((await bot.next()).actions[0].action_id, "Logs");
  const opened = await opening;
  await expect(opened).toHaveURL(`http://${site.host}/logs`);
  await opened.close();
});

test("works by keyboard, where going through a select sends nothing", async () => {
  const { row } = await post("Size", [actions(select("Cups", ["one", "two", "three"]), button("Done"))]);
  await post("Below", []);
  const press = async (...keys) => {
    for (const key of keys) await ann.page.keyboard.press(key);
  };
  const cups = row.getByRole("combobox", { name: "Cups" });
  await ann.message("Below").focus();
  await press("ArrowUp", "Tab");
  // The first message of a group has its author before the controls.
  if (await row.locator(".message-author").count()) await press("Tab");
  await press("ArrowDown", "ArrowDown", "ArrowDown", "Escape");
  await expect(cups).toBeFocused();
  await expect(cups.locator("option:checked")).toHaveText("Cups");
  await press("ArrowDown", "ArrowDown", "ArrowDown", "ArrowUp");
  await expect(row.getByTestId("block-select-send")).toBeVisible();
  await press("Enter");
  assert.equal((await bot.next()).actions[0].selected_option.value, "two");
  await expect(cups).toHaveAttribute("aria-disabled", "false");
  await press("o", "Tab", "Enter");
  assert.equal((await bot.next()).actions[0].selected_option.value, "one");
  await expect(cups).toHaveAttribute("aria-disabled", "false");
  await expect(cups).toBeFocused();

  await press("Tab", "Space");
  const click = await bot.next();
  assert.equal(click.actions[0].value, "Done");
  await click.respond({ replace_original: true, text: "Ordered", blocks: [section("Ordered")] });
  await expect(row).toContainText("Ordered");
  await expect(row).toBeFocused();
});

test("has controls for fingers, whose taps do not open the menu of the message", async () => {
  const controls = actions(button("A"), button("Drop", { confirm: QUESTION }), select("Day", ["Mon", "Tue"]));
  const { row } = await post("Shift", [controls], bob);
  for (const one of await row.locator(".block-control > *").all()) {
    const { width, height } = await one.boundingBox();
    assert.ok(Math.min(width, height) >= TARGET_PX_MIN, `${width} × ${height} px`);
  }
  await control(row, "A").tap();
  assert.equal((await bot.next()).user.id, await idOf(bob));
  await control(row, "Drop").tap();
  await bob.id("block-question").getByText("stops").tap();
  await bob.id("confirm").tap();
  assert.equal((await bot.next()).actions[0].value, "Drop");
  await row.getByRole("combobox").selectOption("Tue");
  assert.equal((await bot.next()).actions[0].selected_option.value, "Tue");
  await control(row, "A").tap();
  const [shown] = Object.values((await bot.next()).state.values);
  assert.equal(shown.Day.selected_option.value, "Tue", "a button reports what the select shows");
  await expect(bob.id("message-menu")).toHaveCount(0);
  await row.getByText("Shift", { exact: true }).tap();
  await bob.id("message-menu").waitFor();
  await bob.page.keyboard.press("Escape");
});

test("says why a click has failed", async () => {
  await ann.createRoom("failures");
  const room = await bot.invitedBy(ann);
  const { ts, row } = await post("Retry", [actions(button("Go"), select("Pace", ["slow"]))], ann, room);
  await control(row, "Go").click();
  await bot.take();
  await toast("Deploy didn't respond within 3 seconds").waitFor();

  await bot.socket.close();
  await row.getByRole("combobox").selectOption("slow");
  await toast("Deploy can't be reached").waitFor();
  await expect(row.locator("option:checked")).toHaveText("Pace");
  await bot.connect();

  // The bot changes the button while the click is on its way.
  const overtake = async (route) => {
    await bot.ok("chat.update", { channel: room, ts, text: "x", blocks: [actions(button("Halt"))] });
    await route.continue();
  };
  await ann.context.route("**/actions", overtake, { times: 1 });
  await control(row, "Go").click();
  await toast("This message has changed").waitFor();

  const { user_id } = await bot.ok("auth.test");
  await request(ann, [{ t: "remove", room: "failures", user: Number(user_id.slice(1)) }]);
  await control(row, "Halt").click();
  await toast("Add it with /invite @Deploy").waitFor();

  await request(ann, [{ t: "archive", room: "failures", archived: true }]);
  await control(row, "Halt").click();
  await toast("This room is archived, so its buttons").waitFor();
  await ann.enter("general");
});

test("shows a message to one user alone, who can use and dismiss it", async () => {
  const user = await idOf(ann);
  const note = ann.id("private-note");
  const blocks = [section("Your *secret* ballot"), image("ballot"), actions(button("For"))];
  await bot.ok("chat.postEphemeral", { channel, user, text: "Ballot", blocks });
  await expect(note).toContainText("Only you see this");
  await expect(note.getByRole("link")).toHaveText(`ballot (${site.host})`);
  await checkScreen(ann.page, "blocks-private");
  await control(note, "For").click();
  const click = await bot.next();
  await click.respond({
    replace_original: true,
    text: "x",
    blocks: [section("Counted"), actions(button("Fine"))],
  });
  await expect(note.getByTestId("block-button")).toHaveText(["Fine"]);
  await control(note, "Fine").click();
  await (await bot.next()).respond({ delete_original: true });
  await expect(note).toHaveCount(0);
  await expect(ann.id("composer")).toBeFocused();

  for (const text of numbered("hint", 12)) await bot.ok("chat.postEphemeral", { channel, user, text });
  await expect(note.locator(".message-body")).toHaveText(numbered("hint", 10, { from: 3 }));
  await expect(note.last()).toBeInViewport();
  await expect(bob.id("private-note")).toHaveCount(0);
  for (let left = 10; left > 0; left -= 1) await ann.id("dismiss-note").first().click();
  await expect(note).toHaveCount(0);
});

test("shows a private reply in its thread, and leads there from the room", async () => {
  const { ts } = await post("Incident", []);
  await bot.ok("chat.postEphemeral", {
    channel,
    user: await idOf(ann),
    thread_ts: ts,
    text: "You are on call",
  });
  await ann.id("note-in-thread").waitFor();
  await checkScreen(ann.page, "blocks-private-thread", { phone: [360, 740] });
  await control(ann.id("note-in-thread"), "Open thread").click();
  await expect(ann.id("side-panel").getByTestId("private-note")).toContainText("You are on call");
  await expect(ann.id("note-in-thread")).toHaveCount(0);
  await ann.id("dismiss-note").click();
  await ann.id("close-panel").click();
});

test("a streamed answer grows in place without collapsing, and the reader stays at the end", async () => {
  const { ts: thread_ts } = await post("Question", []);
  await ann.act("Question", "reply");
  const { ts } = await bot.ok("chat.startStream", { channel, thread_ts, markdown_text: "Let me see." });
  const replies = ann.id("thread").getByTestId("panel-message");
  await expect(replies.last()).toContainText("Let me see.");
  for (const from of [1, 21, 41]) {
    const lines = numbered("step", 20, { from, end: "." });
    await bot.ok("chat.appendStream", { channel, ts, markdown_text: `\n${lines.join("\n")}` });
    await expect(replies.last()).toContainText(lines.at(-1));
    await expect.poll(() => distanceToEnd(ann.id("thread"))).toBeLessThan(2);
  }
  await expect(replies.last().locator(".message-folded")).toHaveCount(0);
  await bot.ok("chat.stopStream", { channel, ts, blocks: [actions(button("Helpful"))] });
  await expect(control(replies.last(), "Helpful")).toBeInViewport();
  await expect(replies.last().locator(".message-folded")).toHaveCount(0);
  await expect(replies).toHaveCount(2);
  await ann.id("close-panel").click();
});

test("a message with hundreds of controls renders the first ones, and all on demand", async () => {
  const rows = numbered("row", 10).map((name) =>
    actions(...numbered(name, 25).map((label) => button(label))),
  );
  const { row } = await post("Many buttons", rows);
  const buttons = row.locator(".block-actions button");
  await expect(buttons).toHaveCount(25);
  await row.getByTestId("show-more").click();
  await expect(buttons).toHaveCount(250);
  await row.getByTestId("show-more").click();
  await expect(buttons).toHaveCount(25);
});

test("a picture that arrives late moves nothing", async () => {
  await sendAll(ann, "general", numbered("filler", 10));
  const { row } = await post("Chart", [image("slow"), section("Caption")]);
  await settle(ann.page);
  const before = await row.getByText("Caption").boundingBox();
  const { height } = await row.boundingBox();
  site.release();
  await expectColours(row.getByRole("img", { name: "slow" }), "lime");
  assert.deepEqual(await row.getByText("Caption").boundingBox(), before);
  assert.equal((await row.boundingBox()).height, height);
});
