// Sign-ins through a provider and a directory, whose first gateway is killed in the middle.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";

import { DIRECTORY_PASSWORD, Directory, needDirectory } from "../../support/servers/directory.mjs";
import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { testWith } from "../../support/not-run.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { addApp, enterCode, enterPassword, expectSignedIn, signOut } from "../src/sign-in-steps.mjs";
import { setUpTeam } from "../src/sign-in-team.mjs";

await needDirectory();
const provider = await OpenIdProvider.start({ accounts: { ann: { name: "Ann" }, ben: { name: "Ben" } } });
const directory = await Directory.start({ people: { cat: {}, dan: {}, eve: {} } });
after(async () => {
  provider.stop();
  await directory.stop();
});
const team = await setUpTeam();
provider.allow(team.url);

before(async () => {
  await team.signUpOwner();
  for (const server of [provider, directory]) {
    await api(team.owner, "POST", "/providers", { provider: server.settings() });
  }
});

/** The accounts whose name is this one, with or without a number. @param {string} name */
async function accountsOf(name) {
  const { people } = await api(team.owner, "GET", "/people");
  return people.map((one) => one.name).filter((one) => one.startsWith(name));
}

test("one gateway sends the browser to the provider, and the other takes it back", async (t) => {
  const ann = await team.visit(t);
  await ann.id("sign-in-provider").click();
  await ann.id("provider-login").waitFor();
  await team.killFirstGateway(t);
  await provider.signIn(ann.page, "ann");
  await expectSignedIn(ann, "Ann");
  await ann.send("Through the second gateway");
  await team.owner.sees("Through the second gateway");
});

test("a gateway dies while it asks the provider, and the button works again at the other", async (t) => {
  t.after(() => provider.behave());
  const ben = await team.visit(t);
  await ben.id("sign-in-provider").click();
  provider.hang("token");
  await ben.id("provider-login").fill("ben");
  await ben.id("provider-allow").click({ noWaitAfter: true });
  await expect.poll(() => provider.hanging).toBeGreaterThan(0);
  await team.killFirstGateway(t);
  // The tab shows the browser's own page for a lost connection.
  await ben.page.close();
  provider.behave();

  ben.page = await ben.context.newPage();
  await ben.page.goto(team.url);
  await ben.id("sign-in-provider").click();
  await expectSignedIn(ben, "Ben");
  assert.deepEqual(await accountsOf("Ben"), ["Ben"]);
});

test("a gateway dies while it asks the directory, and the other one signs in", async (t) => {
  const cat = await team.visit(t);
  t.after(() => directory.resume());
  directory.pause();
  await Promise.all([cat.page.waitForRequest(/\/sign-in$/), enterPassword(cat, "cat", DIRECTORY_PASSWORD)]);
  await team.killFirstGateway(t);
  directory.resume();
  await expectSignedIn(cat, "cat");
});

test("a gateway dies after it has created the account of an entry, and there is only one", async (t) => {
  const dan = await team.visit(t);
  await team.loseAnswer(t, "/sign-in", async () => {
    await enterPassword(dan, "dan", DIRECTORY_PASSWORD);
    await expectSignedIn(dan, "dan");
  });
  assert.deepEqual(await accountsOf("dan"), ["dan"]);
});

testWith("oathtool", "the directory's password goes to one gateway, and the code to the other", async (t) => {
  const eve = await team.visit(t);
  await enterPassword(eve, "eve", DIRECTORY_PASSWORD);
  const { app } = await addApp(eve);
  await signOut(eve);
  await enterPassword(eve, "eve", DIRECTORY_PASSWORD);
  await eve.id("proof-code").waitFor();
  await team.killFirstGateway(t);
  await enterCode(eve, await app.next());
  await expectSignedIn(eve, "eve");
});
