// Many changes wait for the write limit, and end with a list of who failed.

import assert from "node:assert/strict";
import { test } from "node:test";

import { RequestFailed, type ServerError } from "../../../src/core/protocol/history.ts";
import { RequestCancelled } from "../../../src/core/sync/requests.ts";
import { inBatches, runTasks, type Task, type Unfinished } from "../../../src/features/bulk/tasks.ts";
import { FakeClock } from "../../fakes/clock.ts";

const people = (count: number) => Array.from({ length: count }, (_, id) => ({ id, name: `P${id}` }));
const oneByOne = (count: number, run: Task["run"]) => people(count).map((one) => ({ subjects: [one], run }));
const failure = (error: Omit<ServerError, "message">) => RequestFailed.of({ message: "", ...error });
const idsOf = (tasks: Unfinished[]) => tasks.flatMap(({ subjects }) => subjects.map(({ id }) => id));
const TOO_FAST = failure({ code: "rate_limited", temporary: true, retry_ms: 2_000 });

test("waits as long as the write limit asks", async () => {
  const clock = new FakeClock();
  const start = clock.now();
  const times: number[] = [];
  const counts: number[] = [];
  const tasks = oneByOne(3, async () => {
    if (times.at(-1) === clock.now() - start) throw TOO_FAST;
    times.push(clock.now() - start);
  });
  const result = runTasks(tasks, { clock, progress: (count) => counts.push(count) });
  await clock.advance(4_000);
  assert.deepEqual([await result, times, counts], [[], [0, 2_000, 4_000], [1, 2, 3]]);
});

test("finds the people who make a batch fail, and adds all others", async () => {
  const added = new Set<number>();
  let requests = 0;
  const tasks = inBatches(people(1_200), async (ids) => {
    requests++;
    assert.ok(ids.length <= 500);
    if (ids.includes(7) || ids.includes(900)) throw failure({ code: "forbidden", reason: "blocked_by_user" });
    for (const id of ids) added.add(id);
  });
  assert.deepEqual([idsOf(await runTasks(tasks)), added.size], [[7, 900], 1_198]);
  assert.ok(requests <= 40, `${requests} requests`);
});

test("does not repeat a batch that fails for everyone", async () => {
  for (const error of [
    failure({ code: "room_archived" }),
    failure({ code: "rate_limited", temporary: false }),
  ]) {
    let requests = 0;
    const tasks = inBatches(people(4), async () => {
      requests++;
      throw error;
    });
    const unfinished = await runTasks(tasks);
    assert.deepEqual([requests, idsOf(unfinished), unfinished[0]?.error], [1, [0, 1, 2, 3], error]);
  }
});

test("stops during a wait, and returns the rest without an error", async () => {
  const clock = new FakeClock();
  const stop = new AbortController();
  const tasks = oneByOne(3, async ([id]) => {
    if (id === 1) throw TOO_FAST;
  });
  const result = runTasks(tasks, { clock, stop: stop.signal });
  await clock.advance(1_000);
  stop.abort();
  await clock.advance(1_000);
  assert.deepEqual(await result, tasks.slice(1));
});

test("asks only once if the user declines to confirm their identity", async () => {
  let questions = 0;
  const tasks = oneByOne(3, async () => {
    questions++;
    throw new RequestCancelled();
  });
  assert.deepEqual([await runTasks(tasks), questions], [tasks, 1]);
});
