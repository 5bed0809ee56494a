// A direct message that waits through a restore reaches its addressee or nobody.

import assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import { test } from "node:test";

import { Client } from "../../support/client.mjs";
import { PASSWORD } from "../../support/credentials.mjs";
import { expect } from "../../support/expect.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({ users: ["ann"] });
const [ann] = users;
const backup = `${cluster.data}-backup`;

async function signedIn(name) {
  const client = new Client(cluster.url, { retries: true });
  assert.equal(await client.signIn(name, PASSWORD), "signed_in");
  return client;
}

async function openDirect(client, text) {
  const { room } = await client.ok("POST", "/direct-rooms", { people: [(await client.person("ann")).id] });
  await client.post({ id: room }, text);
  return { id: room };
}

async function directTexts(client) {
  const rooms = (await client.rooms()).filter(({ kind }) => kind === "direct");
  return (await Promise.all(rooms.map((room) => client.texts(room)))).flat();
}

test("a waiting direct message does not reach whoever starts the next conversation", async (t) => {
  t.after(() => rm(backup, { recursive: true, force: true }));
  const signUp = (name) => new Client(cluster.url).signUp(name);
  const [ben, dan] = [await signUp("ben"), await signUp("dan"), await signUp("cat")];
  await openDirect(dan, "in the backup");
  await cluster.ctl("backup", backup);
  await openDirect(ben, "not in the backup");
  await ann.enter("dan");
  await ann.enter("ben");

  await cluster.ctl("down");
  await ann.page.context().setOffline(true);
  await ann.send("for ben");
  await ann.room("dan").click();
  await ann.sees("in the backup");
  await ann.send("for dan");
  await rm(cluster.data, { recursive: true });
  await cluster.ctl("restore", backup, "--port", String(cluster.port));
  await cluster.ctl("up", "--port", String(cluster.port));
  const cat = await signedIn("cat");
  await openDirect(cat, "from cat");

  await ann.page.context().setOffline(false);
  await ann.id("sign-in-name").fill("ann", { timeout: 45_000 });
  await ann.id("sign-in-password").fill(PASSWORD);
  await ann.id("sign-in-submit").click();
  const restoredDan = await signedIn("dan");
  await expect.poll(() => directTexts(restoredDan)).toEqual(["in the backup", "for dan"]);
  await ann.enter("cat");
  await ann.send("for cat");
  await expect.poll(() => directTexts(cat)).toEqual(["from cat", "for cat"]);
  // Its conversation is gone, but she can still copy it.
  await ann.id("not-sent").click();
  await expect(ann.id("unsent-text")).toHaveText("for ben");
  await checkScreen(ann.page, "not-sent");
  await ann.id("dismiss").click();
  await expect(ann.id("not-sent")).toHaveCount(0);
});
