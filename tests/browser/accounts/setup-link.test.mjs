// What a visitor is told about a setup link that is valid, invalid or used.

import { test } from "node:test";

import { newSecret } from "../../support/credentials.mjs";
import { expect } from "../../support/expect.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({ cluster: { trial: false } });

async function open(t, secret) {
  const visitor = await Person.visit(browser, cluster, `${cluster.url}/#/invitation/${secret}`);
  users.push(visitor);
  t.after(() => visitor.close());
  await visitor.page.getByRole("heading").first().waitFor();
  return visitor;
}

test("says how to replace an invalid link, and offers no form", async (t) => {
  const visitor = await open(t, newSecret());
  await expect(visitor.id("not-set-up")).toContainText(/expired or is incomplete.*chatterbox setup-link/);
  await expect(visitor.page.locator("form")).toHaveCount(0);
  await checkScreen(visitor.page, "not-set-up");
});

test("creates one owner, and tells the holder of another link to sign in", async (t) => {
  const olga = await open(t, await cluster.setupSecret());
  const late = await open(t, await cluster.setupSecret());
  await expect(olga.page.getByRole("heading")).toHaveText("Create the owner's account");
  await expect(olga.id("sign-up-turn")).toHaveCount(0);
  await checkScreen(olga.page, "setup-link");
  for (const [person, name, result] of [
    [olga, "Olga", "welcome"],
    [late, "Ben", "invitation-dead"],
  ]) {
    await person.id("sign-up-name").fill(name);
    await person.id("sign-up-password").fill(PASSWORD);
    await person.id("sign-up-submit").click();
    await person.id(result).waitFor();
  }
  await expect(late.id("invitation-dead")).toContainText("Sign in if you have an account");
  await expect(late.id("dead-sign-up")).toHaveCount(0);
  await late.id("dead-sign-in").click();
  await late.id("sign-in-name").waitFor();
});
