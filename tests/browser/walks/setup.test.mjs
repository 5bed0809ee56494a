// A new server that is not a trial: the setup link creates the owner, who invites a colleague.

import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { setUp } from "../src/setup.mjs";

const { browser, cluster, users } = await setUp({ cluster: { trial: false } });

async function visit(address, context) {
  const person = await Person.visit(browser, cluster, address, context);
  users.push(person);
  return person;
}

async function signUp(person, name) {
  await person.id("sign-up-name").fill(name);
  await person.id("sign-up-password").fill(PASSWORD);
  await person.id("sign-up-submit").click();
}

test("leads from the setup link to a chat with an invited colleague", async () => {
  const olga = await visit(cluster.url, { permissions: ["clipboard-read", "clipboard-write"] });
  await expect(olga.id("not-set-up")).toContainText("chatterbox setup-link");
  await expect(olga.page.locator("form")).toHaveCount(0);

  await olga.page.goto(`${cluster.url}/#/invitation/${await cluster.setupSecret()}`);
  await expect(olga.id("sign-up-lead")).toContainText("you'll be the team's owner");
  await signUp(olga, "Olga");
  await olga.id("welcome-copy").click();
  await olga.id("toast").filter({ hasText: "Link copied" }).waitFor();

  const ben = await visit(cluster.url);
  await expect(ben.id("sign-up-note")).toContainText("You need an invitation link");
  await ben.page.goto(await olga.page.evaluate(() => navigator.clipboard.readText()));
  await signUp(ben, "Ben");
  await ben.send("Hello Olga");
  await olga.sees("Hello Olga");
});
