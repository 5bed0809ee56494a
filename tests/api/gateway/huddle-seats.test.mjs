// Seats, limits and revoked access in huddles, across two gateways.

import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { test } from "node:test";

import { PASSWORD } from "../../support/credentials.mjs";
import { upTo } from "../../support/waiting.mjs";
import { connect, ended, roomWith, team, TURN_SECRET } from "../features/huddles/team.mjs";

const { owner } = team;

const revoked = async (asker, ...others) => {
  const people = others.map(({ client, peer }) => ({ id: client.id, peer }));
  return (await asker.client.ok("POST", `/rooms/${asker.room}/huddle/check`, { people })).revoked;
};

test("a user has one seat, and a closed socket gives it up without ending the call", async (t) => {
  const {
    room,
    all: [ann, ben],
  } = await roomWith(t, 2);
  await ann.join();
  await ben.join();
  const tab = await connect(
    t,
    Object.assign(ann.client.copy(), { id: ann.client.id, url: ben.client.url }),
    room,
  );
  await tab.join();
  await ann.sees([tab, ben]);
  assert.equal(await ann.rejection(), "moved");
  assert.equal(await ann.rejection({ peer: ben.peer, take: true }), "moved", "another session's peer");

  await tab.socket.close();
  await ben.sees([ben]);
  assert.deepEqual(await revoked(ben, tab), []);
});

test("a heartbeat does not cancel the `take` that precedes it", async (t) => {
  const [ann] = (await roomWith(t, 1)).all;
  await ann.join();
  Object.assign(ann, await ann.client.ok("POST", `/rooms/${ann.room}/huddle`, {}));
  // The gateway reads the second frame while it asks a replica about the first.
  ann.here({ take: true });
  ann.here();
  await ann.sees((peers) => peers.includes(ann.peer) || ann.frames("huddle_rejected").length > 0);
  assert.deepEqual(ann.frames("huddle_rejected"), []);
});

test("calling again or calling back starts a new huddle, but not endlessly", async (t) => {
  const {
    room,
    all: [ann, ben],
  } = await roomWith(t, 2);
  const { seq: first } = await ann.join();
  await ben.sees([ann]);
  await ann.socket.close();
  await ben.sees([]);
  assert.ok((await ben.join()).seq > first);
  const { of, huddle } = await ended(ben);
  assert.deepEqual([of, huddle.answered], [first, undefined]);

  for (const _ of upTo(9)) {
    const { seq } = ben;
    ben.socket.send({ t: "huddle_leave" });
    await ben.sees([]);
    assert.ok((await ben.join()).seq > seq);
  }
  ben.socket.send({ t: "huddle_leave" });
  await ben.sees([]);
  assert.equal((await ben.client.send("POST", `/rooms/${room.id}/huddle`, {})).code, "rate_limited");
});

test("drops a user who leaves the room or is signed out", async (t) => {
  const { room, all } = await roomWith(t, 3);
  const [ann, ben, cleo] = all;
  for (const one of all) await one.join();
  await owner.ok("POST", `/rooms/${room.id}/members/${ben.client.id}/remove`, {});
  // Her other session must not keep the old one in the call.
  await team.visitor().signIn(cleo.client.name, PASSWORD);
  await cleo.client.ok("POST", "/sign-out");
  await ann.sees([ann]);
  assert.deepEqual(await revoked(ann, ...all), [ben.peer, cleo.peer]);
  assert.equal(await ben.rejection(), "not_member");
  assert.equal((await ben.client.send("GET", `/rooms/${room.id}/huddle`)).status, 404);
});

test("rejects a ninth person, a large signal and a flood", async (t) => {
  const {
    room,
    all: [last, ...seated],
  } = await roomWith(t, 9);
  const { seq, peer } = await last.client.ok("POST", `/rooms/${room.id}/huddle`, {});
  await Promise.all(seated.map((one) => one.join()));
  await last.sees(seated);
  assert.equal((await last.client.send("POST", `/rooms/${room.id}/huddle`, {})).code, "huddle_full");
  assert.equal(await last.rejection({ seq, peer }), "full");

  const [ann, ben] = seated;
  ann.signal(ben, "x".repeat(25_000));
  for (const _ of upTo(40)) ann.signal(ben, "x".repeat(24_000));
  await ann.socket.ping();
  assert.deepEqual(
    new Set(ann.frames("err").map(({ code }) => code)),
    new Set(["bad_request", "rate_limited"]),
  );
});

test("signs TURN credentials, and obeys the admin's mode", async (t) => {
  const {
    room,
    all: [ann],
  } = await roomWith(t, 1);
  t.after(() => owner.ok("PATCH", "/team", { huddles: "on" }));
  await owner.ok("PATCH", "/team", { huddles: "relay_only" });
  ann.client.url = owner.url;
  const {
    ice_servers: [turn, stun],
    relay_only,
  } = await ann.join();
  assert.deepEqual([stun, relay_only], [{ urls: ["stun:turn.invalid"] }, true]);
  assert.equal(turn.credential, createHmac("sha1", TURN_SECRET).update(turn.username).digest("base64"));
  const [expiry, user] = turn.username.split(":").map(Number);
  assert.deepEqual([Math.round((expiry - Date.now() / 1000) / 600), user], [6, ann.client.id]);
  assert.equal((await ann.client.send("GET", "/huddles/ice-servers")).status, 403);

  await owner.ok("PATCH", "/team", { huddles: "off" });
  assert.equal((await ann.client.send("POST", `/rooms/${room.id}/huddle`, {})).code, "forbidden");
  assert.equal(await ann.rejection({ seq: ann.seq + 1 }), "ended");
  assert.equal((await ended(ann)).huddle.answered, undefined);
});
