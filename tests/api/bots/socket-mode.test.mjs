// Socket Mode, frame by frame: which events a bot gets, and which of its sockets gets them.
// That an event does not come is shown by a later one, because events keep their order.

import assert from "node:assert/strict";
import { describe, test } from "node:test";

import { eventually, upTo } from "../../support/waiting.mjs";
import {
  botEntry,
  botInRoom,
  configure,
  deactivate,
  newBot,
  newPerson,
  newRoom,
  startTeam,
  troublesOf,
} from "./src/bots.mjs";
import { say } from "./src/conversation.mjs";
import { eventId, slackId, TEAM_ID } from "./src/ids.mjs";
import { SlackSocket } from "./src/slack-socket.mjs";
import { assertHas, column } from "./src/values.mjs";

const team = await startTeam({ gateways: 2 });
const { owner, cluster } = team;

/** Posts a message, and returns its event. */
async function passes(room, socket, text) {
  await say(owner, room, text);
  return socket.event({ type: "message", text });
}

const kinds = (socket) => socket.events.map(({ type, subtype }) => subtype ?? type);
const reported = (bot, kind) => eventually(async () => assert.deepEqual(await troublesOf(team, bot), [kind]));

test("a mention arrives as a message and then as app_mention, with ids of room and seq", async (t) => {
  const { bot, room, channel } = await botInRoom(team);
  await say(owner, room, "before the first socket");
  const socket = await bot.connect(t);
  const { seq, ts } = await say(owner, room, `**Hi** @${bot.name}`);
  const envelopes = [await socket.envelope("events_api"), await socket.envelope("events_api")];
  assert.notEqual(envelopes[0].envelope_id, envelopes[1].envelope_id);
  for (const [index, [type, suffix]] of Object.entries({ message: "", app_mention: "M" }).entries()) {
    const { payload } = envelopes[index];
    assertHas(payload, {
      type: "event_callback",
      team_id: TEAM_ID,
      api_app_id: slackId("A", bot.id),
      event_id: eventId(room, { seq, ts }) + suffix,
      event_time: Math.floor(ts),
    });
    assertHas(payload.authorizations[0], { team_id: TEAM_ID, user_id: bot.user, is_bot: true });
    assertHas(payload.event, {
      type,
      channel,
      ts,
      event_ts: ts,
      user: owner.user,
      text: `*Hi* <@${bot.user}>`,
    });
    assertHas(payload.event, { channel_type: "channel", subtype: undefined, thread_ts: undefined });
  }

  await say(owner, room, `@room @${owner.name} <@${bot.user}>`);
  const own = await bot.post(room, `I am <@${bot.user}>`);
  assertHas(await socket.event({ ts: own.ts }), { user: bot.user, bot_id: bot.botId, subtype: undefined });
  await passes(room, socket, "end");
  assert.deepEqual(kinds(socket), ["message", "app_mention", "message", "message", "message"]);
});

test("an edit is an app_mention if it adds the mention", async (t) => {
  const { bot, room, channel } = await botInRoom(team);
  const socket = await bot.connect(t);
  const { seq, ts } = await say(owner, room, "help");
  for (const body of [`help, @${bot.name}`, `please help, @${bot.name}`]) {
    await owner.request({ t: "edit", room: room.id, seq, body });
  }
  await passes(room, socket, "end");
  assert.deepEqual(kinds(socket), [
    "message",
    "message_changed",
    "app_mention",
    "message_changed",
    "message",
  ]);
  assertHas(socket.events[2], { channel, ts, text: `help, <@${bot.user}>` });
});

test("an event names the kind of its room, and a direct message is no app_mention", async (t) => {
  const other = await newPerson(team);
  const { bot } = await botInRoom(team, other);
  const direct = async (...people) =>
    (await owner.request({ t: "direct", people: column(people, "id") })).room;
  const rooms = [
    ["group", "C", (await newRoom(team, [bot], { private: true })).id],
    ["im", "D", await direct(bot)],
    ["mpim", "C", await direct(bot, other)],
  ];
  const socket = await bot.connect(t);
  for (const [channel_type, letter, id] of rooms) {
    await say(owner, { id }, `@${bot.name}`);
    assertHas(await passes({ id }, socket, `in ${id}`), { channel_type, channel: slackId(letter, id) });
  }
  const mentions = socket.events.filter(({ type }) => type === "app_mention");
  assert.deepEqual(column(mentions, "channel_type"), ["group", "mpim"]);
});

test("replies, files, edits, reactions and deletions arrive with what they refer to", async (t) => {
  const sender = await newBot(team);
  const { bot, room, channel } = await botInRoom(team, sender);
  const socket = await bot.connect(t);
  const { seq, ts } = await say(owner, room, "wich berth?");
  const target = { room: room.id, seq };

  await say(owner, room, `ask @${bot.name}`, { reply_to: seq });
  assertHas(await socket.event({ type: "app_mention" }), { thread_ts: ts, parent_user_id: owner.user });
  await say(owner, room, "for all", { reply_to: seq, also_in_room: true });
  assertHas(await socket.event({ subtype: "thread_broadcast" }), { thread_ts: ts, text: "for all" });

  const { upload_url, file_id } = await sender.ok("files.getUploadURLExternal", {
    filename: "a.txt",
    length: 4,
  });
  await fetch(upload_url, { method: "POST", body: "four" });
  await sender.ok("files.completeUploadExternal", { files: [{ id: file_id }], channel_id: channel });
  const shared = await socket.event({ subtype: "file_share" });
  assertHas(shared, { text: "", user: sender.user, bot_id: sender.botId });
  const headers = { authorization: `Bearer xoxb-${bot.token}` };
  assert.equal(await (await fetch(shared.files[0].url_private, { headers })).text(), "four");

  await owner.request({ t: "edit", ...target, body: "*which* berth?" });
  const changed = await socket.event({ subtype: "message_changed" });
  assertHas(changed, { type: "message", channel, hidden: true });
  assertHas(changed.message, { ts, user: owner.user, text: "_which_ berth?" });
  assertHas(changed.previous_message, { ts, text: "wich berth?" });
  assert.deepEqual(changed.message.edited, { user: owner.user, ts: changed.ts });

  for (const [type, on] of Object.entries({ reaction_added: true, reaction_removed: false })) {
    await owner.request({ t: "react", ...target, emoji: "👍", on });
    const item = { type: "message", channel, ts };
    assertHas(await socket.event({ type }), {
      reaction: "+1",
      user: owner.user,
      item_user: owner.user,
      item,
    });
  }

  await owner.request({ t: "pin", ...target, on: true });
  await owner.request({ t: "topic", room: room.id, topic: "berths" });
  await owner.request({ t: "delete", ...target });
  const deleted = await socket.event({ subtype: "message_deleted" });
  assertHas(deleted, { type: "message", channel, hidden: true, deleted_ts: ts });
  assertHas(deleted.previous_message, { ts, user: owner.user, text: "" });
  assert.deepEqual(kinds(socket), [
    ...["message", "message", "app_mention", "thread_broadcast", "file_share", "message_changed"],
    ...["reaction_added", "reaction_removed", "channel_topic", "message_deleted"],
  ]);
  const ids = socket.envelopes.slice(1).map(({ payload }) => payload.event_id);
  assert.equal(new Set(ids).size, ids.length);
});

test("a bot hears a room from its invitation to its removal, and who comes and goes", async (t) => {
  const person = await newPerson(team);
  const { bot, room: home } = await botInRoom(team);
  const [room, secret] = [await newRoom(team, []), await newRoom(team, [], { private: true })];
  const socket = await bot.connect(t);
  for (const foreign of [room, secret]) await say(owner, foreign, `not yet, @${bot.name}`);

  await owner.request({ t: "invite", room: room.id, user: bot.id });
  await person.request({ t: "join", room: room.id });
  await person.request({ t: "leave", room: room.id });
  await owner.request({ t: "invite", room: room.id, user: person.id });
  await owner.request({ t: "remove", room: room.id, user: person.id });
  await passes(room, socket, "inside");
  await owner.request({ t: "remove", room: room.id, user: bot.id });
  await say(owner, room, `no longer, @${bot.name}`);
  await passes(home, socket, "at home");

  assert.deepEqual(
    socket.events.map(({ type, channel, user, text, inviter }) => [type, channel, user, text ?? inviter]),
    [
      ["member_joined_channel", room.channel, bot.user, owner.user],
      ["member_joined_channel", room.channel, person.user, undefined],
      ["message", room.channel, person.user, `<@${person.user}> has joined the channel`],
      ["member_left_channel", room.channel, person.user, undefined],
      ["message", room.channel, person.user, `<@${person.user}> has left the channel`],
      ["member_joined_channel", room.channel, person.user, owner.user],
      ["message", room.channel, person.user, `<@${person.user}> has joined the channel`],
      ["member_left_channel", room.channel, person.user, undefined],
      ["message", room.channel, person.user, `<@${person.user}> has left the channel`],
      ["message", room.channel, owner.user, "inside"],
      ["message", home.channel, owner.user, "at home"],
    ],
  );
});

test("a bot that was away gets its rooms in one order, without what it may no longer read", async (t) => {
  const { bot, room } = await botInRoom(team);
  const [second, former] = [await newRoom(team, [bot]), await newRoom(team, [bot])];
  await (await bot.connect(t)).close();

  const edited = await say(owner, room, "one");
  await say(owner, second, "two");
  await say(owner, former, "in a former room");
  const gone = await say(owner, room, "a password");
  await owner.request({ t: "edit", room: room.id, seq: gone.seq, body: "another password" });
  await owner.request({ t: "edit", room: room.id, seq: edited.seq, body: "uno" });
  await owner.request({ t: "delete", room: room.id, seq: gone.seq });
  await owner.request({ t: "remove", room: former.id, user: bot.id });

  const socket = await bot.at(cluster.urls[1]).connect(t);
  await passes(second, socket, "three");
  assert.deepEqual(kinds(socket), ["message", "message", "message_changed", "message_deleted", "message"]);
  assert.deepEqual(socket.texts, ["one", "two", "three"]);
  assert.doesNotMatch(JSON.stringify(socket.envelopes), /password|former/);
});

test("an event that has not arrived comes again on the next socket, with the same id", async (t) => {
  const { bot, room } = await botInRoom(team);
  const first = await bot.connect(t, { acknowledges: false, autoPong: false });
  for (const text of ["one", "two", "three"]) await passes(room, first, text);
  const [, one, two, three] = first.envelopes;
  for (const envelope of [one, three, { envelope_id: "unknown" }]) first.acknowledge(envelope);
  first.ws.send("no JSON");
  await first.close();

  const second = await bot.connect(t);
  await passes(room, second, "four");
  assert.deepEqual(column(second.envelopes.slice(1, -1), "payload"), [two.payload, three.payload]);
});

test("an admin switches kinds of events off and on, also for an open socket", async (t) => {
  const person = await newPerson(team);
  const { bot, room } = await botInRoom(team);
  const socket = await bot.connect(t);
  const everything = async () => {
    await person.request({ t: "join", room: room.id });
    await person.request({ t: "leave", room: room.id });
    const { seq } = await say(owner, room, "a message");
    await owner.request({ t: "react", room: room.id, seq, emoji: "👀", on: true });
    await owner.request({ t: "edit", room: room.id, seq, body: "an edit" });
    return (await say(owner, room, `@${bot.name}`)).ts;
  };

  await configure(team, bot, { without_events: ["message", "reaction", "member"] });
  assert.deepEqual((await botEntry(team, bot)).without_events, ["message", "reaction", "member"]);
  await socket.event({ ts: await everything() });
  assert.deepEqual(kinds(socket), ["app_mention"]);

  await configure(team, bot, { without_events: ["mention"] });
  await everything();
  await passes(room, socket, "end");
  assert.deepEqual(kinds(socket).slice(1), [
    ...["member_joined_channel", "channel_join", "member_left_channel", "channel_leave"],
    ...["message", "reaction_added", "message_changed", "message", "message"],
  ]);
});

test("a ticket opens one socket, at any gateway and from any origin", async (t) => {
  const { bot, room } = await botInRoom(team);
  const { url } = await bot.ok("apps.connections.open");
  const [here, there] = cluster.urls.map((gateway) => gateway.replace("http", "ws"));
  assert.ok(url.startsWith(`${here}/slack/socket?ticket=`), url);
  const elsewhere = url.replace(here, there);
  assert.equal((await fetch(url.replace("ws", "http"))).status, 400, "without an upgrade");

  const socket = await SlackSocket.open(t, elsewhere, { origin: "https://api.slack.com" });
  for (const refused of [url, elsewhere, url.slice(0, -4), `${here}/slack/socket`]) {
    await assert.rejects(SlackSocket.open(t, refused), /404/, refused);
  }
  await passes(room, socket, "still here");

  const next = (await bot.ok("apps.connections.open")).url;
  const race = await Promise.allSettled(
    [next, next.replace(here, there)].map((one) => SlackSocket.open(t, one)),
  );
  assert.deepEqual(column(race, "status").sort(), ["fulfilled", "rejected"]);
});

test("of two sockets the newer gets everything, and the other takes over when it closes", async (t) => {
  const { bot, room } = await botInRoom(team);
  const older = await bot.connect(t);
  const newer = await bot.at(cluster.urls[1]).connect(t);
  for (const text of ["one", "two"]) await passes(room, newer, text);
  await newer.close();
  await passes(room, older, "three");
  assert.deepEqual([newer.texts, older.texts], [["one", "two"], ["three"]]);
});

test("the socket closes with the token, and its unused ticket is void", async (t) => {
  const { bot, room } = await botInRoom(team);
  const sockets = [await bot.connect(t), await bot.at(cluster.urls[1]).connect(t)];
  const { url } = await bot.ok("apps.connections.open");
  await deactivate(team, bot);
  await say(owner, room, "afterwards");
  for (const socket of sockets) {
    assert.equal((await socket.envelope("disconnect")).reason, "link_disabled");
    await socket.closed;
    assert.deepEqual(socket.texts, []);
  }
  await assert.rejects(SlackSocket.open(t, url), /404/);
  await bot.fails("invalid_auth", "apps.connections.open");
});

test("a bot that answers itself is stopped after 50 rounds, and reported", async (t) => {
  const { bot, room } = await botInRoom(team);
  const socket = await bot.connect(t);
  await say(owner, room, "0");
  for (const round of upTo(51)) {
    await socket.event({ text: String(round - 1) });
    await bot.post(room, String(round));
  }
  await reported(bot, "answers_itself");
  await passes(room, socket, "a person");
  await bot.post(room, "an answer");
  await socket.event({ text: "an answer" });
  assert.deepEqual(socket.texts, ["0", ...upTo(50).map(String), "a person", "an answer"]);
});

// These mostly wait for timeouts of the gateway, so they do that together.
describe("a bot that does not acknowledge", { concurrency: true }, () => {
  test("gets each event once while it answers pings, is reported, and holds up no other bot", async (t) => {
    const good = await newBot(team);
    const { bot, room } = await botInRoom(team, good);
    const sockets = [await bot.connect(t, { acknowledges: false }), await good.connect(t)];
    const texts = upTo(110).map(String);
    for (const text of texts) await say(owner, room, text);
    await reported(bot, "unacknowledged");
    for (const socket of sockets) {
      await socket.event({ text: "110" });
      assert.deepEqual(socket.texts, texts);
    }
    assert.deepEqual(await troublesOf(team, good), []);
  });

  test("loses its socket when it hangs, is reported, and misses nothing", async (t) => {
    const { bot, room } = await botInRoom(team);
    const hanging = await bot.connect(t, { acknowledges: false, autoPong: false });
    await passes(room, hanging, "one");
    await reported(bot, "unacknowledged");
    await hanging.closed;
    const socket = await bot.connect(t);
    await passes(room, socket, "two");
    assert.deepEqual(socket.texts, ["one", "two"]);
  });

  test("is replaced by its other socket", async (t) => {
    const { bot, room } = await botInRoom(team);
    const standby = await bot.connect(t);
    const hanging = await bot.at(cluster.urls[1]).connect(t, { acknowledges: false, autoPong: false });
    await passes(room, standby, "one");
    assert.equal(hanging.ws.readyState, hanging.ws.OPEN, "the standby has waited for the end of the other");
    await passes(room, standby, "two");
    assert.deepEqual([hanging.texts, standby.texts], [["one"], ["one", "two"]]);
  });
});

test("a stopping gateway asks for a new socket, on which nothing is missing or repeated", async (t) => {
  const { bot, room } = await botInRoom(team);
  const first = await bot.connect(t);
  const texts = upTo(40).map(String);
  for (const text of texts.slice(0, 10)) await passes(room, first, text);
  const { processes } = await cluster.state();
  process.kill(processes.find(({ name }) => name === "gateway-1").pid, "SIGTERM");
  for (const text of texts.slice(10, 30)) await say(owner, room, text);
  assert.equal((await first.envelope("disconnect")).reason, "refresh_requested");

  const second = await bot.at(cluster.urls[1]).connect(t);
  for (const text of texts.slice(30)) await passes(room, second, text);
  await first.closed;
  assert.deepEqual([...first.texts, ...second.texts], texts);
});
