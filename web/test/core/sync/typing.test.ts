// Typing notifications end in time, and are not sent more often than necessary.

import assert from "node:assert/strict";
import test from "node:test";

import type { ClientFrame } from "../../../src/generated/api.ts";
import { TYPING_INTERVAL_MS, TYPING_SHOWN_MS, TypingNotifications } from "../../../src/core/sync/typing.ts";
import { FakeClock } from "../../fakes/clock.ts";

const ROOM = 1;
const ANNA = { id: 7, name: "Anna" };
const BEN = { id: 8, name: "Ben" };

function start() {
  const clock = new FakeClock();
  const sent: ClientFrame[] = [];
  const count = { changes: 0 };
  const typing = new TypingNotifications({
    clock,
    send: (frame) => sent.push(frame),
    changed: () => {
      count.changes += 1;
    },
  });
  const names = () => typing.usersIn(ROOM).map((person) => person.name);
  return { clock, sent, count, typing, names };
}

test("shows who is typing until 5 s after the last frame", async () => {
  const { clock, count, typing, names } = start();
  typing.received({ t: "typing", room: ROOM, person: ANNA });
  await clock.advance(TYPING_INTERVAL_MS);
  typing.received({ t: "typing", room: ROOM, person: ANNA });
  typing.received({ t: "typing", room: ROOM, person: BEN });
  assert.deepEqual(names(), ["Anna", "Ben"]);
  assert.equal(count.changes, 2, "a repeated frame changes nothing");
  await clock.advance(TYPING_SHOWN_MS - 1);
  assert.deepEqual(names(), ["Anna", "Ben"]);
  await clock.advance(1);
  assert.deepEqual(names(), []);
  assert.equal(count.changes, 4);
});

test("ends the notification of an author whose message arrives in the same room", async () => {
  const { clock, count, typing, names } = start();
  typing.received({ t: "typing", room: ROOM, person: ANNA });
  typing.received({ t: "typing", room: ROOM, person: BEN });
  typing.messageReceived(2, ANNA.id);
  typing.messageReceived(ROOM, ANNA.id);
  assert.deepEqual(names(), ["Ben"]);
  assert.equal(count.changes, 3);
  await clock.advance(TYPING_SHOWN_MS);
  assert.equal(count.changes, 4, "the timer of the first notification was cancelled");
});

test("limits the frames for the user's own typing, and starts again after sending", async () => {
  const { clock, sent, typing } = start();
  for (let character = 0; character < 50; character += 1) {
    typing.input(ROOM);
    await clock.advance(100);
  }
  assert.equal(sent.length, 2, "50 characters in 5 s");
  typing.messageSent(ROOM);
  typing.input(ROOM);
  typing.input(2);
  assert.equal(sent.length, 4);
});
