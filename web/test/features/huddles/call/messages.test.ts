// Nothing that a peer sends reaches WebRTC or the views unchecked.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import {
  CANDIDATES_MAX,
  parseDirectMessage,
  parseSignal,
} from "../../../../src/features/huddles/call/messages.ts";

const SDP = "v=0\r\nm=audio 9\r\nm=video 9\r\nm=video 9\r\nm=application 9\r\n";
const CANDIDATE = "candidate:1 1 udp 2122260223 192.0.2.1 50000 typ host";
const OFFER = { type: "description", connection: 1, round: 0, sdp: SDP, candidates: [CANDIDATE] };

const parseWith = (fields: object) => parseSignal(JSON.stringify({ ...OFFER, ...fields }));

test("accepts a description, without unknown fields and invalid candidates", () => {
  const candidates = [7, null, `${CANDIDATE}\r\na=x`, CANDIDATE.repeat(10), CANDIDATE];
  assert.deepEqual(parseWith({ extra: 1, candidates }), OFFER);
  const many = (count: number) => ({ ...OFFER, candidates: Array(count).fill(CANDIDATE) });
  assert.deepEqual(parseWith(many(500)), many(CANDIDATES_MAX));
});

test("rejects other media sections, and fields of the wrong type", () => {
  const sdps = ["", `${SDP}m=audio 9\r\n`, SDP.replace("video", "audio"), SDP + "a=x\r\n".repeat(4_000), 1];
  const others = [{ round: -1 }, { round: 0.5 }, { connection: "1" }, { candidates: "x" }, { type: "x" }];
  for (const fields of [...sdps.map((sdp) => ({ sdp })), ...others])
    assert.equal(parseWith(fields), undefined);
});

test("reads only booleans from a peer's state", () => {
  const state = parseDirectMessage('{"type":"state","isMuted":true,"hasCamera":"yes","name":"Admin"}');
  assert.deepEqual(state, { type: "state", isMuted: true, hasCamera: false, hasScreen: false });
  assert.equal(parseDirectMessage(new ArrayBuffer(8)), undefined);
});

test("ignores any other text", () => {
  const isIgnored = (text: string) => (parseSignal(text) ?? parseDirectMessage(text)) === undefined;
  fc.assert(fc.property(fc.oneof(fc.json(), fc.string()), isIgnored));
});
