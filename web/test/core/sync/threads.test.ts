// The unread counts of threads and of their rooms are equal to a recount (claim C5 of docs/consensus.md),
// under random schedules of replies, edits, deletions, other devices, gaps, reconnects and lost frames.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import type { MessageEvent } from "../../../src/core/protocol/event.ts";
import { THREAD_REQUESTS_MAX } from "../../../src/core/protocol/limits.ts";
import { ThreadMarkers } from "../../../src/core/sync/thread-markers.ts";
import { FakeClock, seededRandom } from "../../fakes/clock.ts";
import { Device, ME, OTHER } from "../../fakes/device.ts";
import { FakeThreads } from "../../fakes/threads.ts";

const ROOM = 1;
const ROOTS = [1, 2, 3];

/** A page in a room whose first messages begin the threads. */
class Page {
  readonly clock = new FakeClock();
  readonly device: Device;
  readonly model: FakeThreads;
  markers!: ThreadMarkers;
  loads = 0;
  private cids = 0;

  constructor(seed = 1) {
    this.device = new Device(this.clock, seed);
    const { cluster } = this.device;
    this.model = new FakeThreads(ME.id, (room) => cluster.events(room));
    cluster.threads = this.model;
    this.device.otherWrites(ROOM, ROOTS.length);
  }

  static async connected(): Promise<Page> {
    const page = new Page();
    await page.load(100);
    return page;
  }

  /** The markers are loaded `lateMs` after the rest of the page. */
  async load(lateMs: number): Promise<void> {
    const { clock, device } = this;
    this.markers?.close();
    device.reload();
    await clock.advance(lateMs);
    this.markers = new ThreadMarkers({
      random: () => 0,
      clock,
      ownId: ME.id,
      engine: device.engine,
      changed: () => {},
      loadCounts: async () => {
        this.loads += 1;
        if (device.http_down) throw new Error("lost");
        // Frames overtake the response.
        const rooms = device.cluster.joined();
        await new Promise<void>((resolve) => clock.after(300, resolve));
        return rooms;
      },
    });
  }

  cid(): string {
    return `cid-${this.cids++}`;
  }

  reply(thread: number, fields: Partial<MessageEvent> = {}, author = OTHER): number {
    const all = { reply_to: thread, thread_only: !fields.also_in_room, ...fields };
    return this.device.cluster.apply(author, this.cid(), ROOM, "reply", all).event.seq;
  }

  /** Thread, unread replies and mentions. */
  shown(): number[][] {
    return [...this.markers.in(ROOM)]
      .filter(([, { unread }]) => unread > 0)
      .sort(([a], [b]) => b - a)
      .map(([root, { unread, mentions }]) => [root, unread, mentions]);
  }

  /** Passes time while the view shows the counts, which makes the page load the missing ones. */
  async watch(seconds: number): Promise<void> {
    for (let n = 0; n < seconds; n += 1) {
      this.shown();
      this.inRoom();
      await this.clock.advance(1_000);
    }
  }

  inRoom(): { unread: number; mentions: number } | undefined {
    const { rooms, reads } = this.device.engine;
    const room = rooms.get(ROOM);
    return room && { unread: reads.unread(room).count, mentions: reads.unread(room).mentions };
  }
}

const step = fc.record({
  action: fc.constantFrom(
    ...(["reply", "reply", "reply", "mention", "mention", "own reply", "also in room", "flood"] as const),
    ...(["edit", "delete", "read", "read", "unread", "follow", "leave", "open"] as const),
    ...(["wait", "wait", "wait", "wait", "cut", "lag", "reload", "http", "scroll"] as const),
  ),
  thread: fc.constantFrom(...ROOTS),
  pick: fc.nat(1_000),
  /** On this device, or on another one. */
  here: fc.boolean(),
});
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

async function play(page: Page, { action, thread, pick, here }: Step): Promise<unknown> {
  const { device, model, markers } = page;
  const replies = model.replies(ROOM, thread);
  const seq = replies[pick % replies.length]?.seq ?? thread;
  const common = { cid: page.cid(), room: ROOM, thread };
  switch (action) {
    case "reply":
      return page.reply(thread);
    case "mention":
      return page.reply(thread, { mentions: [ME.id] });
    case "own reply":
      return here ? device.engine.send(ROOM, "mine", thread) : page.reply(thread, {}, ME);
    case "also in room":
      return page.reply(thread, { also_in_room: true, mentions: here ? [ME.id] : [] });
    case "flood":
      return device.otherWrites(ROOM, pick % 4 === 0 ? 510 : 55);
    case "edit":
      return device.cluster.change(ROOM, seq, here ? [ME.id] : []);
    case "delete":
      return device.cluster.change(ROOM, seq);
    case "read":
      return here ? markers.markRead(ROOM, thread, seq) : model.request({ t: "read_thread", ...common, seq });
    case "unread":
      if (here) return void markers.markUnread(ROOM, thread, seq - 1);
      return model.request({ t: "read_thread", ...common, seq: seq - 1, unread: true });
    case "follow":
    case "leave": {
      const on = action === "follow";
      return here ? void markers.follow(ROOM, thread, on) : model.request({ t: "follow", ...common, on });
    }
    case "open":
      return markers.loaded(model.state(ROOM, thread));
    case "wait":
      return page.clock.advance([3, 30, 1_100, 4_000][pick % 4] ?? 0);
    case "cut":
      return device.gateway.cut();
    case "lag":
      return device.gateway.lag();
    case "reload":
      return page.load(here ? 0 : 100);
    case "http":
      device.http_down = here;
      return;
    case "scroll":
      return device.engine.rooms
        .get(ROOM)
        ?.loadAround(seq)
        .catch(() => {});
  }
}

test("property: counts the threads and the room as a recount does, without a new connection", async () => {
  let unreadThreads = 0;
  await fc.assert(
    fc.asyncProperty(
      fc.array(step, { minLength: 5, maxLength: 50, size: "max" }),
      fc.integer(),
      fc.constantFrom(0, 0.3),
      async (schedule, seed, rate) => {
        const page = new Page(seed);
        const { device, model } = page;
        const random = seededRandom(seed);
        let faultRate: number = rate;
        // Events are lost or late, so that they and the states overtake each other.
        device.gateway.mangle = (frame) => {
          if (frame.t === "uev") return [{ frame, later_ms: seed % 2 === 0 ? 20 : 0 }];
          if (frame.t !== "ev" || random() >= faultRate) return [{ frame, later_ms: 0 }];
          return random() < 0.5 ? [] : [{ frame, later_ms: Math.floor(random() * 200) }];
        };
        await page.load(100);
        for (const one of schedule) {
          await play(page, one);
          page.shown();
        }
        faultRate = 0;
        device.http_down = false;
        await page.watch(20);
        // Shows the page that it has lost the events before this one.
        device.otherWrites(ROOM);
        await page.watch(15);
        const truth = model.unread(ROOM).map(({ thread, unread, mentions }) => [thread, unread, mentions]);
        assert.deepEqual(page.shown(), truth);
        assert.deepEqual(page.inRoom(), model.counts(ROOM).without_threads);
        const { loads } = page;
        await page.watch(3);
        assert.equal(page.loads, loads, "the page stops asking");
        unreadThreads += truth.length;
        page.markers.close();
        device.engine.stop();
      },
    ),
    { numRuns: Number(process.env["RUNS"] ?? 150), seed: Number(process.env["SEED"] ?? 20_261_227) },
  );
  assert.ok(unreadThreads > 100, `only ${unreadThreads} threads were unread at the end`);
});

test("counts live replies, their edits and their deletion without asking the gateway", async () => {
  const page = await Page.connected();
  page.reply(1);
  const mention = page.reply(1, { mentions: [ME.id] });
  const later = page.reply(1);
  await page.watch(2);
  assert.deepEqual(page.shown(), [[1, 2, 1]]);
  page.device.cluster.change(ROOM, later, [ME.id]);
  await page.watch(2);
  assert.deepEqual(page.shown(), [[1, 2, 2]]);
  page.device.cluster.change(ROOM, mention);
  await page.watch(2);
  assert.deepEqual([page.shown(), page.loads], [[[1, 1, 1]], 0]);
});

test("reads a thread at once on this device, and tells the cluster once per second", async () => {
  const page = await Page.connected();
  for (let n = 0; n < 20; n += 1) {
    const seq = page.reply(1, { mentions: [ME.id] });
    await page.clock.advance(100);
    assert.deepEqual(page.shown(), [[1, 1, 1]]);
    page.markers.markRead(ROOM, 1, seq);
    assert.deepEqual(page.shown(), []);
  }
  await page.watch(3);
  assert.deepEqual([page.shown(), page.model.unread(ROOM)], [[], []]);
  assert.equal(page.device.gateway.received.filter(({ t }) => t === "read_thread").length, 3);
});

test("keeps a thread read when an older response arrives after the new state", async () => {
  const page = await Page.connected();
  const seq = page.reply(1, { mentions: [ME.id] });
  const response = page.model.state(ROOM, 1);
  page.model.request({ t: "read_thread", cid: "elsewhere", room: ROOM, thread: 1, seq });
  await page.watch(1);
  page.markers.loaded(response);
  assert.deepEqual(page.shown(), []);
});

test("finds the threads that the gateway left out once others are read", async () => {
  const page = new Page();
  page.model.listedMax = 2;
  const [, , last = 0] = ROOTS.map((root) => page.reply(root, { mentions: [ME.id] }));
  await page.load(100);
  const roots = () => page.shown().map(([root]) => root);
  assert.deepEqual(roots(), [3, 2]);
  page.markers.markRead(ROOM, 3, last);
  await page.watch(3);
  assert.deepEqual(roots(), [2, 1]);
});

test("marks hundreds of threads as read with a bounded number of requests at a time", async () => {
  const page = new Page();
  page.model.listedMax = Infinity;
  page.device.otherWrites(ROOM, 3 * THREAD_REQUESTS_MAX);
  const roots = page.device.cluster.events(ROOM).map(({ seq }) => seq);
  const last = Math.max(...roots.map((root) => page.reply(root, { mentions: [ME.id] })));
  await page.load(100);
  for (const root of roots) page.markers.markRead(ROOM, root, last);
  await page.clock.advance(1_900);
  assert.equal(page.model.unread(ROOM).length, roots.length - 1 - THREAD_REQUESTS_MAX);
  await page.watch(5);
  assert.deepEqual(page.model.unread(ROOM), []);
});

test("follows a thread again after an own reply, for which the cluster sends no state", async () => {
  const page = await Page.connected();
  page.markers.loaded(page.model.state(ROOM, 1));
  assert.equal(page.markers.in(ROOM).get(1)?.following, false);
  await page.device.engine.send(ROOM, "mine", 1);
  await page.watch(1);
  assert.equal(page.markers.in(ROOM).get(1)?.following, true);
});

test("sends a reply to the room too after a reload", async () => {
  const page = await Page.connected();
  page.device.gateway.silent = true;
  await page.device.engine.send(ROOM, "for all", 1, [], true);
  await page.watch(1);
  page.device.gateway.silent = false;
  await page.load(1_000);
  assert.deepEqual(
    page.model.replies(ROOM, 1).map(({ body, also_in_room }) => [body, also_in_room]),
    [["for all", true]],
  );
});

test("counts a reply that was stored before threads had read markers for its room", async () => {
  const page = new Page();
  await page.load(100);
  page.reply(1, { thread_only: false, mentions: [ME.id] });
  await page.device.engine.send(ROOM, "mine");
  await page.watch(2);
  assert.deepEqual([page.markers.in(ROOM).size, page.loads], [0, 0]);
  assert.deepEqual(page.inRoom(), { unread: ROOTS.length + 1, mentions: 1 });
});

test("counts the rest of a partly read thread whose replies are not in the log", async () => {
  const page = new Page();
  page.reply(1, {}, ME);
  const seqs = [page.reply(1, { mentions: [ME.id] }), page.reply(1), page.reply(1, { mentions: [ME.id] })];
  page.device.otherWrites(ROOM, 2_000);
  await page.load(100);
  await page.watch(2);
  assert.equal(page.device.engine.rooms.get(ROOM)?.log.find(seqs[1] ?? 0), undefined);
  assert.deepEqual(page.shown(), [[1, 3, 2]]);
  const replies = page.model.replies(ROOM, 1).map((reply) => ({ ...reply, following: true }));
  page.markers.markRead(ROOM, 1, seqs[0] ?? 0, replies);
  assert.deepEqual(page.shown(), [[1, 2, 1]], "before the gateway has counted");
  await page.watch(5);
  assert.deepEqual(page.shown(), [[1, 2, 1]]);
});
