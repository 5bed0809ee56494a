// Dragging a room between the sections of the sidebar.

import assert from "node:assert/strict";
import { before, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { api } from "../src/http.mjs";
import { numbered, request } from "../src/requests.mjs";
import { saveForReview } from "../src/screens.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({ users: [["Ann", { reducedMotion: "reduce" }]] });
const [ann] = users;
const { mouse } = ann.page;

const section = (name) => ann.id("room-list").getByRole("region", { name, exact: true });
const roomsIn = (name) => section(name).locator(".room-item .room-item-name");
const label = ann.page.locator(".dragged-room");
const highlighted = ann.page.locator("[data-drop-target] h2");

async function moveOver(element) {
  const { x, y, height } = await element.boundingBox();
  await mouse.move(x + 80, y + height / 2, { steps: 3 });
}

async function pickUp(room) {
  await ann.room(room).hover({ position: { x: 40, y: 15 } });
  await mouse.down();
  await moveOver(ann.room(room));
  await expect(label).toHaveText(`#${room}`);
  await section("Favourites").waitFor();
}

async function drag(room, target, destination = target) {
  await pickUp(room);
  await moveOver(section(target).getByRole("heading"));
  await expect(highlighted).toHaveText(destination);
  await mouse.up();
  await expect(label).toHaveCount(0);
}

before(async () => {
  await request(ann, [{ t: "create", name: "plans" }]);
  await api(ann, "PUT", "/me/sections", { sections: [{ name: "Work", rooms: [] }] });
  await section("Work").waitFor();
  await ann.room("plans").waitFor();
});

test("drags a room into an empty section, into and out of Favourites, and back to Rooms", async () => {
  await drag("plans", "Work");
  await expect(roomsIn("Work")).toHaveText(["plans"]);
  await expect(section("Favourites")).toHaveCount(0);
  await drag("plans", "Favourites");
  await expect(roomsIn("Favourites")).toHaveText(["plans"]);
  await drag("plans", "Direct messages", "Rooms");
  await expect(roomsIn("Rooms")).toHaveText(["general", "plans"]);
  assert.deepEqual(await api(ann, "GET", "/me/sections"), { sections: [{ name: "Work", rooms: [] }] });
  await ann.opened("general");
});

test("Esc, a drop outside of the list and a drop on the room's own section change nothing", async () => {
  await pickUp("plans");
  await moveOver(section("Work"));
  await expect(highlighted).toHaveText("Work");
  await saveForReview(ann.page, "drag-room-desktop");
  await ann.page.keyboard.press("Escape");
  await expect(label.or(highlighted)).toHaveCount(0);
  await moveOver(section("Work"));
  await moveOver(ann.room("plans"));
  await mouse.up();
  for (const place of [ann.id("composer"), ann.room("plans")]) {
    await pickUp("plans");
    await moveOver(place);
    await expect(highlighted).toHaveCount(0);
    await mouse.up();
  }
  // Changes are sent in order, so an unwanted one would arrive before this one.
  await drag("general", "Work");
  await expect(roomsIn("Work")).toHaveText(["general"]);
  await ann.opened("general");
  await ann.room("plans").click();
  await ann.opened("plans");
});

test("says why a room cannot move while offline", async () => {
  await ann.context.setOffline(true);
  await drag("plans", "Work");
  await expect(ann.id("toast")).toContainText("Can't reach the server");
  await ann.context.setOffline(false);
  await expect(ann.id("banner")).toHaveAttribute("data-kind", "back");
  await expect(roomsIn("Rooms")).toHaveText(["plans"]);
});

test("scrolls a long list to a collapsed section, which takes the room and stays collapsed", async () => {
  await section("Work").getByTestId("section-toggle").click();
  await request(
    ann,
    numbered("", 12).map((number) => ({ t: "create", name: `room-${number.trim()}` })),
  );
  await ann.page.setViewportSize({ width: 1280, height: 500 });
  await pickUp("room-12");
  await expect(section("Work")).not.toBeInViewport();
  await moveOver(ann.id("open-palette"));
  await expect(ann.id("list-unread")).toBeInViewport({ ratio: 1 });
  await ann.page.setViewportSize({ width: 1280, height: 800 });
  await moveOver(section("Work"));
  await expect(highlighted).toHaveText("Work");
  await mouse.up();
  await expect(ann.room("room-12")).toHaveCount(0);
  await section("Work").getByTestId("section-toggle").click();
  await expect(roomsIn("Work")).toHaveText(["general", "room-12"]);
});
