// The list of people follows the frame `changed`, and is loaded only when no frame can tell.

import assert from "node:assert/strict";
import { test } from "node:test";

import type { PersonEntry } from "../../src/generated/api.ts";
import { Directory, RELOAD_DELAY_MS } from "../../src/store/directory.ts";
import { FakeClock } from "../fakes/clock.ts";

const person = (id: number, name: string) => ({ id, name, active: true, role: "member" }) as PersonEntry;

function setUp() {
  const clock = new FakeClock();
  const requests: { resolve(people: PersonEntry[]): void; reject(error: Error): void }[] = [];
  const directory = new Directory({
    clock,
    random: () => 0.5,
    fetch: () => new Promise((resolve, reject) => requests.push({ resolve, reject })),
  });
  const heard: (readonly string[] | undefined)[] = [];
  directory.onChange((kinds) => heard.push(kinds));
  const names = () => directory.people.value.map(({ name }) => name);
  return { directory, requests, heard, names, wait: () => clock.advance(2 * RELOAD_DELAY_MS) };
}

test("replaces and adds people without a request", async () => {
  const { directory, requests, heard, names, wait } = setUp();
  directory.changed({ people: [person(2, "Ben")] });
  directory.changed({ people: [person(2, "Benno"), person(1, "Ann")], reload: ["groups"] });
  await wait();
  assert.deepEqual([names(), requests.length], [["Ann", "Benno"], 0]);
  assert.deepEqual(heard, [["people"], ["people", "groups"]]);
});

test("keeps a change that arrives while an older list is on its way", async () => {
  const { directory, requests, names, wait } = setUp();
  directory.changed({ reload: ["people"] });
  directory.changed({ people: [person(2, "Benno")] });
  requests[0]?.resolve([person(1, "Ann"), person(2, "Ben")]);
  await wait();
  assert.deepEqual(names(), ["Ann", "Benno"]);
});

test("ignores an answer that a later one has overtaken, but not if that one failed", async () => {
  const { directory, requests, names, wait } = setUp();
  for (let count = 0; count < 3; count += 1) void directory.load();
  requests[2]?.reject(new Error("offline"));
  requests[1]?.resolve([person(1, "new")]);
  await wait();
  requests[0]?.resolve([person(1, "old")]);
  await wait();
  assert.deepEqual(names(), ["new"]);
});

test("asks for an unknown author only if no frame brings them, as with an older gateway", async () => {
  const { directory, requests, wait } = setUp();
  directory.expect([1]);
  directory.changed({ people: [person(1, "Ann")] });
  await wait();
  assert.equal(requests.length, 0);
  directory.expect([2]);
  directory.expect([3]);
  await wait();
  assert.equal(requests.length, 1);
});

test("has all lists loaded once after connecting, and none after it has stopped", async () => {
  const { directory, requests, heard, wait } = setUp();
  directory.outdate();
  directory.outdate();
  await wait();
  directory.outdate();
  directory.stop();
  await wait();
  assert.deepEqual([requests.length, heard], [1, [undefined]]);
});
