// Two real tabs of one user: nothing that was typed is lost, and a sent text is cleared in both.

import { beforeEach, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { Person } from "../src/page.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({ users: ["alice"] });
const [alice] = users;

await alice.send("Lunch on Monday?");
await alice.committed(1);

const tabs = [];

/** Opens a further tab in the same room. */
async function openTab() {
  const page = await alice.context.newPage();
  await page.goto(alice.page.url());
  await page.getByTestId("composer").waitFor();
  tabs.push(page);
  return page;
}

const field = (page) => page.getByTestId("composer");

const shows = (page, text) => expect(field(page)).toHaveValue(text);

async function reload(page) {
  await page.reload();
  await field(page).waitFor();
}

beforeEach(async () => {
  for (const page of tabs.splice(0)) await page.close();
  for (let left = 5; left > 0 && (await field(alice.page).evaluate(({ value }) => value)) !== ""; left -= 1) {
    await field(alice.page).fill("");
    await reload(alice.page);
  }
});

test("keeps the texts of two tabs apart, and clears only what was sent", async () => {
  const second = await openTab();
  await field(alice.page).pressSequentially("a long draft");
  await field(second).pressSequentially("ok");
  await field(second).press("Enter");
  await alice.sees("ok");
  await shows(alice.page, "a long draft");
  await field(second).pressSequentially("another one");
  for (const page of [alice.page, second]) await reload(page);
  await shows(alice.page, "a long draft");
  await shows(second, "another one");
  await field(second).fill("");
});

test("keeps a draft that is replaced in a tab which was opened later", async () => {
  await field(alice.page).pressSequentially("a long draft");
  const second = await openTab();
  await shows(second, "a long draft");
  await field(second).fill("yes");
  await field(second).press("Enter");
  await alice.sees("yes");
  await shows(alice.page, "a long draft");
  await reload(alice.page);
  await shows(alice.page, "a long draft");
});

test("continues a draft in another tab, and clears it in both when it is sent", async () => {
  await field(alice.page).pressSequentially("See you");
  const second = await openTab();
  await field(second).press("End");
  await field(second).pressSequentially(" at two");
  await shows(alice.page, "See you at two");
  await field(second).press("Enter");
  await alice.sees("See you at two");
  await shows(alice.page, "");
  await reload(alice.page);
  await shows(alice.page, "");
});

test("keeps a draft of a closed tab", async () => {
  const second = await openTab();
  await field(second).pressSequentially("from a closed tab");
  await second.close();
  await reload(alice.page);
  await shows(alice.page, "from a closed tab");
});

test("keeps an edit and a reply in each of two tabs", async () => {
  const second = await openTab();
  const open = (page, action) =>
    Object.assign(new Person(), { page }).act("Lunch on Monday?", action);
  for (const [action, id] of [["edit", "edit-field"], ["reply", "reply-field"]]) {
    for (const [page, text] of [[alice.page, "Lunch on Tuesday"], [second, "No lunch"]]) {
      await open(page, action);
      await page.getByTestId(id).fill(text);
      await page.keyboard.press("Escape");
      await page.getByTestId(id).waitFor({ state: "detached" });
    }
    if (action === "reply") await alice.id("reply-draft").waitFor();
    for (const [page, text] of [[alice.page, "Lunch on Tuesday"], [second, "No lunch"]]) {
      await open(page, action);
      await expect(page.getByTestId(id)).toHaveValue(text);
      await page.getByTestId(id).fill("");
      await page.keyboard.press("Escape");
    }
  }
});
