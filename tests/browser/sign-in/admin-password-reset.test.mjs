// Who may see a password reset link, and the confirmation of changes that give access to an account.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { MovedClock } from "../../support/moved-clock.mjs";
import { managePerson, openPeople, personRow } from "../src/administration.mjs";
import { api } from "../src/http.mjs";
import { PASSWORD } from "../src/page.mjs";
import { checkScreen } from "../src/screens.mjs";
import { closeDialogs, expectSignedIn } from "../src/sign-in-steps.mjs";
import { setUpTeam } from "../src/sign-in-team.mjs";

const clock = await MovedClock.create();
const team = await setUpTeam({ mail: true, env: clock.env });
let ada;
let ben;

before(async () => {
  await team.signUpOwner();
  ada = await team.signUp(undefined, "ada");
  ben = await team.signUp(undefined, "ben");
});

async function confirmByPassword(person) {
  await person.id("proof-password").fill(PASSWORD);
  await person.id("proof-password").press("Enter");
}

test("asks the owner for their password before it appoints an admin", async () => {
  clock.advance(11);
  await openPeople(team.owner);
  const role = personRow(team.owner, "ada").getByTestId("account-role");
  await role.selectOption("admin");
  await team.owner.id("confirm-session").waitFor();
  await expect(role).toHaveValue("member");
  await confirmByPassword(team.owner);
  await expect(role).toHaveValue("admin");
});

test("sends an admin to an owner if the account has no email address", async () => {
  await managePerson(ada, "ben", "sign-in");
  await expect(ada.id("person-reset")).toContainText("no confirmed email address. Ask an owner");
  await expect(ada.id("person-reset").locator("button, input")).toHaveCount(0);
  await closeDialogs(ada);
});

test("lets an admin email a link, but not see it or disable the password", async (t) => {
  await api(ben, "POST", "/me/confirm", { password: PASSWORD });
  await api(ben, "PUT", "/me/email", { email: "ben@example.org", language: "en" });
  assert.equal((await fetch(await team.mailedLink("ben@example.org"), { method: "POST" })).status, 200);
  await managePerson(ada, "ben", "sign-in");
  await expect(ada.id("person-reset").locator("button, input")).toHaveText(["Email a reset link"]);
  await checkScreen(ada.page, "person-reset-admin");
  await ada.id("person-mail-link").click();
  await confirmByPassword(ada);
  await ada.id("toast").filter({ hasText: "Reset link sent to ben@example.org" }).waitFor();
  await expect(ada.id("person-link")).toHaveCount(0);

  const visitor = await team.visit(t, { address: await team.mailedLink("ben@example.org") });
  await visitor.id("link-password").fill("a brand new sentence");
  await visitor.id("link-submit").click();
  await expectSignedIn(visitor, "ben");
});

test("offers an owner both ways, and keeps the password until the owner has confirmed", async () => {
  const { owner } = team;
  const signIn = () => api(ben, "POST", "/sign-in", { name: "ben", password: "a brand new sentence" });
  clock.advance(11);
  await managePerson(owner, "ben", "sign-in");
  await expect(owner.id("person-reset").getByRole("button")).toHaveText([
    "Email a reset link",
    "Create reset link",
  ]);
  await checkScreen(owner.page, "person-reset-owner");
  await owner.id("person-stop-password").check();
  await owner.id("person-make-link").click();
  await owner.id("confirm-session").waitFor();
  await signIn();
  await confirmByPassword(owner);
  await expect(owner.id("person-link")).toHaveValue(/#\/password\//);
  await assert.rejects(signIn(), /wrong_credentials/);
});
