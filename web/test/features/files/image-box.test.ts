// The space that a picture or a video takes in a message.

import assert from "node:assert/strict";
import test from "node:test";

import {
  isStacked,
  isWide,
  LONE_HEIGHT,
  pictureBox,
  tileBox,
  videoBox,
} from "../../../src/features/files/image-box.ts";

/** Width and height in pixels, as a browser computes them. */
function shown(width: number, height: number): [number, number] {
  const box = videoBox({ width, height });
  const pixels = Number.parseInt(box["--width"] ?? "", 10);
  const [across = 0, down = 0] = (box["--ratio"] ?? "").split("/").map(Number);
  return [pixels, Math.round((pixels * down) / across)];
}

test("keeps the shape of ordinary videos", () => {
  assert.deepEqual(shown(1600, 800), [400, 200]);
  assert.deepEqual(shown(3000, 4000), [225, 300]);
  assert.deepEqual(shown(100, 50), [100, 50]);
});

test("fits a video of any shape into 400 by 300 pixels", () => {
  assert.deepEqual(shown(1, 20_000), [48, 300]);
  assert.deepEqual(shown(300, 9000), [48, 300]);
  const sides = [0, 1, 7, 47, 48, 299, 301, 400, 9000, 20_000, 2 ** 32 - 1];
  for (const width of sides) {
    for (const height of sides) {
      const [across, down] = shown(width, height);
      const fits = across >= 48 && across <= 400 && down >= 6 && down <= 300;
      assert.ok(fits, `${width} × ${height}: ${across} × ${down}`);
    }
  }
});

test("makes pictures 180 pixels high, unless they are smaller or very wide", () => {
  const sizeOf = (width: number, height: number) => {
    const box = pictureBox({ width, height });
    const pixels = Number.parseInt(box["--width"] ?? "", 10);
    return [pixels, Math.round(pixels / Number(box["--ratio"]))];
  };
  assert.deepEqual(sizeOf(4000, 3000), [240, 180]);
  assert.deepEqual(sizeOf(3000, 4000), [135, 180]);
  assert.deepEqual(sizeOf(1, 20_000), [90, 180]);
  assert.deepEqual(sizeOf(1800, 300), [540, 90]);
  assert.deepEqual(sizeOf(100, 50), [100, 50]);
  assert.deepEqual(sizeOf(1, 1), [48, 48]);
});

test("changes only the width of a picture without a size when it has loaded", () => {
  assert.deepEqual(pictureBox({}), { "--width": "240px", "--height": "180px" });
  assert.deepEqual(pictureBox({}, { width: 600, height: 800 }), { "--width": "135px", "--height": "180px" });
});

test("shows a lone screenshot of a phone larger and uncropped, but enlarges no small picture", () => {
  const alone = (width: number, height: number) => pictureBox({ width, height }, {}, LONE_HEIGHT);
  assert.deepEqual(alone(1080, 2340), { "--width": "166px", "--ratio": `${1080 / 2340}` });
  assert.deepEqual(alone(100, 50), { "--width": "100px", "--ratio": "2" });
});

test("gives up to three images their own rows if one has no size", () => {
  const photo = { width: 4000, height: 3000 };
  const groups = [[photo], [photo, photo], [photo, {}], [{}, {}, {}], [{}, {}, {}, {}]];
  assert.deepEqual(groups.map(isStacked), [true, false, true, true, false]);
  assert.deepEqual(tileBox({}), tileBox(photo));
});

test("counts a chart as wide, but not a screenshot", () => {
  const images = [{ width: 1400, height: 500 }, { width: 1920, height: 1080 }, { width: 1400 }, {}];
  assert.deepEqual(images.map(isWide), [true, false, false, false]);
});
