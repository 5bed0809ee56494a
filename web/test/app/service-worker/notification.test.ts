// What people read on a locked screen.

import assert from "node:assert/strict";
import test from "node:test";

import { notificationOf, replacing } from "../../../src/app/service-worker/notification.ts";

const message = { room: 3, seq: 9, notification: { title: "Ann · #ops", body: "The disk is full" } };

test("shows the texts that the gateway has translated", () => {
  const notification = { title: "3 nouveaux messages", body: "", lang: "fr" };
  const { title, options } = notificationOf({ ...message, notification });
  assert.deepEqual({ title, body: options.body, lang: options.lang }, notification);
  assert.equal(options.tag, "room-3");
  assert.deepEqual(options.data, { room: 3, seq: 9 });
});

test("survives nonsense", () => {
  for (const untitled of [{ ...message, notification: { title: "" } }, undefined, null, {}, "text"])
    assert.equal(notificationOf(untitled).title, "Chatterbox");
});

test("alerts for every test notification", () => {
  const next = notificationOf({ notification: { title: "Test" } });
  assert.equal(replacing(next, [{ title: "Test", body: "", data: next.options.data }]).options.renotify, true);
});

test("calls for each message, but not for one that arrives again", () => {
  const shown = (seq: number) => {
    const { title, options } = notificationOf({ ...message, seq, notification: { title: "Ann", body: `number ${seq}` } });
    return { title, ...options } as Notification;
  };
  const next = notificationOf({ ...message, app_badge: 4 });
  assert.deepEqual([replacing(next, [shown(8)]).count, replacing(next, [shown(10)]).count], [4, undefined]);
  assert.equal(replacing(next, []).options.renotify, false);
  assert.equal(replacing(next, [shown(8)]).options.renotify, true);
  for (const seq of [9, 10]) {
    const { options } = replacing(next, [shown(seq)]);
    assert.deepEqual([options.body, options.silent, options.renotify], [`number ${seq}`, true, undefined]);
    assert.deepEqual(options.data, { room: 3, seq });
  }
});

test("a call stays on the screen until a missed call replaces it, and never the other way round", () => {
  const ringing = { user: 2, afterwards: { title: "Ann", body: "Started a huddle" } };
  const call = notificationOf({ ...message, notification: { title: "Ann is calling" }, ringing });
  const missed = notificationOf({ ...message, notification: { title: "Missed call" } });
  const shown = ({ title, options }: typeof call) => ({ title, ...options }) as Notification;
  assert.equal(call.options.requireInteraction, true);
  assert.equal(replacing(call, [shown(call)]).options.requireInteraction, true);
  for (const { title, options } of [replacing(missed, [shown(call)]), replacing(call, [shown(missed)])])
    assert.deepEqual([title, !!options.requireInteraction], ["Missed call", false]);
});
