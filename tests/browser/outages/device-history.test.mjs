// The recent history on the device: reading it without a network, catching up, and what removes it.

import assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";

import { CHATTERBOX } from "../../support/cluster.mjs";
import { Command } from "../../support/command.mjs";
import { expect } from "../../support/expect.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { startProxy } from "../../support/servers/proxy.mjs";
import { findings } from "../src/axe.mjs";
import { meet } from "../src/conversation.mjs";
import { api } from "../src/http.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { expectCounts, pollCard } from "../src/polls.mjs";
import { numbered, request, sendAll } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";
import { leftIn, storedIn, untilGone, untilStored } from "../src/storage.mjs";

const ICON = path.resolve(import.meta.dirname, "../../../web/public/icon-192.png");

const { browser, cluster, users, signUp } = await setUp({ users: ["Olga"] });
const [olga] = users;

/** The server's count for each room. It needs no open page. */
async function unreadRooms(person) {
  const answer = await person.context.request.get(`${cluster.url}/api/v1/unread`);
  return (await answer.json()).rooms;
}

const idOf = async (person) => (await api(person, "GET", "/me")).user.id;
const roomIdOf = (person) => Number(/rooms\/(\d+)/.exec(person.page.url())[1]);
const seqOf = async (person, text) => Number(await person.message(text).getAttribute("data-seq"));
const textsOf = async (person) => (await person.messages()).map(({ text }) => text.trim());

/** A new user who has read these messages in a room of that name, and can start without a network. */
async function reader(t, room, texts) {
  const person = await signUp(t, `${room}-reader`);
  await meet(olga, person, room);
  await sendAll(olga, room, texts);
  await untilStored(person, texts.at(-1));
  await person.page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  return person;
}

async function reloadOffline(person) {
  await person.context.setOffline(true);
  await person.page.reload();
  await expect(person.id("banner")).toHaveAttribute("data-kind", "offline");
}

test("takes a photo after an offline start, and sends it between the texts around it", async (t) => {
  const pia = await reader(t, "ferry", ["before the ferry"]);
  await reloadOffline(pia);
  await pia.send("first");
  await pia.id("file-picker").setInputFiles(ICON);
  await pia.id("attachment").waitFor();
  await pia.send("the photo");
  await pia.send("what do you think of it?");
  await pia.message("what do you think of it?").waitFor();
  await pia.page.reload();
  await pia.context.setOffline(false);
  await olga.enter("ferry");
  await expect
    .poll(() => textsOf(olga))
    .toEqual(["before the ferry", "first", "the photo", "what do you think of it?"]);
  await olga.message("the photo").getByTestId("file-image").waitFor();
});

test("shows rooms and threads offline, and then catches up with every kind of change", async (t) => {
  const ann = await reader(t, "train", ["an old question"]);
  await request(olga, [
    { t: "send", room: "train", body: "an old answer", reply_to: await seqOf(ann, "question") },
  ]);
  await ann.id("thread-link").click();
  await expect(ann.id("thread")).toContainText("an old answer");
  const thread = ann.page.url();
  await ann.id("close-panel").click();
  const lines = [...numbered("line", 60, { end: "." }), "a typo", "a mistake", "good news"];
  await sendAll(olga, "train", lines);
  await untilStored(ann, "good news");
  const [typo, mistake, news] = await Promise.all(lines.slice(-3).map((text) => seqOf(ann, text)));
  await request(ann, [{ t: "create", name: "unopened" }]);
  await ann.room("unopened").waitFor();

  await reloadOffline(ann);
  await expect(ann.id("banner")).toContainText("These messages may be out of date.");
  await expect.poll(() => textsOf(ann)).toEqual(lines.slice(-50));
  await expect(ann.id("not-stored")).toHaveText("More messages load when you're back online.");
  assert.deepEqual(await findings(ann.page), []);
  await ann.enter("unopened");
  await expect(ann.id("not-stored")).toHaveText("Messages load when you're back online.");
  await ann.page.goto(thread);
  await expect(ann.id("thread")).toContainText(/an old question.*may be out of date.*an old answer/);
  await ann.id("close-panel").click();

  await request(olga, [
    { t: "edit", room: "train", seq: typo, body: "corrected" },
    { t: "delete", room: "train", seq: mistake },
    { t: "react", room: "train", seq: news, emoji: "🎉", on: true },
    { t: "send", room: "train", body: "while you were away" },
  ]);
  await ann.context.setOffline(false);
  await ann.sees("while you were away");
  await expect(ann.message("good news")).toContainText("🎉");
  assert.deepEqual((await textsOf(ann)).slice(-5), (await textsOf(olga)).slice(-5));
  await ann.sees("corrected");
  await untilGone(ann, /a typo|a mistake/);
  await ann.id("history").evaluate((list) => list.scrollTo(0, 0));
  await ann.sees("line 1.");
});

test("offline, follows a link, keeps a poll's result, and claims nothing about unread messages", async (t) => {
  const uma = await reader(t, "tunnel", numbered("stop", 45, { end: "." }));
  const room = roomIdOf(uma);
  const { seq } = await api(olga, "POST", `/rooms/${room}/polls`, {
    question: "Lunch?",
    options: ["A", "B"],
  });
  await api(olga, "PUT", `/rooms/${room}/messages/${seq}/poll/vote`, { choices: [1] });
  await uma.page.keyboard.press("Escape");
  await untilStored(uma, '"counts":[0,1]');
  // A read marker that is still on its way would be lost, and leave the poll unread.
  const unread = async () => (await unreadRooms(uma)).filter((one) => one.unread > 0);
  await expect.poll(unread).toEqual([]);

  await reloadOffline(uma);
  await expectCounts(pollCard(uma, "Lunch?"), [0, 1]);
  await uma.page.goto(`${cluster.url}/#/rooms/${room}/${await seqOf(uma, "stop 2.")}`);
  await expect(uma.message("stop 2.")).toBeInViewport();
  await uma.act("stop 2.", "more");
  await expect(uma.id("menu-link")).toBeVisible();
  await expect(uma.id("menu-unread")).toHaveCount(0);
  await uma.page.keyboard.press("Escape");
  await uma.id("list-unread").click();
  await expect(uma.id("caught-up")).toHaveText("Messages load when you're back online.");
  await uma.context.setOffline(false);
  await expect(uma.id("caught-up")).toHaveText("You're all caught up.");
});

test("keeps not even the id of the open room after removal from it", async (t) => {
  const vic = await reader(t, "board", ["the agenda"]);
  const room = roomIdOf(vic);
  await vic.send("noted");
  await api(vic, "PUT", "/me/sections", { sections: [{ name: "Work", rooms: [room] }] });
  const mentionsRoom = new RegExp(`\\.room ${room}$|\\.draft\\.${room} |\\[${room}[,\\]]|"board"`);
  await expect.poll(() => storedIn(vic.page)).toContainEqual(expect.stringContaining('"Work"'));
  await request(olga, [{ t: "remove", room, user: await idOf(vic) }]);
  await untilGone(vic, mentionsRoom);
});

test("shows the room before any answer, and leaves the messages since the last visit unread", async (t) => {
  const ben = await reader(t, "desk", ["seen yesterday"]);
  const unread = async () => (await unreadRooms(ben)).find(({ name }) => name === "desk").unread ?? 0;
  await expect.poll(unread).toBe(0);
  await ben.page.goto("about:blank");
  await sendAll(olga, "desk", numbered("new", 80, { end: "." }));

  await cluster.pause("gateway-1");
  try {
    await ben.page.goto(cluster.url, { waitUntil: "commit" });
    await ben.sees("seen yesterday");
    // Esc marks a room as read.
    await ben.page.keyboard.press("Escape");
  } finally {
    await cluster.resume("gateway-1");
  }
  await expect(ben.page.locator(".new-line")).toBeInViewport();
  await expect(ben.message("new 1.")).toBeInViewport();
  assert.ok((await unread()) > 40, "only what is on the screen counts as read");
});

test("a visit that starts from the cache gets a new version, and a proxy's sign-in page", async (t) => {
  let upgraded;
  const intercept = (incoming, answer) =>
    upgraded !== undefined &&
    incoming.url === "/" &&
    answer.writeHead(200, { "content-type": "text/html" }).end(upgraded);
  const proxy = await startProxy(cluster, { intercept });
  t.after(() => proxy.stop());
  const cleo = await Person.open(browser, { ...cluster, url: proxy.url }, "Cleo");
  t.after(() => cleo.close());
  await cleo.page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  const visit = async () => {
    await cleo.page.goto("about:blank");
    await cleo.page.goto(proxy.url, { waitUntil: "commit" });
  };
  upgraded = (await (await fetch(cluster.url)).text()).replace("<body>", '<body data-version="next">');
  await visit();
  await cleo.page.locator('[data-version="next"] [data-testid="composer"]').waitFor();
  proxy.asks = true;
  await visit();
  await cleo.page.getByText("Company login").waitFor();
});

test("removes lost rooms and erased accounts at the next contact, although another room is open", async (t) => {
  const dan = await reader(t, "merger", ["the price is 42"]);
  const leaver = await signUp(t, "Zebulon");
  await meet(leaver, dan, "farewell");
  await leaver.send("stays without a name");
  await untilStored(dan, "stays without a name");
  await dan.enter("general");
  const [danId, leaverId] = [await idOf(dan), await idOf(leaver)];
  await dan.page.goto("about:blank");

  await request(olga, [{ t: "remove", room: "merger", user: danId }]);
  await api(olga, "POST", `/people/${leaverId}/erase`, {});
  await dan.page.goto(cluster.url);
  await untilGone(dan, /merger"|the price|Zebulon/);
  await untilStored(dan, "stays without a name");
});

test("signing out leaves nothing, also in a second tab", async (t) => {
  const eve = await reader(t, "two-tabs", ["for both tabs"]);
  const second = await eve.context.newPage();
  await second.goto(eve.page.url());
  await second.getByTestId("composer").fill("a draft in the second tab");
  await eve.send("sent from the first tab");
  await untilStored(eve, "sent from the first tab");
  await eve.id("sign-out").click();
  await eve.id("sign-out-confirm").click();
  for (const page of [eve.page, second]) await page.getByTestId("sign-in-name").waitFor();
  for (const page of [eve.page, second]) await expect.poll(() => leftIn(page)).toEqual([]);
  await second.close();
  assert.deepEqual(await leftIn(eve.page), []);
});

test("a session that was revoked meanwhile leaves only what the user has not sent", async (t) => {
  const finn = await reader(t, "revoked", ["not for a thief"]);
  await reloadOffline(finn);
  await finn.send("unsent message");
  await finn.sees("unsent message");
  await finn.id("composer").fill("unsent draft");
  await finn.page.goto("about:blank");
  const laptop = await Person.signIn(browser, cluster, finn.name, PASSWORD);
  t.after(() => laptop.close());
  await laptop.id("open-security").click();
  await laptop.id("revoke-session").click();
  await expect(laptop.id("revoke-session")).toHaveCount(0);

  await finn.context.setOffline(false);
  await finn.page.goto(cluster.url);
  await expect(finn.id("sign-up-lead")).toContainText("You've been signed out");
  await expect
    .poll(async () => (await leftIn(finn.page)).map((line) => /unsent \w+/.exec(line)?.[0] ?? line))
    .toEqual(["unsent draft", "unsent message"]);
});

test("an admin turns it off, which clears each device at its next contact", async (t) => {
  const gus = await reader(t, "policy", ["kept until forbidden"]);
  await gus.page.goto("about:blank");
  await olga.id("administration").click();
  await olga.id("open-settings").click();
  await olga.id("device-history").click();
  await expect(olga.id("device-history")).not.toBeChecked();
  assert.deepEqual(await findings(olga.page), []);
  await untilGone(olga, /^indexedDB \S+history/);

  await gus.page.goto(cluster.url);
  await untilGone(gus, /^indexedDB \S+history/);
  await reloadOffline(gus);
  await expect(gus.id("not-stored")).toHaveText("Messages load when you're back online.");
  await gus.context.setOffline(false);
  await olga.id("device-history").click();
  await untilStored(gus, "kept until forbidden");
  await olga.page.keyboard.press("Escape");
});

test("works on with a corrupt record, a full disk or no IndexedDB", async (t) => {
  const hana = await reader(t, "fragile", ["before the damage"]);
  await hana.page.goto(`${cluster.url}/favicon.svg`);
  await hana.page.evaluate(
    () =>
      new Promise((resolve) => {
        indexedDB.open("chatterbox.history").onsuccess = ({ target: { result: database } }) => {
          const transaction = database.transaction("records", "readwrite");
          transaction.objectStore("records").openCursor().onsuccess = ({ target: { result: cursor } }) => {
            if (typeof cursor?.key !== "number") return;
            cursor.update(cursor.value.slice(0, 40));
            cursor.continue();
          };
          transaction.oncomplete = () => resolve(database.close());
        };
      }),
  );
  await hana.page.goto(cluster.url);
  await untilStored(hana, "before the damage");

  await hana.page.evaluate(() => {
    IDBObjectStore.prototype.put = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
  });
  await request(olga, [{ t: "delete", room: "fragile", seq: await seqOf(hana, "before the damage") }]);
  await untilGone(hana, /before the damage/);

  await hana.page.addInitScript(() => Object.defineProperty(globalThis, "indexedDB", { value: undefined }));
  await hana.page.reload();
  await olga.send("without a database");
  await hana.sees("without a database");
});

test("removes the history of an account that another one has replaced without signing out", async (t) => {
  const kim = await reader(t, "replaced", ["only for the first account"]);
  const next = await signUp(t, "Next");
  await kim.page.goto("about:blank");
  await kim.context.addCookies(await next.context.cookies());
  await kim.page.goto(cluster.url);
  await expect(kim.id("open-account-menu")).toContainText("Next");
  await untilGone(kim, /only for the first|"replaced/);
});

test("shows an image that was a card while offline once the device is back", async (t) => {
  const lea = await reader(t, "photos", ["one moment"]);
  await olga.page.locator('main input[type="file"]').last().setInputFiles(ICON);
  await olga.id("attachment").waitFor();
  await olga.send("the photo", { button: true });
  await untilStored(lea, "the photo");
  await reloadOffline(lea);
  await expect(lea.id("file")).toContainText("icon-192.png");
  await lea.context.setOffline(false);
  await expect(lea.id("file-image").locator("img")).toHaveJSProperty("naturalWidth", 192);
});

test("puts the path of an installation into the name of its database", async (t) => {
  const proxy = await startProxy(cluster, { folder: "/a/" });
  t.after(() => proxy.stop());
  const ida = await Person.open(browser, { ...cluster, url: proxy.url }, "Ida");
  t.after(() => ida.close());
  await ida.send("below a path");
  await untilStored(ida, "below a path");
  const databases = (await storedIn(ida.page)).flatMap(
    (line) => /^indexedDB (\S+history)/.exec(line)?.[1] ?? [],
  );
  assert.deepEqual([...new Set(databases)], ["chatterbox.a/history"]);
});

test("drops what a restored backup lacks, although a new message takes its number", async (t) => {
  const backup = `${cluster.data}-backup`;
  t.after(() => rm(backup, { recursive: true, force: true }));
  const jon = await reader(t, "restored", ["in the backup"]);
  await cluster.ctl("backup", backup);
  await olga.send("after the backup");
  await untilStored(jon, "after the backup");
  await jon.page.goto("about:blank");

  await cluster.ctl("down");
  await rm(cluster.data, { recursive: true });
  await cluster.ctl("restore", backup, "--keep-access", "--port", String(cluster.port));
  await cluster.ctl("up", "--port", String(cluster.port));
  await olga.page.reload();
  await expect(olga.message("after the backup")).toHaveCount(0);
  await olga.send("after the restore");
  await olga.committed(2);
  await jon.page.goto(cluster.url);
  await jon.enter("restored");
  await expect.poll(() => textsOf(jon)).toEqual(["in the backup", "after the restore"]);
  await untilGone(jon, /after the backup/);
});

test("in a large team, replaces the name of an erased author whom the page does not show", async (t) => {
  const slack = new SlackExport();
  const people = Array.from({ length: 210 }, (_, index) => slack.user(`Imported${100 + index}`));
  slack.post(slack.channel("hall", people.slice(-1)), people.at(-1), "from the last of many");
  const file = await slack.writeZip(path.join(cluster.data, "slack.zip"));
  await new Command(CHATTERBOX, ["import", "slack", file, "--json", "--data", cluster.data]).report();
  const mia = await signUp(t, "Mia");
  await request(mia, [{ t: "join", room: (await api(mia, "GET", "/rooms?q=hall")).rooms[0].id }]);
  await mia.enter("hall");
  await untilStored(mia, "Imported309");
  await mia.enter("general");
  await mia.opened("general");
  await mia.page.goto("about:blank");

  const [author] = (await api(olga, "GET", "/people?q=Imported309")).people;
  await api(olga, "POST", `/people/${author.id}/erase`, {});
  await mia.page.goto(cluster.url);
  // The clients of a large team spread this check over 20 seconds.
  await untilGone(mia, /Imported309/, 60_000);
  await untilStored(mia, "from the last of many");
});
