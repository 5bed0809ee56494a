// The welcome of a new colleague: as a member and as a guest. See sign-in/welcome.test.mjs for SSO.

import { before, test } from "node:test";

import { Client } from "../../support/client.mjs";
import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { PASSWORD, Person } from "../src/page.mjs";
import { numbered, request, sendAll } from "../src/requests.mjs";
import { checkScreen } from "../src/screens.mjs";
import { settle } from "../src/settle.mjs";
import { setUp } from "../src/setup.mjs";

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

const { browser, cluster, users, signUp } = await setUp({ users: ["Olga"] });
const [olga] = users;

before(async () => {
  await api(olga, "PATCH", "/settings", { team: "Harbour" });
  await request(
    olga,
    ["design", "lunch", "releases"].map((name) => ({ t: "create", name })),
  );
  await request(olga, [{ t: "topic", room: "design", topic: "Sketches, reviews and the new style guide" }]);
  await sendAll(olga, "general", numbered("Earlier message", 30));
});

async function visit(t, address) {
  const person = await Person.visit(browser, cluster, address);
  users.push(person);
  t.after(() => person.close());
  return person;
}

async function expectNoWelcome(person) {
  await person.restart();
  await person.sees("Earlier message 30");
  await settle(person.page);
  await expect(person.id("member-welcome")).toHaveCount(0);
}

test("welcomes a colleague on a phone in a busy room, and joins rooms with one tap", async (t) => {
  const maya = await signUp(t, "Maya", { ...PHONE, keepsWelcome: true });
  const card = maya.id("member-welcome");
  await expect(card.getByRole("heading", { name: "Welcome to Harbour, Maya" })).toBeInViewport();
  await expect(maya.id("suggested-room")).toContainText(["#design Sketches", "#lunch", "#releases"]);
  await expect(maya.id("suggested-room").last()).toBeInViewport({ ratio: 1 });
  await expect(maya.message("Earlier message 30")).toBeInViewport();
  await card.getByRole("button", { name: "Join lunch" }).tap();
  await card.getByRole("button", { name: "Open lunch" }).waitFor();
  await checkScreen(maya.page, "member-welcome");
  await card.getByRole("button", { name: "Open lunch" }).tap();
  await maya.opened("lunch");
  await expect(card).toHaveCount(0);
  await maya.enter("general");
  await card.getByRole("button", { name: "Edit your profile" }).tap();
  await maya.id("account-title").waitFor();
});

test("stays after a reload until it is closed, and is not shown to the owner or on another device", async (t) => {
  const ben = await signUp(t, "Ben", { keepsWelcome: true });
  await ben.restart();
  await ben.id("member-welcome-hide").press("Enter");
  await expect(ben.id("composer")).toBeFocused();
  const laptop = await Person.signIn(browser, cluster, "Ben", PASSWORD);
  t.after(() => laptop.close());
  await laptop.id("composer").waitFor();
  for (const person of [ben, laptop, olga]) await expectNoWelcome(person);
});

test("tells a guest why there are no rooms to join", async (t) => {
  const { rooms } = await api(olga, "GET", "/rooms");
  const room = rooms.find(({ name }) => name === "design").id;
  const secret = "g".repeat(43);
  await api(olga, "POST", "/invitations", { secret, role: "guest", max_uses: 1, room });
  const guest = await visit(t, `${cluster.url}/#/invitation/${secret}`);
  await guest.id("sign-up-name").fill("Gus");
  await guest.id("sign-up-password").fill(PASSWORD);
  await guest.id("sign-up-submit").click();
  await expect(guest.id("member-welcome")).toContainText("You're a guest here");
  await expect(guest.id("member-welcome").getByRole("button", { name: /Join|Browse/ })).toHaveCount(0);
});

test("suggests the largest room of a team with hundreds of rooms", async (t) => {
  await request(
    olga,
    [...numbered("archive", 200).map((name) => name.replace(" ", "-")), "zoo"].map((name) => ({
      t: "create",
      name,
    })),
    8,
  );
  for (const name of ["Kim", "Lee", "Max"]) {
    const member = await new Client(cluster.url).signUp(name);
    await member.room("zoo");
  }
  const noor = await signUp(t, "Noor", { keepsWelcome: true });
  await expect(noor.id("suggested-room").first()).toContainText("#zoo");
});
