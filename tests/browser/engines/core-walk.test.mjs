// The main job in Firefox and in WebKit, each on a cluster of its own. Ada uses the browser, and Bob is
// a script. The steps build on each other, so a walk ends at the first one that fails.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import path from "node:path";

import { Key } from "selenium-webdriver";

import { Cluster } from "../../support/cluster.mjs";
import { testWith } from "../../support/not-run.mjs";
import { PASSWORD } from "../src/page.mjs";
import { ScriptedUser } from "../src/scripted-user.mjs";
import { leftIn, untilStored } from "../src/storage.mjs";
import { Browser } from "../src/webdriver/browser.mjs";
import { ENGINES } from "../src/webdriver/engines.mjs";
import { eventually, id, User } from "../src/webdriver/user.mjs";
import { startWatch } from "../src/webdriver/watch.mjs";

const COMMITTED = `${id("message")}[data-seq]`;
const LAUNCH = "We launch on Thursday";
const NOTES = "The notes are ready";

/** The part of a Playwright page that storage.mjs uses. */
const pageOf = ({ driver }) => ({ evaluate: (run) => driver.executeScript(`return (${run})()`) });

const STEPS = {
  async "opens the first screen"({ ada, watch }) {
    await ada.driver.get(watch.url);
    await ada.sees(id("sign-in-name"));
  },

  async "signs up"({ ada }) {
    await ada.choose("sign-up-turn");
    await ada.type("sign-up-name", "Ada");
    await ada.submit("sign-up-password", PASSWORD);
    await ada.sees(id("composer"));
  },

  async "sends and receives"({ ada, bob }) {
    await ada.submit("composer", LAUNCH);
    await bob.receives({ body: LAUNCH });
    await ada.sees(COMMITTED, LAUNCH);
    await bob.send(`${NOTES}: **bold**, \`code\` and Grüße 🎉`);
    await ada.sees(COMMITTED, `${NOTES}: bold, code and Grüße 🎉`);
  },

  async "connects again after a reload and after losing the socket"({ ada, bob, watch }) {
    await ada.driver.navigate().refresh();
    await ada.sees(COMMITTED, NOTES);
    await bob.send("Welcome back");
    await ada.sees(COMMITTED, "Welcome back");

    assert.ok(watch.sockets.length >= 2, "each load has opened a socket");
    for (const socket of watch.sockets) socket.destroy();
    await bob.send("Are you still there?");
    await ada.sees(COMMITTED, "Are you still there?");
  },

  async "reads the history on the device while the gateway hangs"({ ada, bob, cluster, watch }) {
    await untilStored({ page: pageOf(ada) }, "Are you still there?");
    await ada.driver.get("about:blank");
    await cluster.pause("gateway-1");
    try {
      await ada.driver.get(watch.url);
      await ada.sees(COMMITTED, "Are you still there?");
      await ada.sees(id("banner"), "These messages may be out of date");
    } finally {
      await cluster.resume("gateway-1");
    }
    await bob.send("The gateway is back");
    await ada.sees(COMMITTED, "The gateway is back");
  },

  async "delivers a message once while the leader is killed"({ ada, bob, cluster }) {
    const text = "Sent in a storm";
    await ada.type("composer", text);
    // The leader hangs before the message leaves and stays down, so only its successor can commit it.
    const leader = await cluster.leader();
    await cluster.pauseRestarts();
    await cluster.pause(leader);
    await Promise.all([ada.press(Key.RETURN), cluster.kill(leader)]);
    await ada.sees(COMMITTED, text);
    assert.notEqual(await cluster.leader(), leader);
    cluster.resumeRestarts();

    // The page sends in order, so a second copy would arrive before this message.
    await ada.submit("composer", "Calm again");
    await bob.receives({ body: "Calm again" });
    await ada.sees(COMMITTED, "Calm again");
    assert.equal(bob.events({ body: text }).length, 1);
    await ada.sees(id("message"), text, 1);
  },

  async "uploads a file"({ ada, bob, browser }) {
    // More than the 1 MiB of a chunk, so that the file is sent in parts.
    const content = randomBytes(1_200_000);
    const file = path.join(browser.home, "survey.bin");
    await writeFile(file, content);
    const sent = await sendFile(ada, bob, file, "Here is the survey");
    assert.ok(content.equals(await bob.get(`/files/${sent.id}`)), "the file has the same content");
    await ada.sees(`${COMMITTED} ${id("file-card")}`, "survey.bin");
  },

  async "uploads a picture and shows it"({ ada, bob, browser }) {
    const file = path.join(browser.home, "screen.png");
    await writeFile(file, await ada.driver.takeScreenshot(), "base64");
    await sendFile(ada, bob, file, "Here is my screen");
    await eventually(async () => {
      const [picture] = await ada.all(`${COMMITTED} ${id("file-image")} img`);
      assert.ok((await picture?.getProperty("naturalWidth")) > 0, "the picture is decoded");
    });
  },

  async "replies in a thread"({ ada, bob, screenshot }) {
    const { seq } = await bob.receives({ body: LAUNCH });
    await bob.send("Friday suits me better", { reply_to: seq });
    await ada.click(id("thread-link"));
    await ada.sees(id("thread"), "Friday suits me better");
    await ada.submit("reply-field", "Friday it is");
    await bob.receives({ body: "Friday it is", reply_to: seq });
    await ada.sees(id("thread"), "Friday it is");
    await screenshot("thread");
    await ada.choose("close-panel");
    await ada.sees(id("thread"), "", 0);
  },

  async "reacts by the emoji picker"({ ada, bob, screenshot }) {
    await ada.act("Here is my screen", "react");
    await ada.sees(id("emoji-picker"));
    await screenshot("emoji picker");
    await ada.type("find-emoji", "rocket");
    await eventually(async () => {
      // The buttons move when the results replace the usual emoji.
      assert.deepEqual(await ada.all(`${id("emoji-picker")} [data-emoji="👍"]`), []);
    });
    await ada.click(`${id("emoji-picker")} [data-emoji="🚀"]`);
    const { seq } = await bob.receives({ body: "Here is my screen" });
    await bob.receives({ kind: "reaction_added", of: seq, emoji: "🚀" });
    await ada.sees(id("reaction"), "🚀");
  },

  async "searches and opens the hit"({ ada, bob, screenshot }) {
    // The index is a little behind the log.
    await eventually(async () => assert.match(String(await bob.get("/search?q=notes")), /are ready/));
    await ada.choose("search");
    await ada.submit("search-field", "notes");
    await ada.sees(id("search-hit"), NOTES);
    await screenshot("search");
    await ada.click(id("search-hit"));
    await ada.sees(".message-target", NOTES);
  },

  async "drags a room into Favourites"({ ada }) {
    const [room] = await ada.all(id("room-item"));
    await ada.driver.actions().move({ origin: room }).press().move({ origin: room, x: 30 }).perform();
    await ada.sees('[data-section-id="favourites"]');
    const [favourites] = await ada.all('[data-section-id="favourites"]');
    // WebKit's driver cannot locate an element that ignores the pointer, as the sections do during a drag.
    const { x, y } = await ada.driver.executeScript(
      (one) => one.getBoundingClientRect().toJSON(),
      favourites,
    );
    const point = { x: Math.round(x) + 40, y: Math.round(y) + 10 };
    await ada.driver.actions().move(point).release().perform();
    await ada.sees(`[data-section-id="favourites"] ${id("room-item")}`);
  },

  async "saves the profile"({ ada, bob, screenshot }) {
    await ada.choose("account");
    await ada.type("account-title", "Navigator");
    await screenshot("profile");
    await ada.choose("account-save");
    await eventually(async () => assert.match(String(await bob.get("/people")), /Navigator/));
    await ada.press(Key.ESCAPE);
    await ada.sees("dialog[open]", "", 0);
  },

  async "signs out and in"({ ada, bob }) {
    await ada.choose("sign-out");
    await ada.choose("sign-out-confirm");
    await ada.sees(id("sign-in-name"));
    await ada.sees(id("message"), "", 0);
    await eventually(async () => assert.deepEqual(await leftIn(pageOf(ada)), []));
    await ada.type("sign-in-name", "Ada");
    await ada.submit("sign-in-password", PASSWORD);
    await ada.sees(COMMITTED, "Here is my screen");
    await ada.submit("composer", "Good night");
    await bob.receives({ body: "Good night" });
  },

  async "has caused no uncaught error and no violation of the policy"({ ada, watch }) {
    // One planted fault of each kind shows that the watch can see, and follows all earlier reports.
    await ada.driver.executeScript("window.plantFaults()");
    const planted = [/^error: .*planted/, /^rejection: .*planted/, /^violation: style-src.* at .*watch\.js/];
    await eventually(() => {
      for (const fault of planted)
        assert.ok(
          watch.faults.some((text) => fault.test(text)),
          `${fault} in ${watch.faults}`,
        );
    });
    assert.equal(
      watch.faults.length,
      planted.length,
      `more than the planted faults: ${watch.faults.join("\n")}`,
    );
  },
};

/** Returns the file as Bob receives it. */
async function sendFile(ada, bob, file, text) {
  await ada.attach(file);
  await ada.sees(id("attachment"), path.basename(file));
  await ada.submit("composer", text);
  const { files } = await bob.receives({ body: text });
  assert.equal(files?.length, 1);
  return files[0];
}

for (const engine of ENGINES) {
  testWith(engine.programs, `walks through the main job in ${engine.name}`, async (t) => {
    const is_dark = Boolean(process.env.DARK);
    const cluster = await Cluster.start({ replicas: 3 });
    let [bob, watch, browser] = [];
    t.after(async () => {
      await browser?.stop();
      watch?.stop();
      bob?.close();
      await cluster.stop();
    });
    bob = await ScriptedUser.signUp(cluster, "Bob");
    watch = await startWatch(cluster);
    browser = await Browser.start(engine, { is_dark });
    const ada = new User(browser.driver);
    const save = (name) => ada.screenshot(`engines ${engine.name} ${is_dark ? "dark" : "light"} ${name}`);
    const screenshot = async (name) => process.env.SCREENSHOTS && save(name);

    for (const [name, step] of Object.entries(STEPS)) {
      try {
        await step({ ada, bob, browser, cluster, watch, screenshot });
      } catch (error) {
        // A browser that has crashed must not hide the failure of the step.
        await save(`failed ${name}`).catch(() => undefined);
        const report = [`"${name}" failed: ${error.message}`, ...watch.faults, browser.output];
        throw new Error(report.join("\n"), { cause: error });
      }
      await screenshot(name);
    }
    if (browser.refused.length > 0) t.diagnostic(`refused requests to: ${[...new Set(browser.refused)]}`);
  });
}
