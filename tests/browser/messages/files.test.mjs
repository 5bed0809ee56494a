// Files: chosen, pasted and dropped; over a reload and killed replicas; shown, saved and deleted.

import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, test } from "node:test";

import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

const { cluster, users } = await setUp({
  cluster: { replicas: 3 },
  users: ["alice", ["bob", { locale: "de-DE" }]],
});
const [alice, bob] = users;

const CHUNK_BYTES = 1024 * 1024;

/** A picture as the clipboard has it. Noise makes it as large as a photo. */
async function picture(person, width, height) {
  const bytes = await person.page.evaluate(
    async ([width, height]) => {
      const canvas = new OffscreenCanvas(width, height);
      const context = canvas.getContext("2d");
      context.fillStyle = "teal";
      context.fillRect(0, 0, width, height);
      if (width > 1000) {
        const noise = context.getImageData(0, 0, width, height);
        for (let at = 0; at < noise.data.length; at += 4) noise.data[at] = Math.random() * 256;
        context.putImageData(noise, 0, 0);
      }
      return [...new Uint8Array(await (await canvas.convertToBlob()).arrayBuffer())];
    },
    [width, height],
  );
  return Buffer.from(bytes);
}

function choose(person, files) {
  return person.id("file-picker").setInputFiles(files);
}

/** Dispatches a paste or a drop with this file, and a text if there is one. */
function offer(person, kind, { name, mimeType, buffer, text = "" }) {
  return person.id("composer").evaluate(
    (field, [kind, name, type, bytes, text]) => {
      const data = new DataTransfer();
      if (text !== "") data.setData("text/plain", text);
      data.items.add(new File([new Uint8Array(bytes)], name, { type }));
      const init = { bubbles: true, cancelable: true };
      field.dispatchEvent(
        kind === "paste"
          ? new ClipboardEvent("paste", { ...init, clipboardData: data })
          : new DragEvent("drop", { ...init, dataTransfer: data }),
      );
    },
    [kind, name, mimeType, [...buffer], text],
  );
}

function uploaded(person, count) {
  return person.page.locator('[data-testid="attachment"][data-complete="true"]').nth(count - 1).waitFor();
}

/** Counts the chunks of all files on the disk of a replica. */
async function storedChunks(replica) {
  const names = await readdir(path.join(cluster.data, replica, "files"), { recursive: true });
  return names.filter((name) => /\/[0-9a-f]{64}$/.test(name)).length;
}

test("sends a chosen, a pasted and a dropped file in one message", async () => {
  const text = { name: "Größe <b>.txt", mimeType: "text/plain", buffer: Buffer.from("first line\nsecond\n") };
  const pasted = { name: "image.png", mimeType: "image/png", buffer: await picture(alice, 800, 400) };
  await choose(alice, [text]);
  await offer(alice, "paste", pasted);
  await offer(alice, "drop", { name: "data.zip", mimeType: "", buffer: Buffer.from("PK\x03\x04 and more") });
  await uploaded(alice, 3);
  await alice.send("three files");
  await expect(alice.id("attachment")).toHaveCount(0);
  const message = bob.message("three files");
  await message.getByTestId("file-card").nth(1).waitFor();
  assert.deepEqual(await message.locator(".file-name").allTextContents(), ["Größe <b>.txt", "data.zip"]);
  await message.getByTestId("file-preview").click();
  await message.getByTestId("file-text").filter({ hasText: "first line" }).waitFor();
  const image = message.getByTestId("file-image");
  const box = await image.boundingBox();
  assert.ok(Math.abs(box.width / box.height - 2) < 0.05, JSON.stringify(box));
  await image.locator("img").evaluate((element) => element.decode());
});

test("shows pictures at full size, and the next one with a key", async () => {
  const buffer = await picture(alice, 60, 90);
  await choose(alice, [{ name: "second.png", mimeType: "image/png", buffer }]);
  await uploaded(alice, 1);
  await alice.id("send").click();
  const second = bob.page.locator('[data-name="second.png"]');
  await second.waitFor();
  await bob.message("three files").getByTestId("file-image").click();
  const viewer = bob.id("image-viewer");
  await viewer.waitFor();
  await bob.page.keyboard.press("ArrowRight");
  await viewer.getByText("second.png").waitFor();
  await bob.page.keyboard.press("Escape");
  await viewer.waitFor({ state: "detached" });
});

test("shows a large picture by a small copy, and a broken one as a file", async () => {
  const photo = await picture(alice, 1200, 900);
  await choose(alice, [
    { name: "photo.png", mimeType: "image/png", buffer: photo },
    { name: "broken.png", mimeType: "image/png", buffer: Buffer.concat([photo.subarray(0, 16), photo.subarray(99)]) },
  ]);
  await uploaded(alice, 2);
  await alice.send("from the harbour");
  const message = bob.message("from the harbour");
  await message.getByTestId("file-card").filter({ hasText: "broken.png" }).waitFor();
  const shown = message.getByTestId("file-image").locator("img");
  const width = await shown.evaluate(async (image) => {
    await image.decode();
    return image.naturalWidth;
  });
  assert.equal(width, 800);
});

test("lists the room's files, and finds them by name", async () => {
  await bob.id("open-room-menu").click();
  await bob.id("menu-files").click();
  const panel = bob.id("room-files");
  await panel.getByTestId("panel-message").nth(1).waitFor();
  await expect(panel.getByTestId("file-image").first()).toHaveAttribute("data-name", "photo.png");
  await panel.getByTestId("file-card").filter({ hasText: "data.zip" }).waitFor();
  await bob.id("close-panel").click();
  await bob.id("search").click();
  await bob.id("search-field").fill("has:file größe");
  await bob.id("search-field").press("Enter");
  await bob.id("search-hit").filter({ hasText: "Größe <b>.txt" }).waitFor();
  await bob.id("close-panel").click();
});

test("tells files from texts that have a picture, and sends what was pasted just before Enter", async () => {
  const image = { name: "plan.png", mimeType: "image/png", buffer: await picture(alice, 90, 60) };
  // A spreadsheet.
  await offer(alice, "paste", { ...image, text: "1\t2" });
  await alice.id("composer").fill("the plan");
  // A file manager.
  await offer(alice, "paste", { ...image, text: "plan.png" });
  await alice.id("composer").press("Enter");
  const message = bob.message("the plan");
  await message.locator('[data-name="plan.png"]').waitFor();
  await expect(message.getByTestId("file-image")).toHaveCount(1);
});

test("uploads on over the death of a replica, then of the leader, and a reload", async () => {
  const buffer = randomBytes(24 * CHUNK_BYTES);
  // A slow line, so that there is something to interrupt.
  const session = await alice.page.context().newCDPSession(alice.page);
  const line = { offline: false, latency: 0, downloadThroughput: -1 };
  await session.send("Network.emulateNetworkConditions", { ...line, uploadThroughput: CHUNK_BYTES / 2 });
  // From the disk: to hand the browser its content takes too long on a busy machine.
  const directory = await mkdtemp(path.join(tmpdir(), "film-"));
  after(() => rm(directory, { recursive: true }));
  await writeFile(path.join(directory, "film.bin"), buffer);
  const [follower] = await cluster.followers();
  const before = await storedChunks(follower);
  await choose(alice, [path.join(directory, "film.bin")]);
  await alice.send("the film");
  await expect.poll(() => storedChunks(follower), { timeout: 30_000 }).toBeGreaterThan(before + 1);
  await cluster.kill(follower);
  const leader = await cluster.leader();
  await cluster.kill(leader);
  assert.ok((await storedChunks(leader)) < before + 24, "the upload had ended before");
  await session.send("Network.emulateNetworkConditions", { ...line, uploadThroughput: -1 });
  await alice.page.reload();
  const card = bob.message("the film").getByTestId("file-card");
  await card.waitFor({ timeout: 60_000 });
  const address = await card.getAttribute("href");
  const found = await bob.page.evaluate(async (address) => {
    const content = await (await fetch(address)).arrayBuffer();
    const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", content));
    return [...hash].map((byte) => byte.toString(16).padStart(2, "0")).join("");
  }, address);
  assert.equal(found, createHash("sha256").update(buffer).digest("hex"));
  await alice.act("the film", "delete");
  await alice.id("confirm").click();
  await card.waitFor({ state: "detached" });
  const status = await bob.page.evaluate(async (address) => (await fetch(address)).status, address);
  assert.equal(status, 404);
});

test("removes a file before it is sent, and refuses too many", async () => {
  const files = Array.from({ length: 12 }, (_, index) => {
    return { name: `${index}.txt`, mimeType: "text/plain", buffer: Buffer.from(`${index}`) };
  });
  await choose(alice, files);
  await uploaded(alice, 10);
  await expect(alice.id("attachment")).toHaveCount(10);
  await alice.id("attachment-remove").first().click();
  await expect(alice.id("attachment")).toHaveCount(9);
  await alice.page.reload();
  await uploaded(alice, 9);
});
