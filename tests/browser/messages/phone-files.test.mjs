// What the camera of a phone gives to the file picker: photos that lie on their side and name their
// location, and videos in formats that not every browser plays.

import assert from "node:assert/strict";
import { test } from "node:test";

import { devices } from "@playwright/test";

import { expect } from "../../support/expect.mjs";
import { setUp } from "../src/setup.mjs";

const { defaultBrowserType: _, ...phone } = devices["Pixel 7"];
const { users } = await setUp({ users: [["alice", phone], "bob"] });
const [alice, bob] = users;

const LOCATION = "48.2082 N 16.3738 E";
/** An APP1 segment whose only entry turns the picture by 90 degrees. */
const EXIF = Buffer.concat([
  Buffer.from([0xff, 0xe1, 0, 34 + LOCATION.length]),
  Buffer.from("4578696600004d4d002a00000008000101120003000000010006000000000000", "hex"),
  Buffer.from(LOCATION),
]);

/** 1600 by 1200 pixels, with enough noise to get a preview, and a video behind the picture. */
async function portrait() {
  const base64 = await bob.page.evaluate(() => {
    const canvas = Object.assign(document.createElement("canvas"), { width: 1600, height: 1200 });
    const noise = new ImageData(1600, 1200);
    noise.data.set(noise.data.map((_, at) => (at % 4 === 3 ? 255 : Math.random() * 64)));
    canvas.getContext("2d").putImageData(noise, 0, 0);
    return canvas.toDataURL("image/jpeg").split(",")[1];
  });
  const jpeg = Buffer.from(base64, "base64");
  const buffer = Buffer.concat([jpeg.subarray(0, 2), EXIF, jpeg.subarray(2), Buffer.from(`ftypmp42 ${LOCATION}`)]);
  return { name: "IMG_0001.JPG", mimeType: "image/jpeg", buffer };
}

/** An MP4 file with the brand of QuickTime, as iPhones record. */
async function movie() {
  const bytes = await bob.page.evaluate(async () => {
    const canvas = document.createElement("canvas");
    const drawing = setInterval(() => canvas.getContext("2d").fillRect(0, 0, 300, 150), 20);
    const recorder = new MediaRecorder(canvas.captureStream(), { mimeType: "video/mp4" });
    const recorded = new Promise((resolve) => (recorder.ondataavailable = ({ data }) => resolve(data)));
    // It starts with the first frame.
    recorder.onstart = () => setTimeout(() => recorder.stop(), 500);
    recorder.start();
    const content = await (await recorded).arrayBuffer();
    clearInterval(drawing);
    return [...new Uint8Array(content)];
  });
  const buffer = Buffer.from(bytes);
  buffer.write("qt  ", 8);
  return { name: "IMG_0002.MOV", mimeType: "video/quicktime", buffer };
}

async function pick(files) {
  const opened = alice.page.waitForEvent("filechooser");
  await alice.id("attach").tap();
  await (await opened).setFiles(files);
  await expect(alice.page.locator('[data-testid="attachment"][data-complete="true"]')).toHaveCount(files.length);
}

async function send(text) {
  await alice.id("composer").fill(text);
  await alice.id("send").tap();
  return bob.message(text);
}

async function original(image) {
  const address = (await image.evaluate((element) => element.src)).replace("?preview", "");
  return (await bob.page.request.get(address)).body();
}

test("sends a portrait upright and without its location", async () => {
  await pick([await portrait()]);
  const image = (await send("at the harbour")).getByTestId("file-image").locator("img");
  const size = await image.evaluate(async (element) => {
    await element.decode();
    return [element.naturalWidth, element.naturalHeight];
  });
  assert.deepEqual(size, [600, 800]);
  const received = await original(image);
  assert.ok(received.length > 100_000 && !received.includes(LOCATION));
});

test("sends the original if the sender keeps its details", async () => {
  const photo = await portrait();
  await pick([photo]);
  await alice.id("keep-details").tap();
  const image = (await send("with the location")).getByTestId("file-image").locator("img");
  assert.ok((await original(image)).equals(photo.buffer));
});

test("plays a QuickTime movie, and offers to save one that the browser cannot play", async () => {
  const playable = await movie();
  const buffer = Buffer.concat([playable.buffer.subarray(0, 16), Buffer.alloc(1000)]);
  await pick([playable, { ...playable, name: "unknown.mov", buffer }]);
  const message = await send("two movies");
  await expect(message.getByTestId("file-card")).toContainText("unknown.mov");
  await expect(message.getByTestId("file-video")).toHaveJSProperty("videoWidth", 300);
  // The sender has measured it, so that its space is right before it is loaded.
  await expect(message.getByTestId("file-video")).toHaveCSS("aspect-ratio", "300 / 150");
});

test("plays a recording without a picture as a sound", async () => {
  const record = async (mimeType) => {
    const context = new AudioContext();
    const [tone, output] = [context.createOscillator(), context.createMediaStreamDestination()];
    tone.connect(output);
    tone.start();
    const recorder = new MediaRecorder(output.stream, { mimeType });
    const recorded = new Promise((resolve) => (recorder.ondataavailable = ({ data }) => resolve(data)));
    recorder.onstart = () => setTimeout(() => recorder.stop(), 500);
    recorder.start();
    return [...new Uint8Array(await (await recorded).arrayBuffer())];
  };
  const mp4 = Buffer.from(await alice.page.evaluate(record, "audio/mp4"));
  const webm = Buffer.from(await alice.page.evaluate(record, "audio/webm"));
  // Its list of tracks comes after the first chunk, where the gateway does not look.
  const padding = Buffer.alloc(2 << 20);
  padding.writeUInt32BE(padding.length);
  padding.write("free", 4);
  const at = mp4.readUInt32BE();
  const late = Buffer.concat([mp4.subarray(0, at), padding, mp4.subarray(at)]);
  const files = Object.entries({ "memo.mp4": mp4, "memo.webm": webm, "late.mp4": late });
  await pick(files.map(([name, buffer]) => ({ name, mimeType: `video/${name.split(".")[1]}`, buffer })));
  const sounds = (await send("three memos")).getByTestId("file-audio");
  await expect(sounds).toHaveCount(3);
  const types = await sounds.evaluateAll((players) =>
    Promise.all(players.map(async ({ src }) => (await fetch(src)).headers.get("content-type"))),
  );
  assert.deepEqual(types, ["audio/mp4", "audio/webm", "video/mp4"]);
});
