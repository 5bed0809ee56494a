// Video stays within a home connection's upload, and the signs for quality and speech do not flicker.

import assert from "node:assert/strict";
import test from "node:test";

import {
  cameraEncoding,
  isPoor,
  SpeechDetector,
  screenEncoding,
} from "../../../../src/features/huddles/call/quality.ts";

test("the total upload does not grow with the number of peers", () => {
  for (let peers = 1; peers <= 7; peers++)
    assert.ok(peers * (cameraEncoding(peers, {}).maxBitrate + screenEncoding(peers).maxBitrate) <= 5_300_000);
});

test("scales a camera down by its shorter side, and never up", () => {
  const scale = (peers: number, size: object) => cameraEncoding(peers, size).scaleResolutionDownBy;
  assert.deepEqual(
    [1, 3, 7].map((peers) => scale(peers, { width: 720, height: 1280 })),
    [1, 2, 3],
  );
  assert.deepEqual([scale(1, { width: 640, height: 480 }), scale(1, {})], [1, 1]);
});

test("judges a connection by its recent loss and its delay", () => {
  const earlier = { received: 1_000, lost: 500, roundTripMs: 900 };
  assert.equal(isPoor(earlier, { received: 1_200, lost: 502, roundTripMs: 50 }), false);
  assert.equal(isPoor(earlier, { received: 1_170, lost: 530, roundTripMs: 50 }), true);
  assert.equal(isPoor(earlier, { received: 1_200, lost: 500, roundTripMs: 900 }), true);
});

test("counts a pause between words as speech, but not background noise", () => {
  const detector = new SpeechDetector();
  const levels = [0.002, 0.2, 0.002, 0.002, 0.002];
  const speaking = levels.map((level, index) => detector.isSpeaking(level, index * 300));
  assert.deepEqual(speaking, [false, true, true, true, false]);
});
