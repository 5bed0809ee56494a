// The square of a profile picture follows the user's moves, and stays within the photo.

import assert from "node:assert/strict";
import { test } from "node:test";

import fc from "fast-check";

import { moved, wholeCrop, ZOOM_MAX, zoomed } from "../../../src/features/profile-photos/crop.ts";

test("begins in the middle, zooms around it, and moves against the photo", () => {
  const size = { width: 800, height: 400 };
  const whole = wholeCrop(size);
  assert.deepEqual(whole, { ...size, left: 200, top: 0, side: 400 });
  assert.deepEqual(zoomed(whole, 2), { ...size, left: 300, top: 100, side: 200 });
  assert.deepEqual(moved(zoomed(whole, 2), 0.5, -0.25), { ...size, left: 200, top: 150, side: 200 });
});

test("keeps the square within the photo after any steps", () => {
  const pixels = fc.integer({ min: 1, max: 9_000 });
  const amount = fc.double({ min: -9, max: 9, noNaN: true });
  fc.assert(
    fc.property(pixels, pixels, fc.array(fc.tuple(amount, amount, amount)), (width, height, steps) => {
      let crop = wholeCrop({ width, height });
      for (const [right, down, zoom] of steps) {
        crop = zoomed(moved(crop, right, down), zoom);
        assert.ok(crop.left >= 0 && crop.left <= width - crop.side);
        assert.ok(crop.top >= 0 && crop.top <= height - crop.side);
        assert.ok(crop.side >= Math.min(width, height) / ZOOM_MAX);
      }
    }),
  );
});
