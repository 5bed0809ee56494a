// The main path of a huddle across two gateways. See also tests/api/gateway and tests/browser/huddles.

import assert from "node:assert/strict";
import { test } from "node:test";

import { connect, ended, roomWith, team } from "./team.mjs";

const { owner } = team;

test("two people who start at once share a huddle, which ends after they leave", async (t) => {
  const {
    room,
    all: [ann, ben, cleo],
  } = await roomWith(t, 3);
  await Promise.all([ann.join(), ben.join()]);
  assert.equal(ann.seq, ben.seq);
  for (const one of [ann, ben, cleo, await connect(t, cleo.client, room)]) await one.sees([ann, ben]);
  assert.equal((await owner.ok("GET", `/rooms/${room.id}/huddle`)).seq, ann.seq);

  cleo.signal(ben, "without a seat");
  await cleo.socket.ping();
  ann.signal(ben, "offer");
  await ben.socket.find(({ t }) => t === "huddle_signal");
  assert.deepEqual(ben.frames("huddle_signal"), [{ t: "huddle_signal", from: ann.peer, data: "offer" }]);
  assert.deepEqual(cleo.frames("huddle_signal"), []);

  for (const { socket } of [ann, ben]) socket.send({ t: "huddle_leave" });
  await cleo.sees([]);
  const { of, huddle } = await ended(cleo);
  const [message, ...others] = await owner.messages(room);
  assert.deepEqual([of, huddle.answered, message.huddle, others], [ann.seq, true, huddle, []]);
  assert.equal(await ann.rejection(), "ended");
});
