// A member, a guest and a bot write all they can for a day. Afterwards a colleague works as usual.
//
// The clock jumps from hour to hour. In each hour, each account puts the colleague into new rooms until the hourly
// limit stops it, and then sends every write in turn. The rate limit would allow 36,000 of those in an hour, which
// makes 2.6 million writes in the day. The test sends WRITES_PER_HOUR of them instead, as fast as they are accepted.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { newCid } from "../../support/credentials.mjs";
import { eventually, upTo } from "../../support/waiting.mjs";
import { createBot } from "../features/src/steps.mjs";
import { GENERAL, startTeam } from "../features/src/team.mjs";
import { FRAMES, LEFT_OUT, REQUESTS, uniqueName, wide, writes } from "./writes.mjs";

const WRITES_PER_HOUR = Number(process.env.WRITES_PER_HOUR ?? 100);
/** The default, which other tests raise. */
const ROOMS_PER_HOUR = 200;
/** A server without the limit would never stop the accounts. */
const ROOMS_TRIED = 240;
const IN_FLIGHT = 12;
const PATIENCE_MS = 300_000;

const team = await startTeam({
  env: {
    CHATTERBOX_GATEWAY_ROOMS_PER_HOUR: String(ROOMS_PER_HOUR),
    CHATTERBOX_GATEWAY_ADDED_MEMBERS_PER_HOUR: "5000",
    CHATTERBOX_GATEWAY_REQUESTS_PER_SECOND_ACCOUNT: "100000",
  },
});
const { owner, clock } = team;
const colleague = await team.signUp("Carol", { role: "admin" });

test("sends every write that such an account can send", async () => {
  const file = new URL("../../../services/gateway/src/openapi.json", import.meta.url);
  const { paths, components } = JSON.parse(await readFile(file, "utf8"));
  const frames = Object.entries(components.schemas)
    .filter(([name, schema]) => name.endsWith("ClientFrame") && schema.properties?.cid)
    .map(([, schema]) => schema.properties.t.const);
  assert.deepEqual(frames.sort(), Object.keys(FRAMES).sort());
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    ["post", "put", "patch", "delete"]
      .filter((method) => methods[method])
      .map((method) => `${method.toUpperCase()} ${path.replace("/api/v1", "")}`),
  );
  const isLeftOut = (operation) => Object.values(LEFT_OUT).some((pattern) => pattern.test(operation));
  assert.deepEqual(
    operations.filter((operation) => !(operation in REQUESTS || isLeftOut(operation))),
    [],
  );
});

/** Every choice of `count` items. */
function* choices(items, count) {
  if (count === 0) yield [];
  else
    for (const [index, item] of items.entries())
      for (const rest of choices(items.slice(index + 1), count - 1)) yield [item, ...rest];
}

/** Puts the colleague into new rooms with the longest names, and returns how many the server has allowed. */
async function pileRooms({ ask, groups }) {
  let [tried, created] = [0, 0];
  const next = async () => {
    if (groups) return (await ask({ t: "direct", people: [colleague.id, ...groups.next().value] })).room;
    const { room } = await ask({ t: "create", name: uniqueName(64), private: true });
    if (room) await ask({ t: "topic", room, topic: wide(250) });
    if (room) await ask({ t: "invite", room, user: colleague.id });
    return room;
  };
  const lane = async () => {
    while (tried++ < ROOMS_TRIED) if (await next()) created++;
  };
  await Promise.all(upTo(IN_FLIGHT).map(lane));
  return created;
}

/** Connects like a released client, and waits until every room is live. */
async function connectColleague(t, start) {
  const [live, errors] = [new Set(), []];
  let ready;
  const socket = colleague.openSocket({
    onText(text) {
      const frame = JSON.parse(text);
      if (frame.t === "ready") ready = frame;
      if (frame.t === "live") live.add(frame.room);
      if (frame.t === "lag") socket.send({ t: "resume", rooms: frame.rooms });
      if (frame.t === "err") errors.push(frame);
    },
  });
  t.after(() => socket.close());
  await socket.find((frame) => frame.t === "hello");
  socket.stopRecording();
  socket.send({ t: "start", useq: 0, min_slot: 0, rooms: {}, ...start });
  const isLive = () => ready?.rooms.every((room) => live.has(room.id));
  await eventually(() => assert.ok(socket.isClosed || isLive()), PATIENCE_MS);
  assert.deepEqual({ closeCode: socket.closeCode, errors }, { closeCode: undefined, errors: [] });
  return ready;
}

test("a colleague connects, reads, searches and gets a reminder afterwards", async (t) => {
  const bystanders = [];
  for (const _ of upTo(16)) bystanders.push(await team.signUp(uniqueName(32)));
  const [member, guest, bot] = [await team.signUp(), await team.signUp(), await createBot(team)];
  await owner.ok("PATCH", `/people/${guest.id}`, { role: "guest" });
  await owner.ok("PUT", `/bots/${bot.id}/permissions`, {
    permissions: ["people", "public_rooms", "manage_rooms"],
  });
  const lobby = await owner.create("lobby", { members: [member] });
  for (const { id } of [guest, bot]) await owner.request({ t: "invite", room: GENERAL.id, user: id });
  const { seq } = await owner.post(lobby, "the zeppelin budget is approved");
  await colleague.request({ t: "join", room: lobby.id });

  const scenes = [];
  for (const client of [member, guest, bot]) {
    await client.connectForLoad();
    const ask = (frame) => client.socket.ask({ ...frame, cid: newCid() });
    const { room: own = GENERAL.id } = await ask({ t: "create", name: uniqueName(64) });
    await ask({ t: "invite", room: own, user: colleague.id });
    const ids = bystanders.map((one) => one.id);
    scenes.push({
      ...{ client, ask, colleague, owner, clock, own, room: GENERAL.id, lobby: lobby.id },
      foreign: (await colleague.post({ id: own }, "please stop")).seq,
      groups: client === guest ? choices(ids, 6) : undefined,
    });
  }

  const [accepted, roomsPerHour] = [new Set(), new Set()];
  for (const _ of upTo(24)) {
    clock.advance(61);
    const hour = async (scene) => {
      await writes(scene, WRITES_PER_HOUR, accepted);
      roomsPerHour.add(await pileRooms(scene));
    };
    await Promise.all(scenes.map(hour));
  }

  const ready = await connectColleague(t, {});
  assert.ok(ready.rooms.length > 3 * 24 * (ROOMS_PER_HOUR - 50), `${ready.rooms.length} rooms`);
  const rooms = Object.fromEntries(ready.rooms.map((room) => [room.id, room.head]));
  await connectColleague(t, { rooms });
  await connectColleague(t, { rooms, useq: ready.useq, lazy: true });
  t.diagnostic(`${ready.rooms.length} rooms, ${Buffer.byteLength(JSON.stringify(ready))} bytes in ready`);

  const get = (path) => colleague.ok("GET", path);
  assert.equal((await get(`/rooms/${GENERAL.id}/events?limit=20`)).events.length, 20);
  assert.equal((await get("/mentions?limit=5")).hits.length, 5);
  assert.equal((await get("/threads?limit=5")).threads.length, 5);
  assert.equal((await get("/unread")).rooms.length, ready.rooms.length);
  assert.equal((await get("/rooms?q=lobby")).rooms[0].id, lobby.id);
  for (const query of ["zeppelin", "budget in:lobby", "from:Olga"])
    await eventually(async () => {
      const { hits } = await get(`/search?q=${encodeURIComponent(query)}`);
      assert.deepEqual(
        hits.map((hit) => [hit.room, hit.seq]),
        [[lobby.id, seq]],
      );
    });

  // The three keep adding overdue reminders until the colleague's has arrived.
  let hasArrived = false;
  const floods = scenes.flatMap(({ client }) =>
    upTo(4).map(async () => {
      while (!hasArrived) await client.send("POST", "/reminders", { at_ms: 1, text: "overdue" });
    }),
  );
  try {
    await colleague.ok("POST", "/reminders", { at_ms: clock.now() + 2000, text: "water the plants" });
    await eventually(async () => assert.deepEqual((await get("/reminders")).reminders, []));
  } finally {
    hasArrived = true;
    await Promise.all(floods);
  }
  const [reminders] = (await get("/rooms?q=Reminders")).rooms;
  assert.match((await get(`/rooms/${reminders.id}/events`)).events.at(-1).body, /water the plants/);

  assert.ok(Math.max(...roomsPerHour) <= ROOMS_PER_HOUR, `${[...roomsPerHour]} rooms in an hour`);
  const all = [...Object.keys(FRAMES), ...Object.keys(REQUESTS)];
  assert.deepEqual(
    all.filter((write) => !accepted.has(write)),
    [],
    "these writes were never accepted",
  );
});
