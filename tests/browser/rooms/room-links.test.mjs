// `#room` in messages and topics.

import { test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { checkScreen } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const SIZES = { phone: [390, 844], desktop: [1280, 800] };

const { users } = await setUp({ users: ["Olga", "Ben"] });
const [olga, ben] = users;

const linksIn = (text) => ben.message(text).getByTestId("mention-room");

async function createRoom(name, options) {
  await olga.createRoom(name, options);
  const room = Number(/rooms\/(\d+)/.exec(olga.page.url())[1]);
  await olga.enter("general");
  await olga.opened("general");
  return room;
}

test("suggests and links a public room that the user has not joined, but no private one", async () => {
  await createRoom("it-help");
  await createRoom("it-secrets", { is_private: true });
  await ben.id("composer").pressSequentially("Ask in #it");
  await expect(ben.id("completion").getByRole("option")).toHaveText([/it-help.*Not joined/]);
  await ben.page.keyboard.press("Enter");
  await ben.page.keyboard.type("or #it-secrets today");
  await ben.page.keyboard.press("Enter");
  await expect(linksIn("Ask in")).toHaveText(["#it-help"]);
  await linksIn("Ask in").click();
  await ben.id("join-other-room").waitFor();
  await ben.enter("general");
});

test("a link follows its room through a rename, also when another room takes the name", async () => {
  const first = await createRoom("launch");
  await olga.send("Before: #launch is open");
  await expect(linksIn("Before")).toHaveAttribute("href", `#/rooms/${first}`);
  await api(olga, "PUT", `/rooms/${first}/name`, { name: "launch-old" });
  const second = await createRoom("launch");
  await olga.send("After: #launch is open");
  await expect(linksIn("After")).toHaveAttribute("href", `#/rooms/${second}`);
  await ben.restart();
  await expect(linksIn("Before")).toHaveText("#launch-old");
  await expect(linksIn("Before")).toHaveAttribute("href", `#/rooms/${first}`);
  await expect(linksIn("After")).toHaveText("#launch");
});

test("a topic has its links in the header and in its notice", async () => {
  await olga.send("/topic Read [the handbook](https://example.org/handbook), then ask in #it-help please");
  for (const place of [ben.id("room-about"), ben.id("notice").last()])
    await expect(place.getByRole("link")).toHaveText(["the handbook", "#it-help"]);
  await checkScreen(ben.page, "room-links", SIZES);
});
