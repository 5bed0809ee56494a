// Threads over HTTP and sockets: their read markers and their followers.

import assert from "node:assert/strict";
import { test } from "node:test";

import { until } from "../../../../support/waiting.mjs";
import { assertFields, column, expectStatus } from "../../src/checks.mjs";
import { connect, createToken } from "../../src/steps.mjs";
import { adminWithRoom, team } from "./team.mjs";

/** Runs `change`, and returns the first user event that the socket gets afterwards. */
async function userEventAfter(socket, change) {
  await socket.ping();
  socket.frames.length = 0;
  await change();
  return until("a user event", () => socket.frames.find((frame) => frame.t === "uev"));
}

test("keeps a reply unread through a crash until its thread is read", async (t) => {
  const ann = await team.signUp();
  const { admin, room } = await adminWithRoom(ann);
  const counts = async () => (await ann.ok("GET", "/unread")).rooms.find(({ id }) => id === room.id);
  const file = await admin.upload("plan.txt", Buffer.from("a plan"));
  const root = (await admin.request({ t: "send", room: room.id, body: "", files: [file] })).seq;
  const { seq } = await admin.post(room, `@${ann.name}, please approve`, { reply_to: root });
  const last = (await admin.post(room, "decided", { reply_to: root, also_in_room: true })).seq;
  assertFields(await counts(), { unread: 3, mentions: 1, without_threads: { unread: 2, mentions: 0 } });
  await ann.request({ t: "read", room: room.id, seq: last });

  await team.cluster.crash();
  const state = {
    room: room.id,
    thread: root,
    read: root,
    following: true,
    unread: 1,
    mentions: 1,
    head: last,
  };
  assertFields(await counts(), { unread: undefined, threads: [state] });
  const [listed] = (await ann.ok("GET", "/threads")).threads;
  assert.deepEqual(listed.state, state);
  assert.equal(listed.message.files[0].id, file);
  const thread = `/rooms/${room.id}/messages/${root}`;
  const replies = await ann.ok("GET", `${thread}/replies`);
  assert.deepEqual(replies.thread, state);
  assert.deepEqual(column(replies.events, "thread_only"), [true, undefined]);
  assert.deepEqual(column(replies.events, "also_in_room"), [undefined, true]);
  assertFields((await ann.ok("GET", "/mentions")).hits[0], { seq, reply_to: root, unread: true });

  const otherDevice = await connect(t, ann);
  const event = await userEventAfter(otherDevice, () =>
    expectStatus(ann, 204, `POST ${thread}/read`, { seq }),
  );
  assertFields(event.thread, { thread: root, read: seq, unread: 0 });
  assert.equal((await counts()).threads, undefined);

  await expectStatus(await createToken(team, ann, "read"), 403, `POST ${thread}/follow`, { on: false });
  await expectStatus(ann, 204, `POST ${thread}/follow`, { on: false });
  assert.deepEqual((await ann.ok("GET", "/threads")).threads, []);
  await expectStatus(ann, 400, `POST /rooms/${room.id}/messages`, { body: "hi", also_in_room: true });
});

test("tells only its followers that they follow a reply, live and in a replay", async (t) => {
  const [ann, ben] = [await team.signUp(), await team.signUp()];
  const { admin, room } = await adminWithRoom(ann, ben);
  const root = (await admin.post(room, "a plan")).seq;
  await ann.request({ t: "follow", room: room.id, thread: root, on: true });
  const connectBoth = async () => [
    [await connect(t, ann), true],
    [await connect(t, ben), undefined],
  ];
  const live = await connectBoth();
  const { seq } = await admin.post(room, "the details", { reply_to: root });
  for (const [socket, following] of [...live, ...(await connectBoth())]) {
    const { ev } = await socket.find((frame) => frame.room === room.id && frame.ev?.seq === seq);
    assertFields(ev, { thread_only: true, following, followers: undefined });
  }
});

test("tells open pages of changed notification preferences", async (t) => {
  const ann = await team.signUp();
  const preferences = {
    paused_until_ms: 0,
    quiet_from: 0,
    quiet_until: 0,
    time_zone: "UTC",
    keywords: ["🚨"],
    hide_text: false,
  };
  const change = () => expectStatus(ann, 204, "PUT /me/notifications", { preferences });
  assertFields(await userEventAfter(await connect(t, ann), change), {
    preferences: true,
    profile: undefined,
  });
});
