import assert from "node:assert/strict";
import { test } from "node:test";

import { mentions } from "../../../src/core/markdown/mentions.ts";
import { RequestFailed } from "../../../src/core/protocol/history.ts";
import { RoomNames } from "../../../src/core/store/room-names.ts";
import type { RoomKind, RoomNamesAnswer } from "../../../src/generated/api.ts";
import { FakePeople } from "../../fakes/people.ts";

function setUp(
  entries: RoomNamesAnswer["names"],
  joined: Record<number, { name: string; kind: RoomKind }> = {},
) {
  const server = new FakePeople(0);
  const requests: string[][] = [];
  const store = new RoomNames({
    ...server,
    fetch: async (names) => {
      requests.push(names);
      if (server.error !== undefined) throw server.error;
      return entries.filter(({ name }) => names.includes(name));
    },
    joined: (id) => joined[id],
    spreadMs: () => 4_000,
  });
  const rooms = new Map(Object.entries(joined).map(([id, { name }]) => [name, Number(id)]));
  const show = (text: string, writtenMs?: number, writtenIn?: number) =>
    mentions(text, {
      people: new Map(),
      rooms,
      findRoom: (...name) => store.find(...name, writtenMs, writtenIn),
    }).flatMap((part) => (part.kind === "room" ? [`${part.room} ${part.name ?? part.text}`] : []));
  const links = async (...message: Parameters<typeof show>) => {
    show(...message);
    await server.clock.advance(5_000);
    return show(...message);
  };
  return { server, requests, show, links };
}

test("a reused name means the room that had it when the text was written", async () => {
  const { links } = setUp([
    { name: "ops", room: 3, current_name: "Ops" },
    { name: "ops", room: 2, current_name: "second", until_ms: 200 },
    { name: "ops", room: 1, current_name: "first", until_ms: 100 },
    { name: "gone", room: 1, current_name: "first", until_ms: 50 },
    { name: "gone", room: 2, current_name: "second", until_ms: 60 },
  ]);
  assert.deepEqual(await links("#OPS, #gone", 99), ["1 first", "2 second"]);
  assert.deepEqual(await links("#ops", 100), ["2 second"]);
  assert.deepEqual(await links("#ops", 200), ["3 Ops"]);
  assert.deepEqual(await links("#ops"), ["3 Ops"]);
  assert.deepEqual(await links("#ops-eu"), []);
});

test("prefers the public room, except in a message of the private room itself", async () => {
  const entries = [1, 2].map((room) => ({ name: "ops", room, current_name: "ops" }));
  const joined = { 2: { name: "renamed", kind: "private" } } as const;
  assert.deepEqual(await setUp(entries, joined).links("#ops", 1, 9), ["1 ops"]);
  assert.deepEqual(await setUp(entries, joined).links("#ops #ops\u2063", 1, 2), ["2 renamed", "1 ops"]);
  const both = { ...joined, 1: { name: "other", kind: "public" } } as const;
  assert.deepEqual(await setUp(entries, both).links("#ops"), ["1 other"]);
  const twoPrivate = { ...joined, 1: { name: "other", kind: "private" } } as const;
  assert.deepEqual(await setUp(entries, twoPrivate).links("#ops"), []);
});

test("a newer text finds a new public room with the name of a private one", async () => {
  const entries = [{ name: "ops", room: 2, current_name: "ops" }];
  const { links } = setUp(entries, { 2: { name: "ops", kind: "private" } });
  assert.deepEqual(await links("#ops", 1), ["2 ops"]);
  entries.push({ name: "ops", room: 1, current_name: "ops" });
  assert.deepEqual(await links("#ops", 2), ["1 ops"]);
});

test("asks once for the names of a screen, and again only for a newer text that may mean a new room", async () => {
  const entries = [{ name: "own", room: 1, current_name: "own" }];
  const { requests, show, links } = setUp(entries, { 1: { name: "own", kind: "public" } });
  await links("C# and # alone, https://example.com/#top, @ann", 1);
  assert.deepEqual(requests, []);
  show("#123 #own", 1);
  await links("#new #123", 2);
  await links("#new", 1);
  assert.deepEqual(requests, [["123", "own", "new"]]);
  entries.push({ name: "new", room: 2, current_name: "new" });
  assert.deepEqual(await links("#123 #own #new", 3), ["1 own", "2 new"]);
  assert.deepEqual(requests.slice(1), [["new"]]);
});

test("keeps requests within the limits of the server and of proxies", async () => {
  const { requests, links } = setUp([]);
  await links(Array.from({ length: 60 }, (_, index) => `#a${index}`).join(" "));
  assert.deepEqual(
    requests.splice(0).map(({ length }) => length),
    [50, 10],
  );
  await links(`#${"設".repeat(100)}`);
  assert.equal(requests.flat().length, 64);
  assert.ok(requests.every((names) => encodeURIComponent(names.join()).length < 5_000));
});

test("the readers of a new message do not all ask at once", async () => {
  const { server, requests, show } = setUp([]);
  show("#new", server.clock.now());
  await server.clock.advance(2_000);
  assert.equal(requests.length, 0);
  await server.clock.advance(100);
  assert.equal(requests.length, 1);
});

test("links joined rooms while offline, and the others after the reconnect", async () => {
  const entries = [{ name: "far", room: 2, current_name: "far" }];
  const { server, requests, links } = setUp(entries, { 1: { name: "own", kind: "public" } });
  server.status.value = { kind: "connecting" };
  server.error = new RequestFailed("internal", "offline", true);
  await links("#own #far");
  assert.deepEqual(await links("#own #far"), ["1 #own"]);
  assert.equal(requests.length, 1);
  server.error = undefined;
  server.status.value = { kind: "ready" };
  assert.deepEqual(await links("#own #far"), ["1 #own", "2 far"]);
});
