// A new user in a cluster that `chatterbox demo` has filled with sample data.

import assert from "node:assert/strict";
import { test } from "node:test";

import { findings } from "../src/axe.mjs";
import { Person } from "../src/page.mjs";
import { setUp } from "../src/setup.mjs";

// No users yet: the first account of a cluster becomes its owner.
const { browser, cluster, users } = await setUp();

test("creates the sample data once", async () => {
  const first = await cluster.demo();
  assert.match(first, /\d+ messages from 5 people in #launch, #incidents, #tea-kitchen/);
  assert.match(first, /Mira is the owner/);
  const second = await cluster.demo();
  assert.match(second, /nothing was changed/);
  assert.doesNotMatch(second, /is the owner/);
  assert.equal(/password of all: (\S+)/.exec(second)[1], /password of all: (\S+)/.exec(first)[1]);
});

test("refuses to run from another machine", async () => {
  await assert.rejects(cluster.demo("elsewhere"), /the name `Mira` is taken/);
});

test("shows a new user rooms with messages, reactions and pins", async () => {
  const newcomer = await Person.open(browser, cluster, "Newcomer");
  users.push(newcomer);
  for (const room of ["launch", "incidents", "tea-kitchen"]) await newcomer.joinRoom(room);
  await newcomer.enter("launch");
  await newcomer.sees("Restore: worked twice, 3 min 12 s and 3 min 5 s.");
  await newcomer.sees("we ship on Thursday at 10:00");
  const texts = (await newcomer.messages()).map((message) => message.text);
  assert.equal(texts.filter((text) => text.includes("What's left?")).length, 1, "once");
  assert.ok((await newcomer.page.locator('[data-testid="reaction"]').count()) > 0);
  await newcomer.id("show-pins").click();
  await newcomer.id("pins").filter({ hasText: "Decision:" }).waitFor();
  await newcomer.page.keyboard.press("Escape");
  assert.deepEqual(await findings(newcomer.page), []);
});

test("prints the password of the sample users", async () => {
  const password = /password of all: (\S+)/.exec(await cluster.demo())[1];
  const status = await users[0].page.evaluate(async (secret) => {
    const answer = await fetch("/api/v1/sign-in", {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify({
        cid: "019aaf3e-6b7c-7a00-8000-000000000001",
        name: "Jonas",
        password: secret,
      }),
    });
    return answer.status;
  }, password);
  assert.equal(status, 200);
});
