// Hiding a direct conversation and blocking a person, as two devices see it.

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertFields, expectStatus } from "../../src/checks.mjs";
import { connect } from "../../src/steps.mjs";
import { team } from "./team.mjs";

test("hides a conversation on all devices, and blocks a person until the block is lifted", async (t) => {
  const [ann, bob] = [await team.signUp(), await team.signUp()];
  const { room } = await bob.request({ t: "direct", people: [ann.id] });
  const send = () => bob.ask({ t: "send", room, body: "hello" });
  await send();
  const device = await connect(t, ann);

  await expectStatus(ann, 204, `PUT /rooms/${room}/hidden`, { hidden: true });
  await expectStatus(ann, 204, `PUT /me/blocked/${bob.id}`, { blocked: true });
  await device.find((frame) => frame.preferences);
  assertFields(device.frames.findLast((frame) => frame.wishes).wishes, { room, hidden: true });
  assert.deepEqual(await ann.ok("GET", "/me/blocked"), { people: [bob.id] });
  assertFields(await send(), { t: "err", code: "forbidden", temporary: false });
  const listed = (await ann.ok("GET", "/unread")).rooms.find((one) => one.id === room);
  assertFields(listed, { hidden: true, unread: undefined });

  await expectStatus(ann, 204, `PUT /me/blocked/${bob.id}`, { blocked: false });
  assertFields(await send(), { t: "ack" });
  assert.ok(await device.find((frame) => frame.wishes?.room === room && !frame.wishes.hidden));
});
