// Real responses, events and interactions have the types that Slack's SDKs declare.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newCid } from "../../../support/credentials.mjs";
import { png } from "../../../support/exports/contents.mjs";
import { arrival, until } from "../../../support/waiting.mjs";
import { actions, button, option, plain } from "../src/blocks.mjs";
import { botInRoom, configure, newPerson, newRoom, permit } from "../src/bots.mjs";
import { say, sees } from "../src/conversation.mjs";
import { typeErrors } from "../src/type-check.mjs";
import { assertHas } from "../src/values.mjs";
import { team } from "./team.mjs";

const { owner } = team;

/** @param {[type: string, value: unknown][]} samples */
async function assertTypes(samples) {
  const errors = await typeErrors(team.path("types"), samples);
  assert.ok(errors === "", errors);
}

/** All fields of the Web API's types are optional. @type {(type: string, required: string) => string} */
const having = (type, required) => `Has<${type}, "${required.split(/\s+/).join('" | "')}">`;

const USER = 'slack.TeamJoinEvent["user"]';
const FILE = 'NonNullable<slack.AppMentionEvent["files"]>[0]';
const CHANNEL = `slack.ChannelCreatedEvent["channel"] & ${having(
  'api.ConversationsInfoResponse["channel"]',
  "updated unlinked is_member pending_shared shared_team_ids pending_connected_team_ids previous_names num_members",
)} & Record<"topic" | "purpose", {value: string, creator: string, last_set: number}>`;

test("the type check reports missing fields and wrong types", async () => {
  const { bot, channel } = await botInRoom(team);
  const { updated: _updated, ...user } = (await bot.ok("users.info", { user: owner.user })).user;
  const { unlinked: _unlinked, ...room } = (await bot.ok("conversations.info", { channel })).channel;
  const errors = await typeErrors(team.path("types"), [
    [USER, user],
    [CHANNEL, room],
    ["api.UsersInfoResponse", { ok: true, user: { tz_offset: "0" } }],
    ["bolt.SlashCommand", {}],
  ]);
  for (const expected of [
    /'updated' is missing/,
    /'unlinked' is missing/,
    /not assignable to type 'number'/,
    /missing the following properties from type 'SlashCommand'/,
  ]) {
    assert.match(errors, expected);
  }
});

test("Web API responses have the SDK's types and real values", async () => {
  const startedAt = Math.floor(Date.now() / 1000);
  const person = await newPerson(team);
  const status = { emoji: "🚢", text: "At sea", until_ms: (startedAt + 3600) * 1000 };
  await person.ok("PATCH", "/me", { time_zone: "Asia/Kolkata", status });
  await person.bytes("/me/picture", { method: "PUT", body: png("lime") });
  const { bot, room, channel } = await botInRoom(team, person);
  const samples = [];
  const call = async (method, fields) => {
    const answer = await bot.ok(method, fields);
    samples.push([
      `api.${method.replace(/(?:^|\.)(.)/g, (_, first) => first.toUpperCase())}Response`,
      answer,
    ]);
    return answer;
  };

  const { seq, ts } = await say(owner, room, "question");
  for (const text of ["one", "two"]) await say(person, room, text, { reply_to: seq });
  const reply = await call("chat.postMessage", {
    channel,
    text: "three",
    thread_ts: ts,
    reply_broadcast: true,
  });
  assertHas(reply.message.root, {
    ts,
    reply_count: 3,
    reply_users_count: 2,
    reply_users: [person.user, bot.user],
  });
  await call("chat.update", { channel, ts: reply.ts, text: "four" });

  const image = png("blue");
  const upload = await call("files.getUploadURLExternal", { filename: "a.png", length: image.length });
  await fetch(upload.upload_url, { method: "POST", body: image });
  const { files } = await call("files.completeUploadExternal", {
    files: [{ id: upload.file_id }],
    channel_id: channel,
  });
  const { file } = await call("files.info", { file: upload.file_id });
  assertHas(file, { user: bot.user, is_public: true });
  await call("files.list", { channel });

  const { user } = await call("users.info", { user: person.user });
  assertHas(user, { tz: "Asia/Kolkata", tz_offset: 19_800 });
  assertHas(user.profile, {
    status_emoji: ":ship:",
    status_expiration: startedAt + 3600,
    is_custom_image: true,
  });
  const photo = await fetch(user.profile.image_72, { headers: { authorization: `Bearer ${bot.token}` } });
  assert.match(photo.headers.get("content-type"), /^image\//);
  const info = (await call("conversations.info", { channel })).channel;
  assert.equal(info.creator, owner.user);
  for (const { created } of [info, file]) assert.ok(created >= startedAt && created <= Date.now() / 1000);

  const message = { channel, ts, timestamp: ts, message_ts: ts, name: "ship" };
  for (const method of [
    ...["auth.test", "reactions.add", "reactions.get", "pins.add", "pins.list", "chat.getPermalink"],
    ...["conversations.history", "conversations.replies", "conversations.members", "users.conversations"],
  ]) {
    await call(method, message);
  }
  const direct = (await call("conversations.open", { users: person.user })).channel;
  const required = [
    [`${USER}[]`, [user, ...(await call("users.list")).members]],
    [`${USER}["profile"]`, (await call("users.profile.get", { user: person.user })).profile],
    [`(${CHANNEL})[]`, [info, ...(await call("conversations.list")).channels]],
    [
      having('api.ConversationsOpenResponse["channel"]', "id created is_im is_org_shared user priority"),
      direct,
    ],
    [`${FILE}[]`, [file, ...files]],
    [
      'NonNullable<slack.GenericMessageEvent["bot_profile"]>',
      (await call("bots.info", { bot: bot.botId })).bot,
    ],
    [
      having('api.TeamInfoResponse["team"]', "id name domain email_domain icon"),
      (await call("team.info")).team,
    ],
  ];
  await assertTypes([...samples, ...required]);
});

test("events have the SDK's types", async (t) => {
  const { bot, room, channel } = await botInRoom(team);
  const secret = await newRoom(team, [bot], { private: true });
  await permit(team, bot, ["people", "public_rooms"]);
  const socket = await bot.connect(t);

  const person = await newPerson(team);
  for (const step of ["join", "leave"]) await person.request({ t: step, room: room.id });
  const { seq, ts } = await say(owner, room, `@${bot.name}`, {
    files: [await owner.upload("a.txt", Buffer.from("text"))],
  });
  await bot.post(room, "a bot's message");
  const root = await say(owner, room, "question");
  await say(owner, room, "for all", { reply_to: root.seq, also_in_room: true });
  await bot.post(room, "for all", { thread_ts: root.ts, reply_broadcast: true });
  await owner.request({ t: "edit", room: room.id, seq, body: "edited" });
  for (const on of [true, false]) await owner.request({ t: "react", room: room.id, seq, emoji: "👍", on });
  await socket.event({ type: "reaction_removed" });
  for (const { id } of [await newRoom(team, []), secret]) {
    await owner.request({ t: "rename", room: id, name: team.newName("renamed") });
    for (const archived of [true, false]) await owner.request({ t: "archive", room: id, archived });
  }
  await owner.request({ t: "delete", room: room.id, seq });
  await socket.event({ channel, deleted_ts: ts });

  assert.deepEqual(
    new Set(socket.events.map(({ type, subtype }) => subtype ?? type)),
    new Set([
      ...["message", "file_share", "thread_broadcast", "message_changed", "message_deleted", "app_mention"],
      ...["reaction_added", "reaction_removed", "member_joined_channel", "member_left_channel", "team_join"],
      ...["channel_created", "channel_rename", "channel_archive", "channel_unarchive"],
      ...["group_rename", "group_archive", "group_unarchive", "channel_join", "channel_leave"],
    ]),
  );
  await assertTypes(
    socket.envelopes.slice(1).map(({ payload }) => ["bolt.EnvelopedEvent<slack.SlackEvent>", payload]),
  );
});

test("commands, clicks, shortcuts and views have Bolt's types", async (t) => {
  const { bot, room } = await botInRoom(team);
  const shortcuts = ["global", "message"].map((type) => ({ type, name: type, callback_id: type }));
  await configure(team, bot, { commands: [`types${bot.id}`], home: true, shortcuts });
  const socket = await bot.connect(t);
  const samples = [];
  const send = async (type, route, body, kind = "interactive") => {
    const received = socket.envelope(kind).then((envelope) => {
      socket.acknowledge(envelope);
      return envelope.payload;
    });
    const [payload] = await Promise.all([received, owner.ok("POST", route, { cid: undefined, ...body })]);
    // Here Bolt's types differ from slack-machine's models, which check Slack's payloads at run time:
    // `enterprise` must be present, even if null, and an action in a view needs no `response_url`.
    const omitted = payload.view ? '"enterprise" | "response_url"' : '"enterprise"';
    const corrected = `Without<bolt.${type}, ${omitted}> & {enterprise: null}`;
    samples.push([kind === "interactive" ? corrected : `bolt.${type}`, payload]);
    return payload;
  };
  const tab = bot.id;
  const select = { type: "static_select", options: [option("a")], initial_option: option("a") };
  const controls = actions(button("go"), select, { type: "external_select" });
  const useControls = async (route, { blocks }, fields) => {
    const [go, menu, external] = blocks[0].elements;
    await send("BlockButtonAction", `${route}/actions`, { ...fields, tab, id: go.id, values: {} });
    await send("BlockStaticSelectAction", `${route}/actions`, {
      ...fields,
      tab,
      id: menu.id,
      values: { [menu.id]: ["0"] },
    });
    await send("BlockSuggestion", `${route}/options`, { ...fields, id: external.field.id, query: "north" });
  };

  await send("SlashCommand", `/rooms/${room.id}/commands`, { text: `/types${bot.id}` }, "slash_commands");
  await bot.post(room, "choose", { blocks: [controls] });
  const message = await sees(owner, room, ({ blocks }) => blocks);
  await useControls(`/rooms/${room.id}`, message, { seq: message.seq });

  const input = {
    type: "input",
    label: plain("Ship"),
    optional: true,
    element: { type: "plain_text_input" },
  };
  const view = {
    type: "modal",
    title: plain("Berth"),
    submit: plain("Book"),
    notify_on_close: true,
    blocks: [controls, input],
  };
  const open = async (type, fields) => {
    const { trigger_id } = await send(type, `/apps/${bot.id}/shortcuts`, { tab, ...fields });
    samples.push(["bolt.ViewOutput", (await bot.ok("views.open", { trigger_id, view })).view]);
    return until("the modal", async () => (await owner.ok("GET", `/views?tab=${tab}`)).views[0]);
  };
  const first = await open("GlobalShortcut", { callback_id: "global" });
  await useControls(`/views/${first.id}`, first);
  await send("ViewSubmitAction", `/views/${first.id}/submit`, { cid: newCid(), values: {} });
  const second = await open("MessageShortcut", { callback_id: "message", room: room.id, seq: message.seq });
  await send("ViewClosedAction", `/views/${second.id}/close`, { all: true });

  const home = await bot.ok("views.publish", {
    user_id: owner.user,
    view: { type: "home", blocks: [controls] },
  });
  await owner.ok("POST", `/apps/${bot.id}/home`);
  const opened = await arrival(socket.envelopes, ({ payload }) => payload?.event?.type === "app_home_opened");
  await assertTypes([
    ...samples,
    ["bolt.ViewOutput", home.view],
    ["bolt.EnvelopedEvent<slack.AppHomeOpenedEvent>", opened.payload],
  ]);
});
