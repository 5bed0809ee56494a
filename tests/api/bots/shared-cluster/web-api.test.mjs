// The methods of Slack's Web API: what each answers, what people then see, and its typical errors.

import assert from "node:assert/strict";
import { test } from "node:test";

import { arrival, eventually, upTo } from "../../../support/waiting.mjs";
import { button, section } from "../src/blocks.mjs";
import { botInRoom, newBot, newPerson, newRoom, permit, personalClient } from "../src/bots.mjs";
import { ephemerals, say, sees, seesEphemeral } from "../src/conversation.mjs";
import { seqOf, slackId, slackTs, TEAM_ID } from "../src/ids.mjs";
import { assertHas, column } from "../src/values.mjs";
import { team } from "./team.mjs";

const NO_TS = "1773052800.999999";
const NO_USER = "U00099999";

const { owner, cluster, mail } = team;

const stored = async (room, ts) => (await owner.messages(room)).find(({ seq }) => seq === seqOf(ts));
const history = async (bot, channel, fields) =>
  (await bot.ok("conversations.history", { channel, ...fields })).messages;

test("auth.test, team.info and bots.info say who and where the bot is", async () => {
  const { bot } = await botInRoom(team);
  const url = `${cluster.url}/`;
  const ids = { user_id: bot.user, bot_id: bot.botId, team_id: TEAM_ID };
  assertHas(await bot.ok("auth.test"), { ...ids, user: bot.name, team: "Chatterbox", url });
  assertHas((await bot.ok("team.info")).team, { id: TEAM_ID, name: "Chatterbox", url });
  const icon = `${url}icon-192.png`;
  assert.deepEqual((await bot.ok("bots.info", { bot: bot.botId })).bot, {
    id: bot.botId,
    user_id: bot.user,
    app_id: slackId("A", bot.id),
    team_id: TEAM_ID,
    name: bot.name,
    icons: { image_36: icon, image_48: icon, image_72: icon },
    deleted: false,
    updated: 0,
  });
  await bot.fails("bot_not_found", "bots.info", { bot: slackId("B", owner.id) });
});

test("users.info and users.list know only the people in the bot's rooms", async () => {
  const [near, far] = [await newPerson(team), await newPerson(team)];
  await near.ok("PATCH", "/me", { title: "Pilot", time_zone: "Europe/Berlin" });
  const { bot } = await botInRoom(team, near);
  const info = async (user) => (await bot.ok("users.info", { user })).user;

  const user = await info(near.user);
  assertHas(user, { id: near.user, name: near.name, tz: "Europe/Berlin", is_bot: false, is_admin: false });
  assertHas(user.profile, { display_name: near.name, title: "Pilot" });
  assertHas(await info(owner.user), { is_owner: true, is_admin: true, deleted: false });
  const own = await info(bot.user);
  assert.deepEqual([own.is_bot, own.profile.bot_id], [true, bot.botId]);
  for (const unseen of [far.user, NO_USER, near.name]) {
    await bot.fails("user_not_found", "users.info", { user: unseen });
  }
  await bot.fails("invalid_arguments", "users.info");

  const pages = await bot.pages("users.list", "members", { limit: 2 });
  assert.deepEqual(
    pages.map((page) => column(page, "id")),
    [[owner.user, near.user], [bot.user]],
  );
  assert.deepEqual(pages[0][1], user);
  await bot.fails("invalid_cursor", "users.list", { cursor: "dXNlcjpV" });
  await bot.fails("invalid_limit", "users.list", { limit: "many" });
});

test("users.info has only the name of someone who has left", async () => {
  const former = await newPerson(team);
  await former.ok("PATCH", "/me", { title: "Pilot" });
  const { bot, room } = await botInRoom(team, former);
  await former.request({ t: "leave", room: room.id });
  await eventually(async () => {
    const { user } = await bot.ok("users.info", { user: former.user });
    assert.deepEqual([user.name, user.profile.title], [former.name, ""]);
  });
  await (await newBot(team)).fails("user_not_found", "users.info", { user: former.user });
});

test("chat.postMessage finds a person by name, among those that the bot knows", async () => {
  const { bot } = await botInRoom(team);
  const direct = async (channel) => (await bot.ok("chat.postMessage", { channel, text: "hi" })).channel;
  assert.equal(await direct(`@${owner.name.toLowerCase()}`), await direct(owner.user));
  await bot.fails("channel_not_found", "chat.postMessage", {
    channel: `@${(await newPerson(team)).name}`,
    text: "hi",
  });
});

test("what a bot reads of its message, it can send again unchanged", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const first = await bot.post(room, "see <https://example.org/1|the build> :tada:");
  const { text } = await bot.ok("chat.update", { channel, ts: first.ts, text: first.message.text });
  assert.equal(text, "see <https://example.org/1|the build> (example.org) :tada:");

  const blocks = [{ ...section(`<@${owner.user}> has voted`), block_id: "b" }];
  const { ts, message } = await bot.post(room, "poll", { blocks });
  assert.deepEqual(message.blocks, blocks);
  assert.equal((await stored(room, ts)).blocks[0].text, `@${owner.name}\u2063 has voted`);
});

test("users.lookupByEmail finds a confirmed address, and only a permitted bot reads it in profiles", async () => {
  const person = await newPerson(team, cluster.url);
  const { bot } = await botInRoom(team, person);
  const email = "pilot@example.org";
  await person.ok("PUT", "/me/email", { email, language: "en" });
  await bot.fails("users_not_found", "users.lookupByEmail", { email });
  const [link] = /^http\S+$/m.exec(await mail.next());
  assert.equal((await fetch(link, { method: "POST" })).status, 200);

  for (const client of [bot, await personalClient(team, owner, "read")]) {
    const { user } = await client.ok("users.lookupByEmail", { email: "Pilot@Example.org" });
    assertHas(user, { id: person.user, name: person.name });
  }
  await (await newBot(team)).fails("users_not_found", "users.lookupByEmail", { email });
  await (await personalClient(team, person, "read")).fails("missing_scope", "users.lookupByEmail", { email });

  const { user } = person;
  const shown = async () =>
    [
      (await bot.ok("users.info", { user })).user,
      (await bot.ok("users.lookupByEmail", { email })).user,
      (await bot.ok("users.list")).members.find(({ id }) => id === user),
      await bot.ok("users.profile.get", { user }),
    ].map(({ profile }) => profile.email);
  assert.deepEqual(await shown(), Array(4).fill(undefined));
  await permit(team, bot, ["email_addresses"]);
  await eventually(async () => assert.deepEqual(await shown(), Array(4).fill(email)));
});

test("chat.postMessage takes a room by id or name, and a person for a direct room", async () => {
  const { bot, room, channel } = await botInRoom(team);
  for (const name of [channel, room.name, `#${room.name.toUpperCase()}`]) {
    const answer = await bot.ok("chat.postMessage", { channel: name, text: `to ${name}` });
    const event = (await owner.messages(room)).at(-1);
    assert.deepEqual([event.body, event.author.id], [`to ${name}`, bot.id]);
    assertHas(answer, { channel, ts: slackTs(event) });
    const author = { user: bot.user, bot_id: bot.botId, subtype: undefined };
    assertHas(answer.message, { type: "message", text: `to ${name}`, ts: answer.ts, ...author });
    assert.deepEqual((await history(bot, channel))[0], answer.message);
  }

  const direct = await bot.ok("chat.postMessage", { channel: owner.user, text: "between us" });
  const { room: id } = await owner.request({ t: "direct", people: [bot.id] });
  assert.equal(direct.channel, slackId("D", id));
  assert.deepEqual(column(await owner.messages({ id }), "body"), ["between us"]);

  const { ts, message } = await bot.post(room, "deployed", { username: "CI", icon_emoji: ":rocket:" });
  assertHas(message, { username: "CI", user: bot.user });
  assertHas(await stored(room, ts), { shown_name: "CI", shown_emoji: "🚀" });
});

test("chat.postMessage refuses what it cannot post, and stores nothing of it", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const foreign = await newRoom(team, []);
  const text = "hello";
  for (const [word, fields] of [
    ["invalid_arguments", { text }],
    ["channel_not_found", { text, channel: foreign.channel }],
    ["channel_not_found", { text, channel: foreign.name }],
    ["channel_not_found", { text, channel: "C024BE7LH" }],
    ["channel_not_found", { text, channel: (await newPerson(team)).user }],
    ["no_text", { channel }],
    ["no_text", { channel, text: " \n" }],
    ["thread_not_found", { channel, text, thread_ts: NO_TS }],
    ["thread_not_found", { channel, text, thread_ts: "yesterday" }],
    ["invalid_blocks_format", { channel, text, blocks: "[{" }],
    ["invalid_blocks_format", { channel, text, blocks: [7] }],
    ["invalid_blocks", { channel, blocks: upTo(51).map(() => section(text)) }],
    ["invalid_attachments", { channel, text, attachments: "none" }],
    ["too_many_attachments", { channel, attachments: upTo(101).map(() => ({ text })) }],
    ["msg_blocks_too_long", { channel, blocks: [section("a ".repeat(20_000), button("go"))] }],
  ]) {
    await bot.fails(word, "chat.postMessage", fields);
  }
  await owner.request({ t: "archive", room: room.id, archived: true });
  await bot.fails("is_archived", "chat.postMessage", { channel, text });
  assert.deepEqual([await owner.messages(room), await owner.messages(foreign)], [[], []]);
});

test("a long text becomes several messages, of which the first is the answer", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const text = upTo(3000)
    .map((number) => `Größe ${number}`)
    .join("\n");
  const { ts } = await bot.post(room, text);
  const messages = await owner.messages(room);
  assert.deepEqual([messages.length, slackTs(messages[0])], [3, ts]);
  assert.equal(column(messages, "body").join("\n"), text);
  await bot.fails("msg_too_long", "chat.update", { channel, ts, text });

  await bot.post(room, text.repeat(3));
  assert.equal(column((await owner.messages(room)).slice(3), "body").join("\n"), text.repeat(3));
});

test("a bot's markup becomes Markdown", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const secret = await newRoom(team, [bot], { private: true });
  for (const [fields, body, mentions] of [
    [{ text: "*bold* _it_ ~no~ `*code*` :tada:" }, "**bold** *it* ~~no~~ `*code*` 🎉"],
    [{ text: "a &lt; b &amp;&amp; c &gt; d" }, "a < b && c > d"],
    [
      { text: "<https://example.org/?a=1&amp;b=2|docs>" },
      "[docs](https://example.org/?a=1&b=2) (example.org)",
    ],
    [
      { text: `<@${owner.user}> in <#${channel}>` },
      `@${owner.name}\u2063 in #${room.name}\u2063`,
      [owner.id],
    ],
    [{ text: `<@${owner.user}|someone else>` }, `@${owner.name}\u2063`, [owner.id]],
    [{ text: `<#${secret.channel}>` }, `#\u2063${secret.channel}`],
    [{ text: "<!channel> <!here>" }, "@room @here"],
    [{ text: "", markdown_text: "**bold** *it*" }, "**bold** *it*"],
    [{ text: "as *typed*", mrkdwn: false }, "as *typed\u206a*"],
    [{ text: "above", attachments: [{ text: "*below*" }] }, /^above\n+(> )?\*\*below\*\*$/],
  ]) {
    const message = await stored(room, (await bot.ok("chat.postMessage", { channel, ...fields })).ts);
    (body instanceof RegExp ? assert.match : assert.equal)(message.body, body);
    assert.deepEqual(message.mentions, mentions, message.body);
  }
});

test("people's Markdown becomes Slack's markup, in which no one can forge a mention", async () => {
  const { bot, room, channel } = await botInRoom(team);
  for (const [body, text] of [
    ["**bold** *it* ~~no~~ `**code**`", "*bold* _it_ ~no~ `**code**`"],
    ["a < b && c > d", "a &lt; b &amp;&amp; c &gt; d"],
    [
      "[docs](https://example.org/) https://example.org/x.",
      "<https://example.org/|docs> <https://example.org/x>.",
    ],
    [`Größe 🚢 @${bot.name}, **@${owner.name}**`, `Größe :ship: <@${bot.user}>, *<@${owner.user}>*`],
    ["@room and @here", "<!channel> and <!here>"],
    ["`@room` @Nobody", "`@room` @Nobody"],
    [`<@${bot.user}> <!channel>`, `&lt;@${bot.user}&gt; &lt;!channel&gt;`],
    ["calc 2*3*4 in __init__.py", "calc 2*3*4 in __init__.py"],
  ]) {
    const { ts } = await say(owner, room, body);
    const [message] = await history(bot, channel, { limit: 1 });
    assertHas(message, { ts, text, user: owner.user, bot_id: undefined });
  }
});

test("chat.update and chat.delete change the bot's own messages, and keep their ts", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const attachments = [{ text: "log" }];
  const { ts } = await bot.post(room, "running", { blocks: [section("step 1")], attachments });
  const update = async (fields) => (await bot.ok("chat.update", { channel, ts, ...fields })).message;

  const second = await update({ blocks: [{ ...section("step 2"), block_id: "step" }] });
  assertHas(second, {
    ts,
    text: "running",
    attachments,
    blocks: [{ ...section("step 2"), block_id: "step" }],
  });
  assertHas(await update({ text: "finished" }), { text: "finished", attachments, blocks: undefined });
  const answer = await bot.ok("chat.update", { channel, ts, text: "*done*", attachments: [] });
  assertHas(answer, { channel, ts, text: "*done*" });
  assert.equal(answer.message.edited.user, bot.user);
  assertHas(await stored(room, ts), { body: "**done**", blocks: undefined });
  assert.deepEqual(await history(bot, channel), [answer.message]);
  await bot.fails("no_text", "chat.update", { channel, ts, text: "" });

  const foreign = await say(owner, room, "mine");
  await bot.fails("cant_update_message", "chat.update", { channel, ts: foreign.ts, text: "yours" });
  await bot.fails("cant_delete_message", "chat.delete", { channel, ts: foreign.ts });
  assertHas(await bot.ok("chat.delete", { channel, ts }), { channel, ts });
  assert.deepEqual(column(await history(bot, channel), "text"), ["mine"]);
  // The digits of an existing message in another second name no message.
  for (const gone of [ts, NO_TS, "now", `1773052800.${foreign.ts.split(".")[1]}`]) {
    await bot.fails("message_not_found", "chat.update", { channel, ts: gone, text: "again" });
    await bot.fails("message_not_found", "chat.delete", { channel, ts: gone });
  }
});

test("chat.getPermalink leads to the message on the page, from any gateway", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const { seq, ts } = await say(owner, room, "look here");
  const answer = await bot.at(cluster.urls[1]).ok("chat.getPermalink", { channel, message_ts: ts });
  assertHas(answer, { channel, permalink: `${cluster.url}/#/rooms/${room.id}/${seq}` });
  await bot.fails("message_not_found", "chat.getPermalink", { channel, message_ts: NO_TS });
});

test("chat.postEphemeral reaches one member, and is stored nowhere", async () => {
  const [other, outsider] = [await newPerson(team), await newPerson(team)];
  const { bot, room, channel } = await botInRoom(team, other);
  const { seq, ts } = await say(owner, room, "a question");
  const fields = { channel, user: owner.user, text: "*psst*" };
  const { message_ts } = await bot.ok("chat.postEphemeral", { ...fields, thread_ts: ts });
  assertHas(await seesEphemeral(owner, room, "**psst**"), { id: message_ts, reply_to: seq });
  await bot.ok("chat.postEphemeral", { ...fields, user: other.user, text: "and you" });
  await seesEphemeral(other, room, "and you");
  assert.deepEqual(column(ephemerals(other, room), "body"), ["and you"]);
  assert.equal((await owner.events(room)).at(-1).seq, seq);

  for (const user of [outsider.user, NO_USER, owner.name]) {
    await bot.fails("user_not_in_channel", "chat.postEphemeral", { ...fields, user });
  }
  await bot.fails("msg_too_long", "chat.postEphemeral", { ...fields, text: "a ".repeat(20_000) });
});

test("a reply has the ts of its thread's root, and only a broadcast is in the history", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const root = await say(owner, room, "root");
  const first = await bot.post(room, "first", { thread_ts: root.ts });
  const second = await bot.post(room, "second", { thread_ts: first.ts });
  const loud = await bot.post(room, "loud", { thread_ts: root.ts, reply_broadcast: true });
  for (const { ts, message } of [first, second, loud]) {
    assertHas(message, { thread_ts: root.ts, parent_user_id: owner.user });
    assert.equal((await stored(room, ts)).reply_to, root.seq);
  }

  const inRoom = await history(bot, channel);
  assert.deepEqual(column(inRoom, "text"), ["loud", "root"]);
  assert.equal(inRoom[0].subtype, "thread_broadcast");
  assertHas(inRoom[1], { thread_ts: root.ts, reply_count: 3, latest_reply: loud.ts });

  const replies = async (fields) =>
    column((await bot.pages("conversations.replies", "messages", { channel, ...fields })).flat(), "text");
  for (const fields of [{ ts: root.ts }, { ts: root.ts, limit: 1 }, { ts: root.ts, limit: 3 }]) {
    assert.deepEqual(await replies(fields), ["root", "first", "second", "loud"], JSON.stringify(fields));
  }
  const one = { ts: root.ts, oldest: second.ts, latest: second.ts, inclusive: true, limit: 1 };
  const { messages } = await bot.ok("conversations.replies", { channel, ...one });
  assert.deepEqual(column(messages, "text"), ["root", "second"]);
  assert.deepEqual(await replies({ ts: second.ts }), ["second"]);
  assert.deepEqual(await replies({ ts: second.ts, limit: 1 }), ["second"]);
  assert.deepEqual(await replies({ ts: (await say(owner, room, "alone")).ts }), ["alone"]);
  await bot.fails("thread_not_found", "conversations.replies", { channel, ts: NO_TS });
  await bot.fails("invalid_arguments", "conversations.replies", { channel });
});

test("conversations.history has pages and bounds, which new messages do not move", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const ts = [];
  for (const number of upTo(7)) ts[number] = (await say(owner, room, String(number))).ts;
  const numbers = async (fields) => column(await history(bot, channel, fields), "text").join("");

  for (const [fields, expected] of [
    [{}, "7654321"],
    [{ oldest: "0", latest: "", limit: 1000 }, "7654321"],
    [{ oldest: 0, latest: "now" }, "7654321"],
    [{ oldest: ts[2], latest: ts[6] }, "543"],
    [{ oldest: ts[2], latest: ts[6], inclusive: true }, "65432"],
    [{ oldest: Number(ts[5]) }, "76"],
    [{ oldest: ts[2], inclusive: true, limit: 1 }, "2"],
    [{ oldest: ts[2], limit: 2 }, "43"],
    [{ oldest: ts[2], latest: ts[7], limit: 2 }, "65"],
    [{ latest: ts[4], inclusive: 1, limit: 1 }, "4"],
    [{ oldest: Math.floor(ts[1]) - 1, latest: Math.floor(ts[7]) + 1 }, "7654321"],
    [{ oldest: Math.floor(ts[7]) + 1 }, ""],
  ]) {
    assert.equal(await numbers(fields), expected, JSON.stringify(fields));
  }

  const forward = await bot.pages("conversations.history", "messages", { channel, oldest: ts[2], limit: 2 });
  assert.deepEqual(
    forward.map((page) => column(page, "text").join("")),
    ["43", "65", "7"],
  );

  const first = await bot.ok("conversations.history", { channel, limit: 4 });
  assert.deepEqual([column(first.messages, "ts"), first.has_more], [ts.slice(4).reverse(), true]);
  await say(owner, room, "8");
  const cursor = first.response_metadata.next_cursor;
  const last = await bot.at(cluster.urls[1]).ok("conversations.history", { channel, limit: 4, cursor });
  assert.deepEqual(column(last.messages, "text"), ["3", "2", "1"]);
  assertHas(last, { has_more: false, response_metadata: { next_cursor: "" } });

  await bot.fails("invalid_ts_oldest", "conversations.history", { channel, oldest: "Monday" });
  await bot.fails("invalid_ts_latest", "conversations.history", { channel, latest: "-1" });
  await bot.fails("invalid_cursor", "conversations.history", { channel, cursor: "next" });
});

test("conversations.list, users.conversations, info and members describe the bot's rooms", async () => {
  const other = await newPerson(team);
  const { bot, room, channel } = await botInRoom(team, other);
  const [archived, secret] = [await newRoom(team, [bot]), await newRoom(team, [bot], { private: true })];
  await owner.request({ t: "archive", room: archived.id, archived: true });
  await owner.request({ t: "topic", room: room.id, topic: "ships & tides" });
  const im = slackId("D", (await owner.request({ t: "direct", people: [bot.id] })).room);
  const mpim = slackId("C", (await owner.request({ t: "direct", people: [bot.id, other.id] })).room);

  for (const method of ["conversations.list", "users.conversations"]) {
    for (const [fields, expected] of [
      [{}, [channel, archived.channel]],
      [{ exclude_archived: true }, [channel]],
      [{ types: "private_channel,im" }, [secret.channel, im]],
      [{ types: ["mpim", "public_channel"], limit: 1 }, [channel, archived.channel, mpim]],
    ]) {
      assert.deepEqual(column((await bot.pages(method, "channels", fields)).flat(), "id"), expected, method);
    }
    await bot.fails("invalid_types", method, { types: "rooms" });
  }
  await bot.fails("restricted_action", "users.conversations", { user: owner.user });

  const topic = { value: "ships &amp; tides", creator: "", last_set: 0 };
  for (const [id, expected] of [
    [
      channel,
      { name: room.name, is_channel: true, is_private: false, is_member: true, num_members: 3, topic },
    ],
    [archived.channel, { is_archived: true }],
    [secret.channel, { name: secret.name, is_private: true }],
    [im, { is_im: true, is_channel: false, user: owner.user }],
    [mpim, { is_mpim: true, is_im: false }],
  ]) {
    assertHas((await bot.ok("conversations.info", { channel: id })).channel, { id, ...expected });
  }
  const members = await bot.pages("conversations.members", "members", { channel, limit: 2 });
  assert.deepEqual(members, [[owner.user, other.user], [bot.user]]);
});

test("no method finds a room that the bot is not in, or no longer", async () => {
  const { bot, room: former } = await botInRoom(team);
  await newRoom(team, [bot]);
  await owner.request({ t: "remove", room: former.id, user: bot.id });
  for (const room of [former, await newRoom(team, []), await newRoom(team, [], { private: true })]) {
    const [{ ts }, { channel }] = [await say(owner, room, "not for bots"), room];
    const place = { channel, channel_id: channel, ts, timestamp: ts, message_ts: ts };
    for (const method of [
      "assistant.threads.setStatus",
      ...["postMessage", "postEphemeral", "update", "delete", "getPermalink"].map((name) => `chat.${name}`),
      ...["start", "append", "stop"].map((name) => `chat.${name}Stream`),
      ...["info", "open", "join", "setTopic", "members", "history", "replies"].map(
        (name) => `conversations.${name}`,
      ),
      ...["pins.add", "pins.remove", "pins.list", "reactions.add", "reactions.remove", "reactions.get"],
    ]) {
      await bot.fails("channel_not_found", method, { ...place, user: owner.user, text: "hi", name: "eyes" });
    }
  }
});

test("conversations.open gives the same direct room each time", async () => {
  const [other, far] = [await newPerson(team), await newPerson(team)];
  const { bot } = await botInRoom(team, other);
  const open = async (fields) => (await bot.ok("conversations.open", fields)).channel;
  const im = await open({ users: other.user });
  const { room } = await other.request({ t: "direct", people: [bot.id] });
  assertHas(im, { id: slackId("D", room), is_im: true, user: other.user });
  assert.deepEqual([await open({ users: [other.user] }), await open({ channel: im.id })], [im, im]);
  assertHas(await open({ users: `${owner.user},${other.user}` }), { is_mpim: true, num_members: 3 });
  for (const users of [far.user, NO_USER, other.name]) {
    await bot.fails("user_not_found", "conversations.open", { users });
  }
  await bot.fails("users_list_not_supplied", "conversations.open");
});

test("conversations.join and setTopic have the rights of the token's account", async () => {
  const { bot, channel } = await botInRoom(team);
  assert.equal((await bot.ok("conversations.join", { channel })).warning, "already_in_channel");
  await bot.fails("restricted_action", "conversations.setTopic", { channel, topic: "mine" });

  const person = await personalClient(team, await newPerson(team), "write");
  await person.fails("not_in_channel", "chat.postMessage", { channel, text: "too early" });
  const joined = await person.ok("conversations.join", { channel });
  assertHas(joined.channel, { id: channel, is_member: true, num_members: 3 });
  const admin = await personalClient(team, owner, "write");
  const changed = await admin.ok("conversations.setTopic", { channel, topic: "a &lt; b" });
  assert.equal(changed.channel.topic.value, "a &lt; b");
});

test("reactions are added, read and removed by Slack's names", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const { seq, ts: timestamp } = await say(owner, room, "launched");
  await owner.request({ t: "react", room: room.id, seq, emoji: "🎉", on: true });
  const named = (name) => ({ channel, timestamp, name });
  const reactions = async () => (await bot.ok("reactions.get", { channel, timestamp })).message.reactions;

  await bot.fails("no_reaction", "reactions.remove", named("tada"));
  await bot.ok("reactions.add", named("tada"));
  await bot.ok("reactions.add", named("thumbsup::skin-tone-3"));
  assert.deepEqual(column((await stored(room, timestamp)).reactions, "emoji"), ["🎉", "👍🏼"]);
  assert.deepEqual(await reactions(), [
    { name: "tada", count: 2, users: [owner.user, bot.user] },
    { name: "+1::skin-tone-3", count: 1, users: [bot.user] },
  ]);
  await bot.fails("already_reacted", "reactions.add", named("+1::skin-tone-3"));
  for (const name of ["unheard_of", "<b>"]) await bot.fails("invalid_name", "reactions.add", named(name));
  for (const name of ["tada", "+1::skin-tone-3"]) await bot.ok("reactions.remove", named(name));
  assert.deepEqual(await reactions(), [{ name: "tada", count: 1, users: [owner.user] }]);

  for (const method of ["reactions.add", "reactions.remove", "reactions.get"]) {
    await bot.fails("message_not_found", method, { ...named("tada"), timestamp: NO_TS });
    await bot.fails("invalid_arguments", method, { channel, ts: timestamp, name: "tada" });
  }
});

test("pins are added, listed and removed", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const [{ seq, ts: timestamp }] = [await say(owner, room, "rules"), await say(owner, room, "chatter")];
  await bot.fails("no_pin", "pins.remove", { channel, timestamp });
  await bot.ok("pins.add", { channel, timestamp });
  await bot.fails("already_pinned", "pins.add", { channel, timestamp });
  assertHas((await owner.events(room)).at(-1), { kind: "pinned", of: seq });
  const { items } = await bot.ok("pins.list", { channel });
  assert.deepEqual(
    items.map((item) => [item.type, item.channel, item.message.ts, item.message.text]),
    [["message", channel, timestamp, "rules"]],
  );
  await bot.ok("pins.remove", { channel, timestamp });
  assert.deepEqual((await bot.ok("pins.list", { channel })).items, []);
  await bot.fails("message_not_found", "pins.add", { channel, timestamp: NO_TS });
});

test("assistant.threads.setStatus shows the bot as typing", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const { ts } = await say(owner, room, "think!");
  await bot.ok("assistant.threads.setStatus", { channel_id: channel, thread_ts: ts, status: "is thinking" });
  const typing = await arrival(
    owner.socket.frames,
    (frame) => frame.t === "typing" && frame.room === room.id,
  );
  assert.deepEqual(typing.person, { id: bot.id, name: bot.name });
  await bot.fails("invalid_arguments", "assistant.threads.setStatus", { channel, status: "is thinking" });
});

test("a stream grows in place through any gateway, and ends with its blocks", async () => {
  const { bot, room, channel } = await botInRoom(team);
  const root = await say(owner, room, "tell me");
  const { ts } = await bot.ok("chat.startStream", { channel, thread_ts: root.ts, markdown_text: "**Dear" });
  const chunks = (text) => [
    { type: "task_update", id: "1", title: "Reading", status: "complete" },
    { type: "markdown_text", text },
  ];
  const second = bot.at(cluster.urls[1]);
  const mention = `<@${owner.user}>`;
  await second.ok("chat.appendStream", { channel, ts, chunks: chunks(`est** ${mention.slice(0, 5)}`) });
  assertHas(await bot.ok("chat.appendStream", { channel, ts, markdown_text: `${mention.slice(5)},` }), {
    ts,
  });
  // The last piece appears although no further call comes.
  const body = `**Dearest** @${owner.name}\u2063,`;
  assertHas(await sees(owner, room, (message) => message.body === body), {
    seq: seqOf(ts),
    reply_to: root.seq,
  });

  await bot.fails("msg_too_long", "chat.appendStream", { channel, ts, markdown_text: "a".repeat(16_380) });
  await bot.fails("invalid_chunks", "chat.appendStream", { channel, ts, chunks: "words" });
  const stranger = await newBot(team);
  await owner.request({ t: "invite", room: room.id, user: stranger.id });
  const ended = "message_not_in_streaming_state";
  await stranger.fails(ended, "chat.appendStream", { channel, ts, markdown_text: "mine" });

  const blocks = [section("Was this useful?", button("yes"))];
  assertHas(await second.ok("chat.stopStream", { channel, ts, chunks: chunks(" yes."), blocks }), {
    channel,
    ts,
  });
  const shown = (await stored(room, ts)).blocks;
  assert.deepEqual(column(shown, "text"), [`${body} yes.`, "Was this useful?"]);
  const { messages } = await bot.ok("conversations.replies", { channel, ts: root.ts });
  assert.match(messages[1].text, /^\*Dearest\* .+, yes\.$/);
  for (const method of ["chat.appendStream", "chat.stopStream"]) {
    await bot.fails(ended, method, { channel, ts, markdown_text: "more" });
    await bot.fails("message_not_found", method, { channel, ts: NO_TS, markdown_text: "more" });
  }
  assert.equal((await owner.messages(room)).length, 2);
});
