// How files and emoji look and are handled: cards, rows of pictures, previews, stopped uploads, the picker.

import assert from "node:assert/strict";
import { test } from "node:test";

import { findings } from "../src/axe.mjs";
import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

const { users } = await setUp({
  users: [
    ["alice", { serviceWorkers: "block" }],
    [
      "bob",
      {
        locale: "de-DE",
        viewport: { width: 390, height: 844 },
        hasTouch: true,
        isMobile: true,
        colorScheme: "dark",
        serviceWorkers: "block",
      },
    ],
  ],
});
const [alice, bob] = users;

/** Without a type, the page reports no size of a picture, like a program that posts by API. */
const file = (name, content) => ({
  name,
  mimeType: "application/octet-stream",
  buffer: Buffer.from(content),
});

async function picture(name, width, height) {
  const base64 = await alice.page.evaluate(
    (size) => {
      const canvas = Object.assign(document.createElement("canvas"), size);
      const context = canvas.getContext("2d");
      context.fillStyle = "teal";
      context.fillRect(0, 0, size.width, size.height);
      context.strokeStyle = "orange";
      context.lineWidth = 40;
      context.strokeRect(0, 0, size.width, size.height);
      return canvas.toDataURL().split(",")[1];
    },
    { width, height },
  );
  return file(name, Buffer.from(base64, "base64"));
}

async function post(text, files) {
  await alice.id("file-picker").setInputFiles(files);
  await expect(alice.id("attachment")).toHaveCount(files.length);
  await alice.send(text);
  await bob.sees(text);
}

function boxes(locator) {
  return locator.evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON()));
}

/** Holds the requests until the returned function is called. */
async function hold(pattern, method, { page } = alice) {
  let release;
  const released = new Promise((resolve) => {
    release = resolve;
  });
  await page.route(pattern, async (route) => {
    if (route.request().method() === method) await released;
    await route.continue();
  });
  return async () => {
    release();
    await page.unrouteAll({ behavior: "ignoreErrors" });
  };
}

function drop(target, name) {
  return target.evaluate((element, fileName) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(["text"], fileName));
    return element.dispatchEvent(new DragEvent("drop", { bubbles: true, cancelable: true, dataTransfer }));
  }, name);
}

test("shows equal cards, a sound once, and the end of a long name", async () => {
  await post("the papers", [
    file("plan.pdf", "%PDF-1.7\n"),
    file("Quarterly report of the harbour office, final and signed.xlsx", "PK\x03\x04"),
    file("list.csv", Buffer.from("Name;Größe\r\nMüller;180\r\n", "latin1")),
    file("memo.mp3", "ID3\x03\0\0\0\0\0\0"),
  ]);
  const message = alice.message("the papers");
  await expect(message.getByTestId("file-audio")).toHaveCount(1);
  await expect(message.getByText("memo.mp3")).toHaveCount(1);
  const sizes = (await boxes(message.getByTestId("file"))).map(({ width, height }) => `${width} ${height}`);
  assert.deepEqual(sizes, ["240 56", "240 56", "240 56", "488 56"]);
  const pdf = message.getByTitle("Open plan.pdf in a new tab");
  await expect(pdf).toHaveAttribute("target", "_blank");
  await expect(pdf).toHaveAttribute("href", /files\/[^/]+\/plan\.pdf$/);
  await expect(bob.page.getByText("signed.xlsx", { exact: true })).toBeInViewport({ ratio: 1 });
  await message.getByTestId("file-preview").click();
  await expect(message.getByTestId("file-text")).toHaveText("Name;Größe\nMüller;180");
  assert.deepEqual([...(await findings(alice.page)), ...(await findings(bob.page))], []);
  await alice.act("the papers", "reply");
  const inPanel = alice.id("side-panel").getByTestId("file");
  await expect(inPanel).toHaveCount(4);
  for (const card of await inPanel.all()) await expect(card).toHaveCSS("width", "240px");
  await alice.id("close-panel").click();
});

test("shows no preview of a file that only has the name of a text", async () => {
  await post("no text", [
    file("zeros.txt", Buffer.concat([Buffer.from("text ".repeat(250)), Buffer.alloc(2000, 1)])),
  ]);
  const message = alice.message("no text");
  await message.getByTestId("file-preview").click();
  await expect(message.getByRole("status")).toContainText("isn't text");
});

/** The size at which each image is drawn, after checking that no part of it is cut off. */
async function drawnSizes(person, text) {
  const sizes = [];
  for (const image of await person.message(text).getByTestId("file-image").locator("img").all()) {
    await image.scrollIntoViewIfNeeded();
    await expect(image).toHaveCSS("object-fit", "contain");
    await expect(image).toBeInViewport({ ratio: 0.99 });
    const size = await image.evaluate(async (element) => {
      await element.decode();
      await new Promise(requestAnimationFrame);
      const { clientWidth, clientHeight, naturalWidth, naturalHeight } = element;
      const scale = Math.min(clientWidth / naturalWidth, clientHeight / naturalHeight);
      return { width: Math.round(naturalWidth * scale), height: Math.round(naturalHeight * scale) };
    });
    sizes.push(size);
  }
  return sizes;
}

const SHAPES = { chart: [1400, 500], tall: [300, 1800], photo: [800, 600] };

async function postShapes(text, shapes, mimeType = "application/octet-stream") {
  const files = shapes.map(async (shape, index) => ({
    ...(await picture(`${shape}-${index}.png`, ...SHAPES[shape])),
    mimeType,
  }));
  await post(text, await Promise.all(files));
  for (const person of [alice, bob])
    await expect(person.message(text).getByTestId("file-image")).toHaveCount(shapes.length);
}

for (const shapes of [["chart"], ["chart", "chart", "tall"], ["chart", "tall", "photo", "photo"]])
  test(`shows images without a size whole, and moves nothing when they load: ${shapes}`, async () => {
    const text = `${shapes.length} without a size`;
    const releases = [await hold(/\?preview$/, "GET"), await hold(/\?preview$/, "GET", bob)];
    await postShapes(text, shapes);
    const layout = async (person) => {
      const all = await boxes(person.message(text).locator('[data-testid="files"], [data-image]'));
      return all.map(({ x, y, height }) => [x, y - all[0].y, height].map(Math.round));
    };
    const before = [await layout(alice), await layout(bob)];
    for (const release of releases) await release();
    const [[onDesktop], [onPhone]] = [await drawnSizes(alice, text), await drawnSizes(bob, text)];
    assert.deepEqual([await layout(alice), await layout(bob)], before);
    if (shapes.length > 3) return;
    assert.equal(onDesktop.height, 180);
    assert.ok(onPhone.width > 280, `the chart is ${onPhone.width} pixels wide`);
  });

test("shows uploaded photos in two columns on a phone, and a chart in its own row", async () => {
  await postShapes("with a size", ["photo", "tall", "chart"], "image/png");
  const heights = (await drawnSizes(alice, "with a size")).map(({ height }) => height);
  assert.deepEqual(heights, [180, 180, 180]);
  await drawnSizes(bob, "with a size");
  const [photo, tall, chart] = await boxes(bob.message("with a size").getByTestId("file-image"));
  assert.ok(photo.y === tall.y && chart.y > tall.bottom && chart.width > 280);
  assert.equal((photo.width / photo.height).toFixed(2), "1.33");
});

test("stops an upload after Enter, and returns the text and the other file to the field", async () => {
  await alice.id("file-picker").setInputFiles([file("notes.txt", "done")]);
  await expect(alice.id("attachment")).toHaveAttribute("data-complete", "true");
  const release = await hold("**/uploads/*", "PATCH");
  await alice.id("file-picker").setInputFiles([file("film.bin", "never arrives")]);
  await alice.send("the film");
  await alice.message("the film").getByRole("progressbar", { name: "Uploading film.bin" }).waitFor();
  await alice.send("a later one");
  await alice.message("a later one").getByTestId("send-first").waitFor();
  assert.deepEqual(await findings(alice.page), []);
  await expect(bob.message("a later one")).toHaveCount(0);
  await alice.id("send-first").click();
  await bob.sees("a later one");
  assert.deepEqual(await findings(alice.page), []);
  await alice.id("composer").fill("typed since");
  await alice.page.getByRole("button", { name: "Cancel upload of film.bin" }).click();
  await expect(alice.id("composer")).toHaveValue("the film\ntyped since");
  await expect(alice.id("composer")).toBeFocused();
  await expect(alice.id("waiting-files")).toHaveCount(0);
  await release();
  await alice.id("composer").press("Enter");
  await expect(bob.message("typed since").locator(".file-name")).toHaveText(["notes.txt"]);
  await expect(bob.id("message").filter({ hasText: "the film" })).toHaveCount(1);
});

test("attaches a file that is dropped on a thread to the reply, and stops it there", async () => {
  await alice.act("a later one", "reply");
  const panel = alice.page.locator('[data-region="panel"]');
  await panel.getByTestId("attach").waitFor();
  const release = await hold("**/uploads/*", "PATCH");
  await drop(alice.id("thread"), "reply.txt");
  await expect(panel.getByTestId("attachment")).toHaveCount(1);
  await alice.id("reply-field").fill("see this");
  await alice.id("reply-field").press("Enter");
  await panel.getByTestId("stop-upload").click();
  await expect(alice.id("reply-field")).toHaveValue("see this");
  await expect(alice.id("attachment")).toHaveCount(0);
  await release();
  await alice.id("close-panel").click();
});

test("attaches a file that is dropped on another panel to the room, and explains where none fits", async () => {
  await alice.id("open-room-menu").click();
  await alice.id("menu-files").click();
  await drop(alice.id("room-files"), "dropped.txt");
  await alice.page.getByRole("main").getByRole("button", { name: "Remove dropped.txt" }).click();
  await alice.id("close-panel").click();
  await alice.enter("cluster");
  await alice.id("composer").waitFor({ state: "detached" });
  assert.equal(
    await drop(alice.page.getByRole("main"), "lost.txt"),
    false,
    "the browser would open the file",
  );
  await alice.id("toast").filter({ hasText: "open a room that you can post in" }).waitFor();
  await alice.enter("general");
});

test("picks an emoji by keyboard, in a skin tone that is remembered, and shows it large", async () => {
  const picker = alice.id("emoji-picker");
  const press = async (...keys) => {
    for (const key of keys) await alice.page.keyboard.press(key);
  };
  await alice.id("composer-emoji").click();
  await picker.getByRole("button", { name: "Flags" }).waitFor();
  await alice.id("emoji-tone").selectOption("3");
  await alice.id("emoji-tone").focus();
  await press("Tab", "ArrowRight", "ArrowRight", "Enter");
  await expect(picker.getByRole("status")).toHaveText("People");
  assert.deepEqual(await findings(alice.page), []);
  await press("Tab", "ArrowDown", "ArrowUp", "ArrowRight");
  await expect(picker.getByRole("button", { name: "raised back of hand: medium skin tone" })).toBeFocused();
  await press("Enter");
  await expect(alice.id("composer")).toHaveValue("🤚🏽 ");
  await press("Enter");
  await expect(bob.message("🤚🏽").locator(".message-body")).toHaveCSS("font-size", "32px");
  await alice.page.reload();
  await alice.id("composer-emoji").click();
  await expect(picker.locator("[data-emoji]").first()).toHaveAttribute("data-emoji", "🤚🏽");
  await alice.page.keyboard.type("tada");
  await press("Enter");
  await expect(alice.id("composer")).toHaveValue("🎉 ");
});

test("finds a reaction by its German name on a phone", async () => {
  await bob.message("🤚🏽").getByTestId("open-menu").dispatchEvent("click");
  await bob.id("menu-react").tap();
  await bob.id("emoji-picker").getByRole("button", { name: "Essen und Trinken" }).tap();
  const targets = await boxes(bob.id("emoji-picker").locator("button, select"));
  assert.ok(targets.every(({ width, height }) => width >= 44 && height >= 44));
  assert.deepEqual(await findings(bob.page), []);
  await bob.id("find-emoji").fill("Brezel");
  await bob.id("emoji-picker").getByRole("button", { name: "Brezel" }).tap();
  await alice.message("🤚🏽").locator('[data-emoji="🥨"]').waitFor();
});

test("shows a toast below a banner of several lines", async () => {
  await bob.context.setOffline(true);
  await bob.id("banner").waitFor();
  await bob.page.getByRole("main").evaluate((main) => {
    main.querySelector(".banner").style.fontSize = "24px";
  });
  await bob.id("file-picker").setInputFiles([file("late.txt", "text")]);
  await bob.id("send").tap();
  await bob.id("stop-upload").tap();
  const gap = async () => (await bob.id("toast").boundingBox()).y - (await boxes(bob.id("banner")))[0].bottom;
  await expect.poll(gap).toBeGreaterThan(0);
});
