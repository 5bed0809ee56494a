// The composer completes names, keeps drafts on the device, and works without a connection.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

// Bob has not written anything, so the page knows him only from the list of members.
const { cluster, users } = await setUp({ users: ["alice", "Bob Baker"] });
const [alice, bob] = users;

const suggestions = (person) =>
  person.id("completion").locator("[role=option]").evaluateAll((nodes) =>
    nodes.map((node) => node.dataset.name),
  );

async function type(person, keys) {
  await person.id("composer").focus();
  await person.page.keyboard.type(keys);
}

test("suggests people for @, rooms for # and emoji for :, accepted by Tab or Enter", async () => {
  await type(alice, "hello @ba");
  await alice.id("completion").locator('[data-name="Bob Baker"]').waitFor();
  await alice.page.keyboard.press("Tab");
  await expect(alice.id("composer")).toHaveValue("hello @Bob Baker ");

  await alice.page.keyboard.type("see #gen");
  assert.deepEqual(await suggestions(alice), ["general"]);
  await alice.page.keyboard.press("Enter");
  await expect(alice.id("composer")).toHaveValue("hello @Bob Baker see #general ");

  await alice.page.keyboard.type(":tad");
  await alice.id("completion").locator('[data-name="tada"]').waitFor();
  await alice.id("completion").locator('[data-name="tada"]').click();
  await expect(alice.id("composer")).toHaveValue("hello @Bob Baker see #general 🎉 ");
  await alice.page.keyboard.press("Enter");
  await bob.sees("🎉");
  await bob.send("I am here");
  await alice.sees("I am here");
  await expect(alice.id("composer"), "Enter sends if the list is closed").toHaveValue("");
});

test("selects suggestions by arrow keys, and closes the list with Escape", async () => {
  await type(alice, "@");
  await alice.id("completion").waitFor();
  const all = await suggestions(alice);
  assert.deepEqual([...all].sort(), ["Bob Baker", "alice", "here", "room"]);
  await alice.page.keyboard.press("ArrowDown");
  const selected = alice.id("completion").locator('[aria-selected="true"]');
  await expect(selected).toHaveAttribute("data-name", all[1]);
  assert.equal(
    await alice.id("composer").getAttribute("aria-activedescendant"),
    await selected.getAttribute("id"),
  );
  await alice.page.keyboard.press("Escape");
  await expect(alice.id("completion")).toHaveCount(0);
  await expect(alice.id("composer")).toHaveValue("@");
  await alice.id("composer").fill("");
  // An e-mail address contains no mention.
  await type(alice, "me@al");
  await expect(alice.id("completion")).toHaveCount(0);
  await alice.id("composer").fill("");
});

test("sends a completely typed name with one Enter", async () => {
  await type(alice, "for #general");
  assert.deepEqual(await suggestions(alice), ["general"]);
  await alice.page.keyboard.press("Enter");
  await bob.sees("for #general");
  await expect(alice.id("composer")).toHaveValue("");
});

test("does not send while an input method composes text", async () => {
  const before = (await alice.messages()).length;
  await alice.id("composer").fill("にほん");
  await alice.id("composer").evaluate((field) => {
    const press = { key: "Enter", bubbles: true, cancelable: true };
    field.dispatchEvent(new KeyboardEvent("keydown", { ...press, isComposing: true }));
    field.dispatchEvent(new KeyboardEvent("keydown", { ...press, keyCode: 229 }));
  });
  assert.equal((await alice.messages()).length, before);
  await expect(alice.id("composer")).toHaveValue("にほん");
  await alice.id("composer").fill("");
});

test("keeps a draft per room, also after a reload", async () => {
  await alice.id("composer").fill("for general");
  await alice.createRoom("plans");
  await expect(alice.id("composer")).toHaveValue("");
  await alice.id("composer").fill("for plans");
  await alice.enter("general");
  await expect(alice.id("composer")).toHaveValue("for general");
  await alice.page.reload();
  await alice.id("composer").waitFor();
  await alice.enter("plans");
  await expect(alice.id("composer")).toHaveValue("for plans");
  await alice.enter("general");
  await expect(alice.id("composer")).toHaveValue("for general");
  await alice.id("composer").fill("");
});

test("works without a gateway, and still completes names", async () => {
  await cluster.pause("gateway-1");
  await type(alice, "offline @Bo");
  await alice.id("completion").locator('[data-name="Bob Baker"]').waitFor();
  assert.equal(await alice.id("composer").isEditable(), true);
  await alice.page.keyboard.press("Escape");
  await alice.page.keyboard.press("Enter");
  await alice.sees("offline @Bo");
  await cluster.resume("gateway-1");
  await bob.sees("offline @Bo", 40_000);
});
