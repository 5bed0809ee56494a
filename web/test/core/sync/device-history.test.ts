// The history on the device shows what the server had, continues without a gap, and keeps nothing that it should not.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import type { MessageEvent, RoomEvent } from "../../../src/core/protocol/event.ts";
import { changesOf, currentMessage } from "../../../src/core/sync/current-message.ts";
import { INDEX_KEY, loadHistory, type RoomCopy } from "../../../src/core/sync/device-history.ts";
import { COPY_ROOMS_MAX } from "../../../src/core/sync/history-writer.ts";
import {
  COPY_BYTES_MAX,
  COPY_EVENTS_MAX,
  COPY_MESSAGES_MAX,
  COPY_REPLIES_MAX,
  COPY_THREADS_MAX,
  rememberTally,
  rememberThread,
} from "../../../src/core/sync/room-copy.ts";
import type { RoomSync } from "../../../src/core/sync/room-sync.ts";
import { countsAsUnread } from "../../../src/core/sync/unread.ts";
import { firstSeq, items } from "../../../src/features/messages/row-window.ts";
import { anyActions } from "../../fakes/arbitrary.ts";
import { eventsOf, stateAfter } from "../../fakes/changes.ts";
import { FakeClock } from "../../fakes/clock.ts";
import { Device, ME, OTHER } from "../../fakes/device.ts";

async function connected(rooms = [1, 2]): Promise<Device> {
  const device = new Device(new FakeClock(), 1, rooms);
  device.engine.start();
  await settle(device);
  return device;
}

const settle = (device: Device) => device.clock.advance(100);
const roomOf = (device: Device, id = 1) => device.engine.rooms.get(id) as RoomSync;
const copyOf = (device: Device, id = 1) => JSON.parse(device.history.records.get(id) as string) as RoomCopy;

function post(device: Device, body: string, fields: Partial<MessageEvent> = {}, room = 1): MessageEvent {
  return device.cluster.apply(OTHER, `cid-${device.cluster.slot}`, room, body, fields).event;
}

/** Adds events without telling the page, which must then reconnect. */
function append(device: Device, ...events: object[]): void {
  const { cluster } = device;
  for (const event of events) {
    const common = { seq: cluster.events(1).length + 1, slot: ++cluster.slot, ts: 1, author: OTHER };
    cluster.events(1).push({ ...common, ...event } as unknown as RoomEvent);
  }
}

async function save(device: Device, opened?: number[]): Promise<void> {
  await settle(device);
  await device.save(opened);
}

/** A visit in which the user opens no room. */
async function nextContact(device: Device): Promise<void> {
  await device.revisit();
  await save(device, []);
}

test("shows the stored messages without a gateway, and moves no read marker", async () => {
  const device = await connected();
  post(device, "one");
  post(device, "never opened", {}, 2);
  await save(device, [1]);
  device.gateway.reachable = false;
  await device.revisit();
  assert.deepEqual([device.shown(1), device.shown(2)], [["one"], []]);
  assert.ok(roomOf(device).isStale);
  device.engine.reads.markRead(1, 1);

  post(device, "two");
  device.gateway.reachable = true;
  await device.clock.advance(20_000);
  assert.deepEqual(device.shown(1), ["one", "two"]);
  assert.ok(!roomOf(device).isStale);
  assert.equal(device.engine.reads.of(1), 0);
  assert.ok(!device.gateway.received.some(({ t }) => t === "read"));
  assert.deepEqual(device.liveSeqs, [1, 1], "neither stored nor replayed messages count as new again");
  assert.equal(device.historyRequests, 0);
});

test("property: after any visits, messages are as on the server, and no replaced text is stored", async () => {
  await fc.assert(
    fc.asyncProperty(anyActions, fc.array(fc.nat({ max: 30 }), { maxLength: 4 }), async (actions, cuts) => {
      const device = await connected([1]);
      const events = eventsOf(actions);
      for (const count of [...cuts.sort((a, b) => a - b), events.length]) {
        device.engine.stop();
        const known = device.cluster.events(1);
        known.push(...events.slice(known.length, count));
        device.cluster.slot = known.length;
        await device.revisit();
        device.engine.setFocus(1);
        await save(device);
        await device.revisit();

        const { log } = roomOf(device);
        const states = stateAfter(events, known.length);
        assert.equal(log.last, known.length);
        for (const [seq, state] of states) {
          const current = currentMessage(log.find(seq) as MessageEvent, changesOf(log.pieces));
          const reactions = current.reactions.flatMap(({ emoji, people }) =>
            people.map(({ id }) => [emoji, id]),
          );
          assert.deepEqual(
            [current.body, current.deleted, current.pinned, current.edited?.seq ?? 0, reactions.sort()],
            [state.body, state.deleted, state.pinned, state.edited, state.reactions.sort()],
          );
          assert.equal(current.replies, state.replies);
        }
        const bodies = new Set([...states.values()].map(({ body }) => body));
        for (const [text] of device.history.text.matchAll(/(text|edit) \d+/g))
          assert.ok(bodies.has(text), text);
      }
      device.engine.stop();
    }),
    { numRuns: 200, seed: 20_270_104 },
  );
});

test("keeps unknown fields, except those of a deleted or expired message", async () => {
  const device = await connected();
  for (const name of ["kept", "deleted", "expired"])
    post(device, name, { future: `${name} field` } as object);
  await save(device);
  append(
    device,
    { kind: "reaction_removed", of: 1, emoji: "", future: "kept vote" },
    { kind: "reaction_removed", of: 2, emoji: "", future: "deleted vote" },
    { kind: "deleted", of: 2 },
    { kind: "deleted", of: 3, expired: [3] },
  );
  await nextContact(device);
  assert.deepEqual(device.history.text.match(/\w+ (field|vote)/g), ["kept field", "kept vote"]);
});

test("stores an event of an unknown kind whole, but neither shows nor counts it", async () => {
  const device = await connected();
  post(device, "kept");
  post(device, "deleted");
  await save(device);
  append(
    device,
    { kind: "task_done", task: "kept task", body: "hidden" },
    { kind: "task_done", of: 2, task: "deleted task" },
    { kind: "deleted", of: 2 },
    { kind: "constructor" },
  );
  post(device, "after");
  await nextContact(device);
  assert.deepEqual(copyOf(device).events[2], device.cluster.events(1)[2]);
  assert.deepEqual(device.history.text.match(/\w+ task/g), ["kept task"]);

  await device.revisit();
  await save(device);
  const { log } = roomOf(device);
  assert.deepEqual(items(log.pieces).map(firstSeq), [1, 2, 7]);
  const counted = copyOf(device).events.filter((event) => countsAsUnread(event, 0));
  assert.deepEqual(
    counted.map(({ seq }) => seq),
    [1, 2, 7],
  );
});

test("stores no placeholder of an event, so that a later visit loads its content", async () => {
  const device = await connected();
  post(device, "before");
  await save(device);
  append(device, { kind: "unknown" });
  post(device, "after");
  await nextContact(device);
  assert.deepEqual(
    copyOf(device).events.map(({ seq }) => seq),
    [3],
  );
});

test("drops the stored messages when too many events were missed to know their changes", async () => {
  const device = await connected();
  post(device, "secret");
  await save(device);
  rememberThread(roomOf(device), 1, []);
  await save(device);
  device.engine.stop();
  device.cluster.change(1, 1);
  device.otherWrites(1, 600);
  await nextContact(device);
  assert.doesNotMatch(device.history.text, /secret/);
  assert.equal(copyOf(device).events.at(-1)?.seq, 602);
});

test("deletes a room that the user has lost, although it is not open", async () => {
  const device = await connected();
  post(device, "stays");
  post(device, "secret", {}, 2);
  await save(device);
  device.engine.stop();
  device.cluster.rooms.delete(2);
  await nextContact(device);
  assert.deepEqual([...device.history.records.keys()].sort(), [1, INDEX_KEY]);
  assert.doesNotMatch(device.history.text, /secret/);
});

for (const [name, restore] of Object.entries({
  "a restore": (device: Device) => {
    device.cluster.restore_generation += 1;
  },
  "a rollback of the servers' disks": (device: Device) => {
    device.cluster.slot = 0;
  },
}))
  test(`drops everything after ${name}`, async () => {
    const device = await connected();
    device.otherWrites(1, 3);
    await save(device);
    device.engine.stop();
    device.cluster.events(1).length = 0;
    restore(device);
    device.cluster.apply(OTHER, "new", 1, "new history");
    await device.revisit();
    device.engine.setFocus(1);
    await save(device, []);
    assert.deepEqual(device.shown(1), ["new history"]);
    assert.equal(device.history.text, "");
  });

test("loads no older page until a gateway has confirmed the stored events", async () => {
  const device = await connected();
  device.otherWrites(1, 60);
  await save(device);
  await device.revisit();
  await assert.rejects(roomOf(device).fillGap(1, "before"));
  await settle(device);
  await roomOf(device).fillGap(1, "before");
  assert.equal(roomOf(device).log.loaded_count, 60);
});

test("replaces the name of an erased account, and drops its topic", async () => {
  const device = await connected();
  append(device, { kind: "topic", topic: "Ask Bob" });
  post(device, "hello", { reactions: [{ emoji: "👍", people: [{ id: OTHER.id, name: "Bob" }] }] });
  await save(device);
  assert.match(device.history.text, /Ask Bob/);
  device.people.set(OTHER.id, { ...OTHER, name: "Former member 8", active: false, erased: true });
  await save(device, []);
  assert.doesNotMatch(device.history.text, /Bob/);
  assert.match(device.history.text, /hello/);
});

test("keeps an opened thread, and applies its changes after it has left the newest messages", async () => {
  const device = await connected();
  const root = post(device, "question");
  const replies = ["old answer", "secret"].map((body) =>
    post(device, body, { reply_to: 1, thread_only: true }),
  );
  await settle(device);
  rememberThread(roomOf(device), root.seq, replies);
  device.otherWrites(1, 60);
  await save(device);
  device.cluster.change(1, 2, []);
  device.cluster.change(1, 3);
  append(device, { kind: "reaction_added", of: 1, emoji: "👍" });
  post(device, "late answer", { reply_to: 1, thread_only: true });
  device.otherWrites(1, 60);
  await nextContact(device);
  await device.revisit();
  const [thread] = roomOf(device).threadCopies;
  assert.deepEqual(
    thread?.map(({ body }) => body),
    ["question", "edited", "", "late answer"],
  );
  assert.equal(thread?.[0].reactions?.[0]?.emoji, "👍");
  assert.doesNotMatch(device.history.text, /secret|old answer/);
});

test("keeps the newest result of a poll without any choices, until the poll is deleted", async () => {
  const device = await connected();
  const poll = { question: "Lunch?", options: ["Pizza", "Soup"], counts: [0, 0], voters: 0 };
  const { seq } = post(device, "Lunch?", { poll });
  await save(device);
  const tally = { counts: [2, 1], voters: 3, head: 4, closed_ms: 9 };
  const result = { ...tally, choices: [1] };
  rememberTally(roomOf(device), seq, result);
  await save(device);
  rememberTally(roomOf(device), seq, { counts: [1, 0], voters: 1, head: 2 });
  await save(device);
  await nextContact(device);
  assert.deepEqual(roomOf(device).tallies, { [seq]: tally });

  device.cluster.change(1, seq);
  await save(device);
  assert.deepEqual(copyOf(device).tallies, {});
});

test("stays within its limits", async () => {
  const rooms = Array.from({ length: COPY_ROOMS_MAX + 2 }, (_, index) => index + 1);
  const device = await connected(rooms);
  for (const room of rooms) device.otherWrites(room, room === 3 ? 80 : 1);
  for (let n = 0; n < 400; n += 1) post(device, "reply", { reply_to: 1, thread_only: true }, 4);
  for (let n = 0; n < 40; n += 1) post(device, "あ".repeat(5_000), {}, 5);
  await settle(device);
  for (let root = 1; root < 20; root += 1) rememberThread(roomOf(device, 3), root, []);
  rememberThread(roomOf(device, 4), 1, []);
  await save(device, [1, 2]);
  await save(device, rooms.slice(2));
  assert.deepEqual(new Set(device.history.records.keys()), new Set([INDEX_KEY, ...rooms.slice(2)]));
  assert.equal(copyOf(device, 3).events.length, COPY_MESSAGES_MAX);
  assert.equal(copyOf(device, 3).threads.length, COPY_THREADS_MAX);
  assert.equal(copyOf(device, 4).events.length, COPY_EVENTS_MAX);
  assert.equal(copyOf(device, 4).threads[0]?.length, 1 + COPY_REPLIES_MAX);
  assert.ok(Buffer.byteLength(JSON.stringify(copyOf(device, 5))) <= COPY_BYTES_MAX);
  assert.equal(copyOf(device, 5).events.at(-1)?.seq, 41);
});

test("a tab that is behind brings no deleted text back, and one that never loaded the room removes it", async () => {
  const [ahead, behind] = [await connected(), await connected()];
  behind.history = ahead.history;
  for (const device of [ahead, behind])
    for (const body of ["first secret", "second secret"]) post(device, body);
  ahead.cluster.change(1, 1);
  await save(ahead);
  await save(behind);
  assert.doesNotMatch(ahead.history.text, /first secret/);

  behind.cluster.change(1, 1);
  behind.reload();
  await settle(behind);
  assert.deepEqual(behind.shown(1), [null]);
  behind.cluster.change(1, 2);
  await save(behind, []);
  assert.doesNotMatch(ahead.history.text, /secret/);
  assert.equal(copyOf(ahead).events.length, 4);
});

test("ignores corrupt records and the history of another account", async () => {
  const device = await connected();
  device.otherWrites(1, 3);
  device.otherWrites(2, 1);
  await save(device);
  const { storage, records } = device.history;
  assert.equal(await loadHistory(storage, OTHER.id), undefined);
  const good = copyOf(device);
  const [first, , third] = good.events;
  const broken = [
    { ...good, events: [first, third] },
    { ...good, events: [{ ...first, author: null }] },
    { events: 1 },
  ];
  for (const record of [undefined, 7, "{", "null", ...broken.map((copy) => JSON.stringify(copy))]) {
    device.history.records = new Map(records).set(1, record);
    assert.deepEqual([...((await loadHistory(storage, ME.id))?.rooms.keys() ?? [])], [2]);
  }
  device.history.records.set(INDEX_KEY, '{"format":2}');
  assert.equal(await loadHistory(storage, ME.id), undefined);
  assert.equal(await loadHistory(() => Promise.reject(new Error("no IndexedDB")), ME.id), undefined);
});

test("reports a full storage to its caller", async () => {
  const device = await connected();
  device.otherWrites(1);
  device.history.isFull = true;
  await assert.rejects(save(device), /quota/);
});

test("shows a message once if a crash has left it in both the outbox and the history", async () => {
  const device = await connected();
  await device.engine.send(1, "once");
  const rows = [...device.storage.rows];
  await save(device);
  device.storage.rows = rows;
  device.gateway.reachable = false;
  await device.revisit();
  await settle(device);
  assert.deepEqual([device.shown(1), device.engine.outbox.entries], [["once"], []]);
});
