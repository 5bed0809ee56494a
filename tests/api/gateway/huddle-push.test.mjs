// Push notifications for huddles.

import assert from "node:assert/strict";
import { test } from "node:test";

import { startCall } from "../features/delivery/src/calls.mjs";
import { Browser } from "../features/delivery/src/recipients.mjs";
import { Scene } from "../features/delivery/src/scene.mjs";
import { assertFields, expectStatus } from "../features/src/checks.mjs";
import { startTeam } from "../features/src/team.mjs";

const team = await startTeam({ mail: true });
const { owner } = team;

test("rings for a huddle in a direct conversation, and then reports the missed call", async (t) => {
  const scene = await Scene.on(t, team);
  const room = scene.room.id;
  const cy = await scene.member("Cy");
  const browser = await Browser.subscribe(scene, cy);
  const direct = await scene.directRoomWith(cy);
  const next = async (expected) => {
    const request = await browser.next(expected);
    request.respond(201);
    return { ...request.content.payload, ...request.headers };
  };

  await cy.request({ t: "wish", room, level: "all", favourite: false });
  await (await startCall(owner, room)).hangUp();
  const inRoom = await next();
  assertFields(inRoom, { body: "Started a huddle", urgency: "normal", ringing: undefined });

  const { seq, hangUp } = await startCall(owner, direct.id);
  const ring = await next({ ttl: "45" });
  assertFields(ring, { room: direct.id, seq, urgency: "high" });
  assertFields(ring.notification, { title: "Olga is calling", body: "" });
  assert.deepEqual(ring.ringing, { user: cy.id, afterwards: { title: "Olga", body: "Started a huddle" } });
  await hangUp();
  const missed = await next();
  assertFields(missed, { seq, topic: ring.topic, ringing: undefined });
  assertFields(missed.notification, { title: "Missed call", body: "Olga" });

  await expectStatus(cy, 204, "PUT /me/notifications", { preferences: { hide_text: true } });
  const answered = await startCall(owner, direct.id);
  const hidden = await next({ ttl: "45" });
  assert.equal(hidden.notification.title, "Incoming call");
  assert.doesNotMatch(JSON.stringify(hidden), /Olga/);

  // An answered call is not missed, so the next notification is about the message.
  await cy.ok("POST", `/rooms/${direct.id}/huddle`, {});
  await answered.hangUp();
  const later = await scene.post("thanks", { room: direct });
  assertFields(await next(), { seq: later, count: 1 });
});
