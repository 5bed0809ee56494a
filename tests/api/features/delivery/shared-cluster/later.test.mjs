// "Later": saved messages, reminders about messages, and scheduled messages.

import assert from "node:assert/strict";
import { test } from "node:test";

import { HOUR_MS } from "../../../../support/moved-clock.mjs";
import { assertFields, assertLacks, column, expectStatus, soon } from "../../src/checks.mjs";
import { bodies, connect, createToken } from "../../src/steps.mjs";
import { waitForMessage, waitForRemindersRoom } from "../src/arrivals.mjs";
import { Scene } from "../src/scene.mjs";
import { team } from "./team.mjs";

const { clock, cluster } = team;

/** Returns the path of the scheduled message. */
async function schedule(user, room, at_ms, body) {
  await expectStatus(user, 204, "POST /later/scheduled", { room: room.id, at_ms, body });
  const { scheduled } = await user.ok("GET", "/later");
  return `/later/scheduled/${scheduled.find((one) => one.body === body).id}`;
}

const firstNotice = async (user) => (await user.messages(await waitForRemindersRoom(user)))[0];

test("saves a message on all devices and reminds of it", async (t) => {
  const scene = await Scene.on(t, team);
  const ann = await scene.member("Ann");
  const place = { room: scene.room.id, seq: await scene.post("the plan") };
  const device = await connect(t, ann);
  const path = `/later/saved/${place.room}/${place.seq}`;
  await expectStatus(await createToken(team, ann, "read"), 403, `PUT ${path}`);
  await expectStatus(ann, 204, `PUT ${path}`);
  await soon(() => assert.ok(device.frames.some((frame) => frame.t === "uev" && frame.later === true)));
  assert.deepEqual((await ann.ok("GET", "/later")).saved, [place]);
  const [message] = await ann.messages(scene.room);
  assert.deepEqual((await ann.ok("GET", "/later?messages=true")).saved[0].message, message);
  await expectStatus(ann, 204, `DELETE ${path}`);

  const at_ms = clock.now() + HOUR_MS;
  await expectStatus(ann, 204, "POST /later/reminders", { ...place, at_ms: at_ms + 9 * HOUR_MS });
  const { saved, reminders } = await ann.ok("GET", "/later");
  assert.deepEqual(saved, []);
  assert.deepEqual(reminders[0].about, place);
  const change = `PATCH /later/reminders/${reminders[0].id}`;
  await expectStatus(ann, 400, change, { at_ms: 1 });
  await expectStatus(ann, 204, change, { at_ms });
  clock.advance(2 * 60);
  assertFields(await firstNotice(ann), { body: "⏰", later: place });
});

test("posts scheduled messages once despite crashes and finds no damage", async (t) => {
  const scene = await Scene.on(t, team);
  const { room } = scene;
  const ann = await scene.member("Ann");
  const at = clock.now() + HOUR_MS;
  const changed = await schedule(ann, room, at, "draft");
  const deleted = await schedule(ann, room, at, "deleted");
  const now = await schedule(ann, room, at, "now");
  await schedule(ann, room, at, "first");
  await expectStatus(ann, 204, `PATCH ${changed}`, { at_ms: at + HOUR_MS, body: "second" });
  await expectStatus(ann, 400, `PATCH ${changed}`, { at_ms: 0 });
  await expectStatus(ann, 204, `DELETE ${deleted}`);
  await expectStatus(ann, 201, `POST ${now}/send`, {});
  await expectStatus(ann, 404, `DELETE ${now}`);

  for (const text of ["first", "second"]) {
    await cluster.crash();
    clock.advance(60);
    assert.equal((await waitForMessage(ann, room, text)).author.id, ann.id);
  }
  await cluster.restart();
  assert.deepEqual(await bodies(ann, room), ["now", "first", "second"]);
  assert.deepEqual((await ann.ok("GET", "/later")).scheduled, []);
  // The log is complete only after the replica has stopped.
  await cluster.restart();
  assertLacks(scene.log("r1"), "damaged");
});

test("reports a message whose token has ended and keeps its text", async (t) => {
  const scene = await Scene.on(t, team);
  const ann = await scene.member("Ann");
  const until_ms = clock.now() + HOUR_MS;
  await schedule(
    await createToken(team, ann, "write", { until_ms }),
    scene.room,
    until_ms + HOUR_MS,
    "too late",
  );
  clock.advance(3 * 60);
  assert.deepEqual((await firstNotice(ann)).later, { room: scene.room.id, failed: "token_ended" });
  const { scheduled } = await ann.ok("GET", "/later");
  assert.deepEqual(column(scheduled, "body"), ["too late"]);
  assert.deepEqual(column(scheduled, "failed"), ["token_ended"]);
  assert.deepEqual(await bodies(ann, scene.room), []);
});
