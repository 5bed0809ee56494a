// The main job while something fails. Each walk has its own users and room, so that it can run alone.
// C7 is a claim of docs/consensus.md.

import assert from "node:assert/strict";
import { test } from "node:test";

import { checkMessages, meet } from "../src/conversation.mjs";
import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { numbered, request } from "../src/requests.mjs";
import { setUp } from "../src/setup.mjs";
import { leftIn, untilGone, untilStored } from "../src/storage.mjs";

const { cluster, signUp } = await setUp({ cluster: { replicas: 3 } });

test("sends a message that was written offline once the device is back", async (t) => {
  const [eve, finn] = await Promise.all([signUp(t, "Eve"), signUp(t, "Finn")]);
  await meet(eve, finn, "train");
  await eve.context.setOffline(true);
  await expect(eve.id("banner")).toHaveAttribute("data-kind", "offline");
  await eve.send("Written in a tunnel");
  await eve.sees("Written in a tunnel");
  await finn.send("Where are you?");
  await finn.committed(1);
  await expect(eve.message("in a tunnel"), "not shown as committed (C7)").not.toHaveAttribute("data-seq");

  await eve.context.setOffline(false);
  await expect(eve.page.locator('[data-kind="back"]')).toContainText("Your message was sent.");
  const texts = await checkMessages(eve, finn, ["Where are you?", "Written in a tunnel"]);
  assert.equal(texts.at(-1), "Written in a tunnel");
});

test("reads offline, and keeps nothing of a room after removal, and nothing at all after signing out", async (t) => {
  const [ida, jon] = await Promise.all([signUp(t, "Ida"), signUp(t, "Jon")]);
  await ida.send("Hello everyone");
  await untilStored(jon, "Hello everyone");
  await meet(ida, jon, "takeover");
  await ida.send("We offer 42");
  await untilStored(jon, "We offer 42");
  await jon.page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  const { user } = await api(jon, "GET", "/me");

  await jon.context.setOffline(true);
  await jon.page.reload();
  await jon.sees("We offer 42");
  await expect(jon.id("banner")).toContainText("These messages may be out of date.");
  await jon.enter("general");
  await jon.sees("Hello everyone");

  await request(ida, [{ t: "remove", room: "takeover", user: user.id }]);
  await jon.context.setOffline(false);
  await untilGone(jon, /takeover|We offer/);
  await untilStored(jon, "Hello everyone");

  await jon.id("sign-out").click();
  await jon.id("sign-out-confirm").click();
  await jon.id("sign-in-name").waitFor();
  assert.deepEqual(await leftIn(jon.page), []);
});

test("delivers each message once and in order, without an alarm, while the leader is killed", async (t) => {
  const [gus, hana] = await Promise.all([signUp(t, "Gus"), signUp(t, "Hana")]);
  await meet(gus, hana, "storm");
  const linesOf = (user) => numbered(user.name, 15);
  const write = async (user, from, to) => {
    for (const text of linesOf(user).slice(from, to)) await user.send(text);
  };
  const talk = (from, to) => Promise.all([write(gus, from, to), write(hana, from, to)]);
  await talk(0, 3);
  await gus.committed(6);

  const alarms = await gus.page.evaluateHandle(() => {
    const seen = [];
    new MutationObserver(() =>
      seen.push(...(document.body.textContent.match(/sending (is )?paused.{0,40}/i) ?? [])),
    ).observe(document.body, { subtree: true, childList: true, characterData: true });
    return seen;
  });

  // The leader stays down, so that only another replica can commit the remaining messages.
  const leader = await cluster.leader();
  await cluster.pauseRestarts();
  t.after(() => cluster.resumeRestarts());
  await Promise.all([talk(3, 12), cluster.kill(leader)]);
  await talk(12, 15);

  const texts = await checkMessages(gus, hana, [...linesOf(gus), ...linesOf(hana)]);
  for (const user of [gus, hana]) {
    const own = texts.filter((text) => text.startsWith(user.name));
    assert.deepEqual(own, linesOf(user), `${user.name}'s messages are in the order of writing`);
  }
  assert.deepEqual(await alarms.jsonValue(), []);
  assert.notEqual(await cluster.leader(), leader);
});
