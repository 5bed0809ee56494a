// A bot for Slack asks with a button, and answers the click. messages/blocks.test.mjs has the details.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";
import { actions, button, SocketBot, section } from "../src/socket-bot.mjs";

const { cluster, signUp } = await setUp();

test("clicks the button of a bot, which changes its message and answers privately", async (t) => {
  const ada = await signUp(t, "Ada");
  const bot = await SocketBot.create(ada, cluster, "Deploy");
  const channel = await bot.invitedBy(ada);
  await bot.connect(t);
  const blocks = [section("Ship *version 7*?"), actions(button("Approve", { style: "primary" }))];
  await bot.ok("chat.postMessage", { channel, text: "Ship?", blocks });

  await ada.message("version 7").getByRole("button", { name: "Approve" }).click();
  const click = await bot.next();
  assert.equal(click.actions[0].action_id, "Approve");
  await click.respond({
    replace_original: true,
    text: "Approved",
    blocks: [section("Version 7 is approved")],
  });
  await click.respond({ text: "Thank you, Ada" });
  await expect(ada.id("blocks")).toHaveText("Version 7 is approved");
  await expect(ada.id("private-note")).toContainText("Thank you, Ada");
});
