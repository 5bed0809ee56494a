// An erased account in the gateway's memory. ../retention.test.mjs covers the replicas' files.

import assert from "node:assert/strict";
import { test } from "node:test";

import { expectStatus } from "../../src/checks.mjs";
import { connect } from "../../src/steps.mjs";
import { adminWithRoom, team } from "./team.mjs";

test("replays no erased name to a socket that resumes", async (t) => {
  const zebulon = await team.signUp();
  const { admin, room } = await adminWithRoom(zebulon);
  const received = async (socket, { seq }) =>
    (await socket.find((frame) => frame.room === room.id && frame.ev?.seq === seq)).ev;
  // The gateway keeps the recent events of a room while it has a subscriber.
  const present = await connect(t, admin);
  const before = await received(present, await admin.post(room, "before"));
  const missed = await zebulon.post(room, "missed");
  await expectStatus(zebulon, 204, `POST /people/${zebulon.id}/erase`, { messages: false });
  await received(present, await admin.post(room, "after"));

  const resumed = await connect(t, admin, { start: { rooms: { [room.id]: before.seq } } });
  assert.equal((await received(resumed, missed)).author.name, `Former member ${zebulon.id}`);
});
