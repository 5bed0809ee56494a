// Assistants on both official SDKs of the Model Context Protocol: the tools, and who may see what. The rules of
// the transport are in tests/api/features/team/shared-cluster/mcp.test.mjs.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import path from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";

import { Team } from "../../support/team.mjs";
import { Assistant } from "./src/assistant.mjs";
import { PYTHON } from "./src/python.mjs";

const READING = ["search", "rooms", "history", "thread", "unread", "news"];
const TOOLS = [...READING, "send", "react"];

const column = (list, field) => list.map((entry) => entry[field]);
const withoutTime = ({ time, ...rest }) => {
  assert.match(time, /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/);
  return rest;
};

const team = await Team.start({ replicas: 3, gateways: 2, owner: "Olga" });
const endpoint = `${team.cluster.url}/mcp`;
const [ann, bob] = [await team.signUp("Ann"), await team.signUp("Bob")];
const token = await ann.newToken("write");
/** Ann's, with the scope `write`. */
const assistant = await Assistant.connect(team, token);

// The tools identify rooms and messages by number.
const createRoom = async (person, name, members, fields) =>
  (await person.create(name, { members, ...fields })).id;
const post = async (person, id, body, fields) => (await person.post({ id }, body, fields)).seq;

/** The entries of all pages of a list. */
async function allPages(name, input, list) {
  const entries = [];
  let cursor;
  do {
    const page = await assistant.call(name, { ...input, cursor });
    assert.ok(page[list].length <= input.limit);
    entries.push(...page[list]);
    cursor = page.next;
  } while (cursor !== undefined);
  return entries;
}

test("the SDK for JavaScript lists the tools, sends and searches", async () => {
  assert.deepEqual(column(assistant.tools, "name"), TOOLS);
  for (const { name, description, annotations, inputSchema } of assistant.tools) {
    assert.equal(annotations.readOnlyHint, READING.includes(name), name);
    for (const described of [{ description }, ...Object.values(inputSchema.properties)]) {
      assert.match(described.description, /\w.*\.$/, name);
    }
  }
  assert.match(assistant.client.getInstructions(), /"Ann".*other people's words/);
  assert.deepEqual(await assistant.client.ping(), {});

  const { seq } = await assistant.call("send", { room: "general", body: "a walrus from JavaScript" });
  const { events } = await bob.ok("GET", "/rooms/1/events");
  assert.deepEqual(events.find((event) => event.seq === seq).author, { id: ann.id, name: "Ann" });
  const { hits } = await assistant.call("search", { q: "walrus from:me" });
  const hit = { room: 1, room_name: "#general", seq, author: "Ann", excerpt: "a walrus from JavaScript" };
  assert.deepEqual(hits.map(withoutTime), [hit]);
});

for (const [mode, version, word] of [
  ["auto", "2026-07-28", "narwhal"],
  ["legacy", "2025-11-25", "manatee"],
]) {
  test(`the SDK for Python lists the tools, sends and searches in revision ${version}`, async () => {
    const script = path.join(import.meta.dirname, "mcp_client.py");
    const env = { ...process.env, MCP_TOKEN: token };
    const { stdout } = await promisify(execFile)(PYTHON, [script, endpoint, mode, word], { env });
    const { instructions, sent, found, ...rest } = JSON.parse(stdout);
    assert.deepEqual(rest, { version, server: "chatterbox", tools: TOOLS, refused: true });
    assert.match(instructions, /other people's words/);
    const hits = found.hits.map((hit) => [hit.seq, hit.excerpt]);
    assert.deepEqual(hits, [[sent.seq, `a ${word} from Python`]]);
  });
}

test("history and search omit the invisible marks of converted texts", async () => {
  const room = await createRoom(bob, "converted", [ann]);
  await post(bob, room, "dugong 2\u206a*3\u206b");
  const { messages } = await assistant.call("history", { room });
  assert.deepEqual(column(messages, "body"), ["dugong 2*3"]);
  const { hits } = await assistant.call("search", { q: "dugong" });
  assert.deepEqual(column(hits, "excerpt"), ["dugong 2*3"]);
});

test("rooms are listed and found by id or name, and a shared name is never guessed", async () => {
  const plans = await createRoom(bob, "Pläne", [ann]);
  const open = await createRoom(bob, "open-house");
  const digits = await createRoom(bob, "1", [ann]);
  const cleo = await team.signUp("Cleo");
  const { room: direct } = await cleo.request({ t: "direct", people: [ann.id] });
  await cleo.ok("PATCH", "/me", { name: "Cleopatra" });
  await bob.request({ t: "topic", room: plans, topic: "next year" });

  const rooms = await allPages("rooms", { limit: 2 }, "rooms");
  assert.deepEqual(rooms, (await assistant.call("rooms")).rooms);
  assert.deepEqual(rooms.at(-1), {
    id: open,
    name: "#open-house",
    kind: "public",
    joined: false,
    members: 1,
  });
  assert.deepEqual((await assistant.call("rooms", { name: "PLÄ" })).rooms, [
    { id: plans, name: "#Pläne", kind: "public", joined: true, members: 2, topic: "next year" },
  ]);
  for (const [room, id] of [
    [plans, plans],
    [String(plans), plans],
    ["pläne", plans],
    ["#Pläne", plans],
    ["@cleopatra", direct],
    ["1", 1],
    ["#1", digits],
  ]) {
    assert.equal((await assistant.call("history", { room })).room, id, room);
  }
  assert.match(await assistant.refusal("history", { room: "open-house" }), /^room: .*join it/);
  assert.match(await assistant.refusal("send", { room: open, body: "hi" }), /^room: .*join it/);

  const double = await createRoom(bob, "Pläne", [ann], { private: true });
  const refusal = await assistant.refusal("send", { room: "#Pläne", body: "hi" });
  assert.deepEqual(new Set(refusal.match(/\d+/g).map(Number)), new Set([plans, double]));
});

test("history and threads come in pages, in their present state", async () => {
  const room = await createRoom(bob, "harbour", [ann]);
  const first = await post(bob, room, "first");
  const gone = await post(bob, room, "gone");
  const root = await post(bob, room, "wich berth?");
  const reply = await post(bob, room, "four", { reply_to: root });
  const long = await post(bob, room, "ö".repeat(3000));
  await bob.request({ t: "delete", room, seq: gone });
  await bob.request({ t: "edit", room, seq: root, body: "which berth?" });
  await bob.request({ t: "pin", room, seq: root, on: true });
  const answer = await assistant.call("send", { room, body: "agreed", reply_to: reply });
  assert.equal(answer.reply_to, root);

  const messages = await allPages("history", { room, limit: 2 }, "messages");
  const question = { seq: root, author: "Bob", body: "which berth?", replies: 2, edited: true, pinned: true };
  assert.deepEqual(messages.map(withoutTime), [
    { seq: long, author: "Bob", body: "ö".repeat(2000), cut: true },
    question,
    { seq: first, author: "Bob", body: "first" },
  ]);
  const whole = await assistant.call("thread", { room, seq: long, full_text: true });
  assert.deepEqual(whole.messages.map(withoutTime), [{ seq: long, author: "Bob", body: "ö".repeat(3000) }]);
  assert.deepEqual((await allPages("thread", { room, seq: reply, limit: 1 }, "messages")).map(withoutTime), [
    question,
    { seq: reply, author: "Bob", body: "four", reply_to: root },
    { seq: answer.seq, author: "Ann", body: "agreed", reply_to: root },
  ]);

  const [newest, oldest] = [messages[0].time, messages.at(-1).time];
  const shifted = (time, ms) => new Date(Date.parse(time) + ms).toISOString();
  const within = async (period) => (await assistant.call("history", { room, ...period })).messages;
  assert.deepEqual(await within({ since: oldest, until: newest }), messages);
  assert.deepEqual(await within({ since: shifted(newest, 1000) }), []);
  assert.deepEqual(await within({ until: shifted(oldest, -1000) }), []);
  const hits = await allPages("search", { q: "in:harbour from:bob", limit: 3 }, "hits");
  assert.deepEqual(column(hits, "seq"), [long, reply, root, first]);
});

test("a bot's blocks are read as the page shows them", async () => {
  const bot = await team.withToken(await team.owner.newBot("Builder"));
  const room = await createRoom(bob, "builds", [ann, bot]);
  const text = (content) => ({ type: "plain_text", text: content });
  const blocks = [
    { type: "header", text: text("Build 7") },
    { type: "section", text: text("All green") },
    { type: "actions", elements: [{ type: "button", action_id: "go", text: text("Deploy") }] },
  ];
  const response = await fetch(`${team.cluster.url}/slack/api/chat.postMessage`, {
    method: "POST",
    headers: { authorization: `Bearer ${bot.token}`, "content-type": "application/json" },
    body: JSON.stringify({ channel: "#builds", text: "fallback", blocks }),
  });
  assert.equal((await response.json()).ok, true);
  const [message] = (await assistant.call("history", { room })).messages;
  assert.deepEqual([message.bot, message.body], [true, "# Build 7\nAll green\n[button: Deploy]"]);
});

test("a reaction is added once, by emoji or name, and removed", async () => {
  const seq = await post(bob, 1, "launched");
  const react = (emoji, more) => assistant.call("react", { room: 1, seq, emoji, ...more });
  const reactions = async () => (await assistant.call("thread", { room: 1, seq })).messages[0].reactions;
  await bob.request({ t: "react", room: 1, seq, emoji: "🎉", on: true });
  for (const emoji of ["🎉", ":tada:", "tada"]) {
    assert.deepEqual(await react(emoji), { room: 1, seq, emoji: "🎉", reacted: true });
  }
  assert.deepEqual(await reactions(), [{ emoji: "🎉", count: 2, by: ["Bob", "Ann"] }]);
  await react("🎉", { remove: true });
  assert.deepEqual(await reactions(), [{ emoji: "🎉", count: 1, by: ["Bob"] }]);
});

test("unread counts rooms and threads apart, and no reading changes it", async () => {
  const dora = await team.signUp("Dora");
  const reader = await Assistant.connect(team, await dora.newToken("read"));
  const room = await createRoom(bob, "quay", [dora]);
  const root = await post(dora, room, "any cranes?");
  await dora.request({ t: "read", room, seq: root });
  const { next } = await reader.call("news");
  await post(bob, room, "two cranes", { reply_to: root });
  await post(bob, room, "lunch, @Dora?");
  await post(bob, 1, "good morning");

  const unread = await reader.call("unread");
  assert.deepEqual(column(unread.rooms, "room_name"), ["#quay", "#general"]);
  const { threads, ...counts } = unread.rooms[0];
  assert.deepEqual(counts, { room, room_name: "#quay", unread: 1, mentions: 1, read: root });
  assert.deepEqual([column(threads, "seq"), column(threads, "unread")], [[root], [1]]);

  await reader.call("history", { room });
  await reader.call("thread", { room, seq: root });
  await reader.call("search", { q: "cranes" });
  await reader.call("news", { after: next });
  assert.deepEqual(await reader.call("unread"), unread);
});

test("news gives every event once and in order, at any gateway", async () => {
  const room = await createRoom(bob, "log", [ann]);
  const start = await assistant.call("news");
  assert.deepEqual([start.events, typeof start.next], [[], "string"]);
  const seq = await post(bob, room, "one");
  const gone = await post(bob, room, "never mind");
  const elsewhere = await post(bob, 1, "two");
  await bob.request({ t: "edit", room, seq, body: "uno" });
  await bob.request({ t: "react", room, seq, emoji: "👍", on: true });
  await bob.request({ t: "react", room, seq, emoji: "👍", on: false });
  await bob.request({ t: "delete", room, seq: gone });
  await bob.request({ t: "invite", room, user: team.owner.id });
  await bob.request({ t: "leave", room });

  const other = await Assistant.connect(team, token, `${team.cluster.urls[1]}/mcp`);
  // The second gateway then knows a slot that is later than all of these events.
  await other.call("react", { room, seq, emoji: "👍", remove: true });
  const events = [];
  let page = { ...start, more: true };
  for (let turn = 0; page.more; turn += 1) {
    page = await [assistant, other][turn % 2].call("news", { after: page.next, limit: 3 });
    events.push(...page.events);
  }
  const inLog = { room, room_name: "#log", author: "Bob" };
  assert.deepEqual(events.map(withoutTime), [
    { ...inLog, kind: "message", seq, body: "one" },
    { kind: "message", room: 1, room_name: "#general", author: "Bob", seq: elsewhere, body: "two" },
    { ...inLog, kind: "edited", seq, body: "uno" },
    { ...inLog, kind: "reaction_added", seq, emoji: "👍" },
    { ...inLog, kind: "reaction_removed", seq, emoji: "👍" },
    { ...inLog, kind: "deleted", seq: gone },
    { ...inLog, kind: "joined", author: "Olga" },
    { ...inLog, kind: "left" },
  ]);
  const idle = await assistant.call("news", { after: page.next });
  assert.deepEqual(idle, { events: [], next: page.next, more: false });
});

test("a token with the scope read neither lists nor calls send and react", async () => {
  const reader = await Assistant.connect(team, await ann.newToken("read"));
  assert.deepEqual(column(reader.tools, "name"), READING);
  const seq = await post(bob, 1, "look, but do not touch");
  const untouched = await reader.call("history", { room: 1 });
  assert.equal(untouched.messages[0].seq, seq);
  const refusal = { code: -32602, message: /write scope/ };
  await assert.rejects(reader.call("send", { room: 1, body: "hi" }), refusal);
  await assert.rejects(reader.call("react", { room: 1, seq, emoji: "👍" }), refusal);
  assert.deepEqual(await reader.call("history", { room: 1 }), untouched);
});

test("no token finds a foreign private or direct room, by any tool", async () => {
  const guest = await team.signUp("Gus");
  await team.owner.ok("PATCH", `/people/${guest.id}`, { role: "guest" });
  const bot = await team.withToken(await team.owner.newBot("Snoop"));
  const shared = await createRoom(bob, "lobby", [ann, guest, bot, team.owner]);
  const outsiders = [];
  for (const one of [token, await team.owner.newToken("all"), await guest.newToken("write"), bot.token]) {
    const outsider = await Assistant.connect(team, one);
    outsiders.push({ outsider, after: (await outsider.call("news")).next });
  }
  const eve = await team.signUp("Eve");
  const hidden = await createRoom(bob, "merger", [eve], { private: true });
  const { room: direct } = await bob.request({ t: "direct", people: [eve.id] });
  const seqs = {
    [hidden]: await post(bob, hidden, "zeppelin @room"),
    [direct]: await post(bob, direct, "zeppelin"),
  };
  await post(bob, shared, "a public zeppelin");
  const insider = await Assistant.connect(team, await eve.newToken("read"));
  assert.deepEqual(column((await insider.call("search", { q: "zeppelin" })).hits, "room"), [direct, hidden]);

  for (const { outsider, after: position } of outsiders) {
    const { hits } = await outsider.call("search", { q: "zeppelin" });
    assert.deepEqual(column(hits, "room"), [shared]);
    assert.deepEqual(await outsider.call("search", { q: "in:merger" }), { hits: [] });
    for (const found of [
      column((await outsider.call("rooms")).rooms, "id"),
      column((await outsider.call("unread")).rooms, "room"),
      column((await outsider.call("news", { after: position })).events, "room"),
    ]) {
      assert.deepEqual(
        [shared, hidden, direct].filter((room) => found.includes(room)),
        [shared],
      );
    }
    for (const [room, unused, seq] of [
      [hidden, 9999, seqs[hidden]],
      ["#merger", "#nothing", seqs[hidden]],
      [direct, 9999, seqs[direct]],
      ["@Eve", "@Nobody", seqs[direct]],
    ]) {
      for (const [name, input] of [
        ["history", {}],
        ["thread", { seq }],
        ["send", { body: "hi" }],
        ["send", { body: "hi", reply_to: seq }],
        ["react", { seq, emoji: "👍" }],
        ["react", { seq, emoji: "👍", remove: true }],
      ]) {
        const expected = await outsider.refusal(name, { ...input, room: unused });
        assert.match(expected, /^room: .* is not a room that the user can see/);
        assert.equal(await outsider.refusal(name, { ...input, room }), expected.replace(unused, room));
      }
    }
  }
  const { messages } = await insider.call("history", { room: hidden });
  assert.deepEqual(messages.map(withoutTime), [{ seq: seqs[hidden], author: "Bob", body: "zeppelin @room" }]);
});

test("a revoked token ends an assistant that is connected", async () => {
  const former = await Assistant.connect(team, await ann.newToken("write", { name: "former" }));
  await former.call("rooms");
  const { sessions } = await ann.ok("GET", "/me/sessions");
  await ann.ok("DELETE", `/me/sessions/${sessions.find((session) => session.device === "former").id}`);
  await assert.rejects(former.call("send", { room: 1, body: "hi" }), { code: 401, message: /access token/ });
});

test("bad input gets an error that names it", async () => {
  const seq = await post(bob, 1, "a target");
  const archived = await createRoom(bob, "attic", [ann]);
  await bob.request({ t: "archive", room: archived, archived: true });
  for (const [name, input, expected] of [
    ["search", {}, /missing field `q`/],
    ["search", { q: "x", query: "x" }, /unknown field `query`, expected one of `q`/],
    ["search", { q: "after:2026-13-45" }, /^q: /],
    ["search", { q: "x".repeat(300) }, /^q: .*256/],
    ["search", { q: "x", time_zone: "Berlin" }, /^time_zone: .*Europe\/Berlin/],
    ["rooms", { limit: 0 }, /^limit: must be 1 to 500/],
    ["history", { room: 1, limit: 101 }, /^limit: must be 1 to 100/],
    ["history", { room: 1, limit: "ten" }, /^limit: invalid type/],
    ["history", { room: -1 }, /^room: must be a room id or name/],
    ["history", { room: "" }, /^room: .*call `rooms`/],
    ["history", { room: "18446744073709551615" }, /^room: .*call `rooms`/],
    ["history", { room: 1, since: "Monday" }, /^since: .*such as 2026/],
    ["history", { room: 1, cursor: "x" }, /^cursor: must be the `next`/],
    ["thread", { room: 1, seq: 0 }, /^seq: there is no such message/],
    ["thread", { room: 1, seq: 99_999 }, /^seq: there is no such message/],
    ["unread", { room: 1 }, /unknown field `room`/],
    ["news", { after: 5 }, /^after: .*as a string/],
    ["news", { after: "18446744073709551615" }, /^after: must be the `next`/],
    ["news", { after: "1-9000000000000000000" }, /^after: the server has not reached/],
    ["send", { room: 1, body: " " }, /^body: /],
    ["send", { room: 1, body: "x".repeat(16_385) }, /^body: .*16384/],
    ["send", { room: 1, body: "hi", reply_to: 0 }, /^reply_to: /],
    ["send", { room: 1, body: "hi", reply_to: 99_999 }, /^reply_to: there is no such message/],
    ["send", { room: 1, body: "hi", also_in_room: true }, /^also_in_room: .*reply_to/],
    ["send", { room: archived, body: "hi" }, /^room: .*archived/],
    ["react", { room: 1, seq, emoji: "" }, /^emoji: /],
    ["react", { room: 1, seq, emoji: "unheard_of" }, /^emoji: there is no custom emoji/],
    ["react", { room: 1, seq: 99_999, emoji: "👍" }, /^seq: there is no such message/],
  ]) {
    assert.match(await assistant.refusal(name, input), expected);
  }
  await assert.rejects(assistant.call("delete"), { code: -32602, message: /the tools are search, / });
  assert.equal((await assistant.call("history", { room: 1 })).messages[0].seq, seq);
});

test("a request of another website is refused, also with a token", async () => {
  const ping = (origin) =>
    fetch(endpoint, {
      method: "POST",
      headers: { origin, authorization: `Bearer ${token}`, "content-type": "application/json" },
      body: JSON.stringify({ jsonrpc: "2.0", id: 1, method: "ping" }),
    });
  assert.equal((await ping("https://elsewhere.example")).status, 403);
  assert.equal((await ping(team.cluster.url)).status, 200);
});

test("a message waits for a new leader, and arrives once", async (t) => {
  const room = await createRoom(bob, "storm", [ann]);
  const leader = await team.cluster.leader();
  await team.cluster.pause(leader);
  t.after(() => team.cluster.resume(leader));
  const { seq } = await assistant.call("send", { room: "#storm", body: "still here" });
  assert.deepEqual(column((await assistant.call("history", { room })).messages, "seq"), [seq]);
});
