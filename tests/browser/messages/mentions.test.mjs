// Groups, the mentions of several people, and what the writer learns when a mention reaches no one.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { request } from "../src/requests.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [390, 844], desktop: [1440, 900] };

const { users } = await setUp({ users: ["Olga", "Ben", "Carl"] });
const [olga, ben, carl] = users;

const notices = (person) => person.id("mention-notice-text");
const offered = (name) => olga.id("completion").locator(`[data-name="${name}"]`);
const inGroup = (name) => olga.id("group-people").locator(`[data-person="${name}"]`);

/** A request of this person's session, behind the back of the page. */
function api(person, method, path, fields) {
  return person.page.evaluate(
    async ([method, path, fields]) => {
      const ms = Date.now().toString(16).padStart(12, "0");
      const cid = `${ms.slice(0, 8)}-${ms.slice(8)}-7${crypto.randomUUID().slice(15)}`;
      const body = fields && JSON.stringify({ cid, ...fields });
      const response = await fetch(`api/v1${path}`, {
        method,
        body,
        headers: { "Content-Type": "application/json" },
      });
      if (!response.ok) throw new Error(await response.text());
      return response.json().catch(() => undefined);
    },
    [method, path, fields],
  );
}

async function idOf(name) {
  return (await api(olga, "GET", "/people")).people.find((person) => person.name === name).id;
}

async function dismiss(person) {
  await person.id("mention-notice").getByRole("button", { name: "Close" }).click();
  await expect(notices(person)).toHaveCount(0);
}

test("creates a group, refuses a taken name, and adds and removes members", async () => {
  await olga.id("administration").click();
  await olga.id("open-groups").click();
  await olga.id("group-new").click();
  await olga.page.keyboard.type("ben\n");
  await expect(olga.id("group-name-hint")).toContainText("already used by a person or group");
  await olga.id("group-name").fill("design");
  await olga.id("group-description").fill("Product and brand");
  await olga.id("group-save").click();
  await expect(olga.id("group-find")).toBeFocused();
  for (const name of ["Olga", "Ben", "Carl"]) {
    await olga.id("group-find").fill(name);
    await inGroup(name).getByRole("button", { name: "Add" }).click();
  }
  await expect(olga.id("group-count")).toHaveText("3 members");
  await olga.id("group-find").fill("");
  await inGroup("Olga").getByRole("button", { name: "Remove" }).click();
  await expect(olga.id("group-count")).toHaveText("2 members");
  await checkScreen(olga.page, "group-editor", SIZES);
  await olga.page.keyboard.press("Escape");
  await expect(olga.id("groups")).toContainText("2 members · Product and brand");
  await checkScreen(olga.page, "groups", SIZES);
  await olga.page.keyboard.press("Escape");
});

test("offers keywords and groups with the number of people whom they notify", async () => {
  await olga.createRoom("launch", { is_private: true });
  await request(olga, [{ t: "invite", room: "launch", user: await idOf("Ben") }]);
  await ben.enter("launch");
  await olga.id("composer").pressSequentially("@");
  for (const name of ["room", "here", "design"])
    await expect(offered(name)).toContainText("Notifies 1 person");
  await checkScreen(olga.page, "mention-completion", SIZES);
  await olga.id("composer").pressSequentially("every");
  await olga.id("composer").press("Tab");
  await olga.id("composer").pressSequentially("lunch\n");
  await expect(ben.message("@everyone lunch")).toHaveAttribute("data-calls-me", "true");
  await expect(olga.message("@everyone lunch")).toHaveAttribute("data-calls-me", "false");
});

test("adds a member of a group who is not in the room, and notifies them", async () => {
  await olga.send("@design the draft is ready");
  await expect(notices(olga)).toHaveText("Carl from @design isn't in this room and wasn't notified.");
  await checkScreen(olga.page, "mention-notice", SIZES);
  await expect(ben.message("the draft").getByTestId("mention")).toHaveAttribute("data-own", "true");
  await expect(notices(ben)).toHaveCount(0);

  await olga.id("mention-remedy").click();
  await expect(notices(olga)).toHaveCount(0);
  await expect
    .poll(async () => (await api(carl, "GET", "/mentions")).hits.filter((hit) => hit.unread).length)
    .toBe(1);
  await carl.enter("launch");
  await expect(carl.message("the draft"), "it did not call him").toHaveAttribute("data-calls-me", "false");
});

test("shows the members of a mentioned group, and their changes without a request", async () => {
  await ben.message("the draft").getByRole("button", { name: "@design" }).press("Enter");
  const members = ben.id("group-members").locator(".people-name");
  await expect(members).toHaveText(["Ben", "Carl"]);
  await checkScreen(ben.page, "group-members", SIZES);
  await ben.page.route("**/api/v1/people*", (route) => route.abort());
  await api(olga, "PATCH", "/me", { name: "Olga K" });
  await expect(ben.message("the draft")).toHaveAttribute("data-author", "Olga K");
  await api(olga, "PATCH", "/groups/1", { add: [await idOf("Olga K")] });
  await expect(members).toHaveText(["Ben", "Carl", "Olga K"]);
  await ben.page.unrouteAll();
  await ben.page.keyboard.press("Escape");
});

test("says that an edit notifies no one, and notifies on request", async () => {
  await olga.send("who has the key?");
  await olga.act("who has the key?", "edit");
  await olga.id("edit-field").fill("@Ben who has the key?");
  await olga.id("edit-field").press("Enter");
  await expect(notices(olga)).toHaveText("Edits notify no one, so @Ben may miss this.");
  await olga.id("mention-remedy").click();
  await ben.act("who has the key?", "reply");
  await expect(ben.id("panel-message").last()).toContainText("@Ben, please see the message above.");
});

test("tells the writer in the thread, and drops the notice with its message", async () => {
  await ben.page.keyboard.press("Escape");
  await ben.createRoom("quiet");
  await ben.send("plans");
  await ben.act("plans", "reply");
  await ben.id("reply-field").fill("@Carl look");
  await ben.id("reply-field").press("Enter");
  await expect(notices(ben)).toHaveText("Carl isn't in this room and wasn't notified.");
  await expect(ben.page.locator("main").getByTestId("mention-notice")).toHaveCount(0);
  const seq = Number(await ben.id("panel-message").last().getAttribute("data-seq"));
  await request(ben, [{ t: "delete", room: "quiet", seq }]);
  await expect(notices(ben)).toHaveCount(0);
  await ben.page.keyboard.press("Escape");
});

test("tells the writer of a message from the outbox, in whichever room is open", async () => {
  await ben.context.setOffline(true);
  await ben.send("@Carl from the train");
  await ben.enter("general");
  await ben.context.setOffline(false);
  await ben.page.locator(".toast", { hasText: "Your message in #quiet: Carl isn't in this room" }).waitFor();
  await ben.enter("quiet");
  await request(ben, [{ t: "invite", room: "quiet", user: await idOf("Carl") }]);
  await expect(notices(ben)).toHaveText("Carl joined after your message and wasn't notified.");
  await dismiss(ben);
});

test("reports @here with nobody online, and highlights it for nobody who is away", async () => {
  await carl.send("/away");
  await ben.id("composer").pressSequentially("@here");
  await expect(ben.id("completion")).toContainText("Notifies no one");
  await ben.send("@here anyone?");
  await expect(notices(ben)).toHaveText("@here notified no one: nobody else in this room is online.");
  await dismiss(ben);
  await carl.enter("quiet");
  await expect(carl.message("anyone?").getByTestId("mention")).toHaveAttribute("data-own", "false");
});

test("offers no button to a guest or in a direct room, and knows of a deactivation at once", async () => {
  await api(olga, "PATCH", `/people/${await idOf("Carl")}`, { role: "guest" });
  await carl.page.reload();
  await carl.send("@Olga K hello");
  await expect(notices(carl)).toHaveText("Olga K isn't in this room and wasn't notified.");
  await expect(carl.id("mention-remedy")).toHaveCount(0);

  await request(olga, [{ t: "direct", people: [await idOf("Ben")] }]);
  await olga.enter("Ben");
  await olga.send("ask @Carl");
  await expect(notices(olga)).toHaveText("Carl (guest) isn't in this conversation and wasn't notified.");
  await expect(olga.id("mention-remedy")).toHaveCount(0);
  await dismiss(olga);

  await api(olga, "PATCH", `/people/${await idOf("Ben")}`, { active: false });
  await olga.id("nobody-reads").waitFor();
  await olga.enter("launch");
  await olga.chooseLanguage("de");
  await olga.send("@Ben noch da?");
  await expect(notices(olga)).toHaveText("Ben ist deaktiviert und wurde nicht benachrichtigt.");
  await olga.chooseLanguage("en");
});

test("finds, renames and deletes one of 200 groups, and refuses another", async () => {
  const names = Array.from({ length: 199 }, (_, index) => `a-team-${index}`);
  await Promise.all(names.map((name) => api(olga, "POST", "/groups", { name })));
  await olga.id("administration").click();
  await olga.id("open-groups").click();
  await expect(olga.id("hidden-count")).toContainText("100");
  await olga.id("group-new").click();
  await olga.page.getByText("A team can have up to 200 groups.").first().waitFor();
  await olga.id("groups-find").fill("des");
  await olga.id("group-edit").click();
  await olga.id("group-name").fill("designers");
  await olga.id("group-save").click();
  await olga.page.getByRole("heading", { name: "@designers" }).waitFor();
  await olga.page.keyboard.press("Escape");
  await olga.id("group-delete").click();
  await olga.id("confirm").click();
  await expect(olga.id("groups").locator("li")).toHaveCount(0);
  assert.equal((await api(olga, "GET", "/groups")).groups.length, 199);
  await olga.id("open-audit").click();
  await expect(olga.id("audit-entry").first()).toContainText("Olga K deleted the group @designers");
});
