// What people read on a locked screen.

import assert from "node:assert/strict";
import test from "node:test";

import { notificationOf, replacing } from "../../../src/app/service-worker/notification.ts";

const message = { room: 3, seq: 9, title: "Ann · #ops", body: "The disk is full", count: 1 };

test("shows the message, and how many there are", () => {
  const { title, options } = notificationOf(message, "en-GB");
  assert.equal(title, "Ann · #ops");
  assert.equal(options.body, "The disk is full");
  assert.equal(options.tag, "room-3");
  assert.deepEqual(options.data, { room: 3, seq: 9 });
  const many = notificationOf({ ...message, count: 3 }, "de");
  assert.equal(many.options.body, "3 neue Nachrichten: The disk is full");
});

test("hides the text, and survives nonsense", () => {
  const hidden = notificationOf({ ...message, title: "", body: "" }, "de-AT");
  assert.deepEqual([hidden.title, hidden.options.body], ["Neue Nachricht", ""]);
  for (const nonsense of [undefined, null, {}, "text"])
    assert.equal(notificationOf(nonsense, "fr").title, "New message");
});

test("calls for each message, but not for one that arrives again", () => {
  const shown = (seq: number) => {
    const { title, options } = notificationOf({ ...message, seq, body: `number ${seq}` }, "en");
    return { title, ...options } as Notification;
  };
  const next = notificationOf(message, "en");
  assert.equal(replacing(next, []).options.renotify, false);
  assert.equal(replacing(next, [shown(8)]).options.renotify, true);
  for (const seq of [9, 10]) {
    const { options } = replacing(next, [shown(seq)]);
    assert.deepEqual([options.body, options.silent, options.renotify], [`number ${seq}`, true, undefined]);
    assert.deepEqual(options.data, { room: 3, seq });
  }
});
