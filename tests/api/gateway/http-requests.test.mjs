// Every WebSocket request has an HTTP route with the same fields, effect, errors and retries.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newCid } from "../../support/credentials.mjs";
import { startTeam } from "../features/src/team.mjs";

const team = await startTeam();
const { paths, components } = await team.owner.ok("GET", "/openapi.json");
const fieldsOf = ({ $ref }) => Object.keys(components.schemas[$ref.split("/").pop()].properties);

/** The fields of each frame that is a request, by its type. */
const requests = new Map(
  Object.entries(components.schemas.ClientFrame.discriminator.mapping)
    .map(([type, $ref]) => [type, fieldsOf({ $ref })])
    .filter(([, fields]) => fields.includes("cid")),
);
const routes = Object.entries(paths).flatMap(([path, methods]) =>
  Object.entries(methods)
    .filter(([, operation]) => "x-frame" in operation)
    .map(([method, { "x-frame": type, requestBody }]) => ({
      type,
      method: method.toUpperCase(),
      // In a frame, the first message of a thread is called `thread`.
      path: requests.get(type)?.includes("thread") ? path.replace("{seq}", "{thread}") : path,
      body: fieldsOf(requestBody.content["application/json"].schema),
    })),
);

/** Sends the frame as an HTTP request, and returns the error or the body of the response. */
async function overHttp(client, frame) {
  const { method, path, body } = routes.find(({ type }) => type === frame.t);
  const url = path.replace(/\{(\w+)\}/g, (_, name) => frame[name]);
  const reply = await client.send(method, url, Object.fromEntries(body.map((name) => [name, frame[name]])));
  return reply.status === 204 ? {} : (reply.body.error ?? reply.body);
}

const overSocket = (client, frame) => client.socket.ask(frame);

/**
 * Sends each kind of request with `send`, and repeats it with `repeat`. Returns what the members see afterwards.
 */
async function workingDay(send, repeat) {
  const [ann, ben, stranger] = [await team.signUp(), await team.signUp(), await team.signUp()];
  for (const client of [ann, ben, stranger]) await client.stayConnected();
  const reader = await team.withToken(await ann.newToken("read"));
  const sent = new Set();
  const errors = [];
  const step = async (client, fields) => {
    const frame = { cid: newCid(), ...fields };
    sent.add(frame.t);
    assert.equal((await overHttp(reader, frame)).code, "forbidden", `${frame.t} with a read token`);
    if ("room" in frame && frame.t !== "join") errors.push((await send(stranger, frame)).code);
    const [first, second] = [await send(client, frame), await repeat(client, frame)];
    assert.deepEqual([first.code, second.code], [undefined, undefined], JSON.stringify([frame, first]));
    // Moving a marker forward is harmless to repeat, so the replicas do not remember it.
    if ("dup" in second && !frame.t.startsWith("read")) assert.ok(second.dup, frame.t);
    return first;
  };

  await step(ann, { t: "direct", people: [ben.id] });
  const { room } = await step(ann, { t: "create", name: team.newName("project") });
  await step(ann, { t: "rename", room, name: team.newName("launch") });
  await step(ann, { t: "topic", room, topic: "Ship it" });
  await step(ben, { t: "join", room });
  await step(ben, { t: "leave", room });
  await step(ann, { t: "invite", room, user: ben.id });
  const { seq } = await step(ann, { t: "send", room, body: "Draft" });
  await step(ann, { t: "edit", room, seq, body: "Plan" });
  await step(ben, { t: "react", room, seq, emoji: "👍", on: true });
  await step(ben, { t: "pin", room, seq, on: true });
  const reply = await step(ben, { t: "send", room, body: "Agreed", reply_to: seq });
  await step(ann, { t: "read_thread", room, thread: seq, seq: reply.seq });
  await step(ben, { t: "follow", room, thread: seq, on: false });
  const typo = await step(ben, { t: "send", room, body: "Typo" });
  await step(ben, { t: "delete", room, seq: typo.seq });
  const spam = await step(ben, { t: "send", room, body: "Spam" });
  await step(ann, { t: "take_away", room, seq: spam.seq });
  await step(ann, { t: "read", room, seq: spam.seq });
  await step(ann, { t: "wish", room, level: "all", favourite: true });
  const followed = (await ben.ok("GET", "/threads")).threads.length;
  await step(ann, { t: "remove", room, user: ben.id });
  await step(ann, { t: "archive", room, archived: true });
  assert.deepEqual([...sent].sort(), [...requests.keys()].sort(), "add the new request to this test");

  const joined = (await ann.ok("GET", "/unread")).rooms.find(({ id }) => id === room);
  const { read, level, favourite, topic, archived, threads } = joined;
  const events = (await ann.events({ id: room })).map(({ kind, body, of, emoji }) => [kind, body, of, emoji]);
  for (const client of [ann, ben, stranger]) await client.socket.close();
  return { errors, events, followed, joined: { read, level, favourite, topic, archived, threads } };
}

test("has one route for each request frame, with the same fields", () => {
  // `traceparent` follows a message's progress frames, and `hidden` is only ever sent by the server.
  const socketOnly = ["t", "traceparent", "hidden"];
  const inPath = (path) => [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => name);
  assert.deepEqual(
    routes.map(({ type, path, body }) => [type, [...inPath(path), ...body].sort()]).sort(),
    [...requests]
      .map(([type, fields]) => [type, fields.filter((one) => !socketOnly.includes(one)).sort()])
      .sort(),
  );
});

test("does the same over HTTP as over a WebSocket, and takes a retry over either", async () => {
  const expected = await workingDay(overSocket, overHttp);
  assert.deepEqual(new Set(expected.errors), new Set(["not_member"]));
  assert.deepEqual(await workingDay(overHttp, overSocket), expected);
});

test("a different message under a used cid is an error, and a retry succeeds after any change", async () => {
  const ann = await team.signUp();
  const [{ id: room }, other] = [
    await ann.create(team.newName("one")),
    await ann.create(team.newName("two")),
  ];
  const files = [await ann.upload("a.txt", Buffer.from("a"))];
  const frame = { t: "send", cid: newCid(), room, body: "First", files };
  const { seq } = await overHttp(ann, frame);
  for (const change of [{ body: "Second" }, { room: other.id }, { reply_to: seq }, { files: [] }])
    assert.equal((await overHttp(ann, { ...frame, ...change })).reason, "cid_reused", JSON.stringify(change));
  const upload = async (name) => ({ ...frame, files: [await ann.upload(name, Buffer.from("a"))] });
  assert.equal((await overHttp(ann, await upload("b.txt"))).reason, "cid_reused");
  assert.equal((await overHttp(ann, await upload("a.txt"))).seq, seq);
  for (const change of [{ t: "edit", body: "Edited" }, { t: "delete" }]) {
    await ann.request({ room, seq, ...change });
    const again = await overHttp(ann, frame);
    assert.deepEqual([again.seq, again.dup], [seq, true]);
  }
});
