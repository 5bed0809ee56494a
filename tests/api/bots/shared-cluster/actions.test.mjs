// Slash commands and clicks, from a user at one gateway to a bot's socket at the other, and the bot's responses.

import assert from "node:assert/strict";
import { test } from "node:test";

import { eventually } from "../../../support/waiting.mjs";
import { actions, button, option, plain, section } from "../src/blocks.mjs";
import { configure, deactivate, newBot, newPerson, newRoom } from "../src/bots.mjs";
import { ephemerals, runCommand, say, sees, seesEphemeral, sendClick } from "../src/conversation.mjs";
import { seqOf, TEAM_ID } from "../src/ids.mjs";
import { respond } from "../src/slack-client.mjs";
import { assertHas, column } from "../src/values.mjs";
import { team } from "./team.mjs";

const { owner, cluster } = team;
const other = await newPerson(team);

/** A bot with a socket and a command of its own, in a room with the owner and `other`. */
async function harbour(t, fields) {
  const bot = await newBot(team);
  const room = await newRoom(team, [bot, other], fields);
  const command = `/berth${bot.id}`;
  await configure(team, bot, { commands: [command] });
  const socket = await bot.connect(t);

  /** Returns the user's `answer`, and the `payload` that the bot has acknowledged with `ack`. */
  async function exchange(type, asking, ack) {
    const acknowledged = socket.envelope(type).then((envelope) => {
      socket.acknowledge(envelope, ack);
      return envelope.payload;
    });
    const [answer, payload] = await Promise.all([asking, acknowledged]);
    return { answer, payload };
  }

  return {
    bot,
    room,
    command,
    socket,
    run: (text, ack) => exchange("slash_commands", runCommand(owner, room, `${command} ${text}`), ack),
    async click(person, action, ack) {
      const clicking = person.ok("POST", `/rooms/${room.id}/actions`, { cid: undefined, ...action });
      const { answer, payload } = await exchange("interactive", clicking, ack);
      assert.deepEqual(answer, {});
      return payload;
    },
    /** Returns the message as the page gets it, and its `ts`. */
    async show(blocks, more) {
      const { ts } = await bot.post(room, "fallback", { blocks, ...more });
      return { ...(await sees(owner, room, ({ seq }) => seq === seqOf(ts))), ts };
    },
  };
}

const requests = (socket) => socket.envelopes.filter(({ type }) => !["hello", "events_api"].includes(type));
const firstControl = ({ blocks }) => blocks[0].elements[0].id;

test("a slash command reaches its bot, whose acknowledgement the user alone sees", async (t) => {
  const { bot, room, command, run } = await harbour(t);
  const { commands } = await other.ok("GET", "/commands");
  assert.ok(column(commands, "name").includes(command.slice(1)));

  const { answer, payload } = await run("4 für *Ole*", { text: "*free*" });
  assertHas(payload, { command, text: "4 für *Ole*", team_id: TEAM_ID, user_id: owner.user });
  assertHas(payload, { user_name: owner.name, channel_id: room.channel, channel_name: room.name });
  assert.match(payload.trigger_id, /./);
  assertHas(answer, { name: bot.name, text: "**free**", failure: undefined });
  assertHas(answer.ephemeral, { room: room.id, body: "**free**", author: { id: bot.id, name: bot.name } });

  for (const empty of [undefined, {}, { text: "" }]) {
    assertHas((await run("", empty)).answer, { text: undefined, ephemeral: undefined, failure: undefined });
  }
  for (const broken of [{ blocks: "none" }, { text: "a ".repeat(20_000) }]) {
    assert.equal((await run("", broken)).answer.failure, "unreadable");
  }
  assert.deepEqual([await owner.messages(room), ephemerals(other, room)], [[], []]);
});

test("an acknowledgement with in_channel is a message of the bot", async (t) => {
  const { bot, room, run } = await harbour(t);
  const { answer } = await run("4", { text: "*free*", response_type: "in_channel" });
  assertHas(answer, { text: undefined, ephemeral: undefined, failure: undefined });
  const messages = await other.messages(room);
  assert.deepEqual(
    messages.map(({ author, body }) => [author.id, body]),
    [[bot.id, "**free**"]],
  );
});

test("a command fails if its bot is not in the room, is silent or is away, and never comes later", async (t) => {
  const { bot, room, command, socket } = await harbour(t);
  assert.equal(
    (await runCommand(owner, await newRoom(team, []), `${command} elsewhere`)).failure,
    "not_in_room",
  );
  assert.equal((await runCommand(owner, room, `${command} silent`)).failure, "timed_out");
  // The gateway has relayed it several times in these three seconds.
  assert.deepEqual(
    requests(socket).map(({ payload }) => payload.text),
    ["silent"],
  );
  socket.acknowledge(requests(socket)[0], { text: "too late", response_type: "in_channel" });
  await socket.close();
  assert.equal((await runCommand(owner, room, `${command} away`)).failure, "unreachable");

  const next = await bot.connect(t);
  await say(owner, room, "back");
  await next.event({ text: "back" });
  assert.deepEqual([requests(next), column(await owner.messages(room), "body")], [[], ["back"]]);
});

test("a command has one bot, is set by admins, and is for the members of a room", async (t) => {
  const { bot, room, command, socket } = await harbour(t);
  const [rival, outsider] = [await newBot(team), await newPerson(team)];
  const register = (person, name) =>
    person.send("PUT", `/bots/${rival.id}`, { cid: undefined, commands: [{ name, description: "" }] });
  assert.equal((await register(owner, command)).code, "name_taken");
  assert.equal((await register(owner, "invite")).code, "name_taken");
  assert.equal((await register(owner, "two words")).code, "bad_request");
  assert.equal((await register(other, "free")).status, 403);

  const run = (person) =>
    person.send("POST", `/rooms/${room.id}/commands`, { cid: undefined, text: command });
  assert.equal((await run(outsider)).code, "not_member");
  await configure(team, bot, {});
  assert.equal((await run(owner)).code, "not_found");
  assert.deepEqual(requests(socket), []);
});

test("the response_url of a command answers the user, the room or a thread, at any gateway", async (t) => {
  const { bot, room, run } = await harbour(t);
  const root = await say(owner, room, "root");
  const { response_url: url } = (await run("4")).payload;
  assert.ok(url.startsWith(`${cluster.url}/slack/response/`), url);

  assert.deepEqual(await respond(url, { text: "for you", thread_ts: null }), [200]);
  await seesEphemeral(owner, room, "for you");
  const elsewhere = url.replace(cluster.url, cluster.urls[1]);
  assert.deepEqual(await respond(elsewhere, { text: "for all", response_type: "in_channel" }), [200]);
  assert.deepEqual(
    await respond(url, { text: "reply", response_type: "in_channel", thread_ts: root.ts }),
    [200],
  );
  assert.deepEqual(
    (await other.messages(room)).slice(1).map(({ author, body, reply_to }) => [author.id, body, reply_to]),
    [
      [bot.id, "for all", undefined],
      [bot.id, "reply", root.seq],
    ],
  );
  assert.deepEqual(ephemerals(other, room), []);

  assert.deepEqual(await respond(url, { text: "" }), [400, "no_text"]);
  assert.deepEqual(await respond(url, "words"), [400, "invalid_payload"]);
  assert.deepEqual(await respond(url.slice(0, -4), { text: "cut" }), [404, "expired_url"]);
});

test("a response_url gives no right that the bot has lost", async (t) => {
  const { bot, room, run } = await harbour(t);
  const { response_url: url } = (await run("4")).payload;
  await owner.request({ t: "remove", room: room.id, user: bot.id });
  assert.deepEqual(await respond(url, { text: "psst" }), [400, "not_in_channel"]);
  assert.deepEqual(await respond(url, { text: "all", response_type: "in_channel" }), [
    400,
    "channel_not_found",
  ]);
  await owner.request({ t: "invite", room: room.id, user: bot.id });
  await deactivate(team, bot);
  await eventually(() => bot.fails("invalid_auth", "auth.test"));
  assert.deepEqual(await respond(url, { text: "psst" }), [404, "expired_url"]);
  assert.deepEqual([await owner.messages(room), ephemerals(owner, room)], [[], []]);
});

test("a click tells the bot who has pressed what in which message", async (t) => {
  const { room, click, show } = await harbour(t);
  const root = await say(owner, room, "root");
  const book = { ...button("book"), value: `<@${owner.user}> & 4`, style: "primary" };
  const blocks = [
    { ...actions(book), block_id: "berths" },
    section("or", { type: "button", text: plain("Leave") }),
  ];
  const { seq, ts, blocks: shown } = await show(blocks, { thread_ts: root.ts });
  assertHas(shown[0].elements[0], { type: "button", label: "book", style: "primary", value: undefined });

  const payload = await click(other, { seq, id: shown[0].elements[0].id });
  assertHas(payload, { type: "block_actions", channel: { id: room.channel, name: room.name } });
  assertHas(payload.user, { id: other.user, username: other.name, team_id: TEAM_ID });
  assert.equal(payload.team.id, TEAM_ID);
  const place = { channel_id: room.channel, message_ts: ts, thread_ts: root.ts };
  assert.deepEqual(payload.container, { type: "message", is_ephemeral: false, ...place });
  assertHas(payload.message, { ts, text: "fallback", thread_ts: root.ts });
  assert.deepEqual(payload.message.blocks[0], blocks[0]);
  assert.equal(payload.actions.length, 1);
  assertHas(payload.actions[0], { ...book, block_id: "berths" });
  assert.match(payload.actions[0].action_ts, /^\d+\.\d{6}$/);

  // Bolt fails on an action without ids.
  const unnamed = await click(other, { seq, id: shown[1].accessory.id });
  const { block_id, accessory } = unnamed.message.blocks[1];
  assert.match(`${block_id} ${accessory.action_id}`, /^b\S+ b\S+$/);
  assertHas(unnamed.actions[0], { block_id, action_id: accessory.action_id });
});

test("each kind of select reports the option that was chosen, and no other", async (t) => {
  const { room, socket, click, show } = await harbour(t);
  const options = [option("north"), option("south")];
  const selects = [
    { type: "static_select", options, placeholder: plain("Quay"), initial_option: options[0] },
    { type: "static_select", option_groups: options.map((one) => ({ label: one.text, options: [one] })) },
    { type: "overflow", options },
    { type: "radio_buttons", options },
  ].map((select, index) => ({ ...select, action_id: `quay${index}` }));
  const { seq, blocks } = await show([{ ...actions(...selects), block_id: "b" }]);
  const shown = blocks[0].elements;
  assertHas(shown[0], { type: "select", label: "Quay", selected: 0 });
  assert.deepEqual(column(shown[1].options, "group"), ["north", "south"]);

  for (const wrong of [2, undefined]) {
    assert.equal((await sendClick(other, room, { seq, id: shown[0].id, option: wrong })).code, "bad_request");
  }
  for (const [index, { type, action_id }] of selects.entries()) {
    assert.deepEqual(column(shown[index].options, "label"), ["north", "south"]);
    const payload = await click(other, { seq, id: shown[index].id, option: 1 });
    assertHas(payload.actions[0], { type, action_id, selected_option: options[1] });
    const state = type === "overflow" ? undefined : { type, selected_option: options[1] };
    assert.deepEqual(payload.state.values.b[action_id], state);
  }
  assert.equal(requests(socket).length, selects.length);
});

test("a click tells what the selects of its message show", async (t) => {
  const { click, show } = await harbour(t);
  const options = [option("north"), option("south")];
  const selects = ["from", "to", "via"].map((action_id) => ({ type: "static_select", action_id, options }));
  const { seq, blocks } = await show([{ ...actions(...selects, button("go")), block_id: "b" }]);
  const [from, , via, go] = column(blocks[0].elements, "id");
  const { state } = await click(other, { seq, id: go, chosen: { [from]: 1, [via]: 7, unknown: 0 } });
  const showing = (selected_option) => ({ type: "static_select", selected_option });
  assert.deepEqual(state.values, { b: { from: showing(options[1]), to: showing(null), via: showing(null) } });
});

test("the response_url of a click replaces or deletes the message, and an old button is void", async (t) => {
  const { room, click, show } = await harbour(t);
  const deploy = (value) => [actions({ ...button("deploy"), value })];
  const message = await show(deploy("staging"));
  const staging = { seq: message.seq, id: firstControl(message) };
  const { response_url: url } = await click(other, staging);

  await respond(url, { text: "working" });
  await seesEphemeral(other, room, "working");
  assert.deepEqual(
    await respond(url, { text: "next", blocks: deploy("production"), replace_original: "true" }),
    [200],
  );
  assert.equal((await sendClick(other, room, staging)).code, "not_found");
  const [replaced, ...rest] = await other.messages(room);
  assert.deepEqual(rest, []);
  const production = { seq: message.seq, id: firstControl(replaced) };
  assert.equal((await click(other, production)).actions[0].value, "production");

  assert.deepEqual(await respond(url, { text: "", delete_original: true }), [200]);
  assertHas((await other.messages(room))[0], { deleted: true, blocks: undefined });
  assert.equal((await sendClick(other, room, production)).code, "not_found");
  assert.equal((await respond(url, { text: "late", replace_original: true }))[1], "message_not_found");
  assert.deepEqual(ephemerals(owner, room), []);
});

test("a legacy button or menu sends interactive_message, whose acknowledgement can be a message", async (t) => {
  const { room, click, show } = await harbour(t);
  const vote = {
    type: "button",
    name: "point",
    text: "Five",
    value: "5",
    confirm: { text: "Sure?", ok_text: "Yes" },
  };
  const options = ["north", "south"].map((value) => ({ text: value, value }));
  const attachments = [
    { callback_id: "vote", fallback: "You cannot vote", actions: [vote] },
    { callback_id: "route", actions: [{ type: "select", name: "to", text: "To", options }] },
  ];
  const { seq, ts, blocks } = await show(undefined, { attachments });
  assert.deepEqual(column(blocks, "type"), ["section", "actions", "actions"]);
  const [five, menu] = [blocks[1].elements[0], blocks[2].elements[0]];
  assertHas(five.confirm, { text: "Sure?", confirm: "Yes" });

  const voted = await click(other, { seq, id: five.id }, { text: "counted", replace_original: false });
  assertHas(voted, { type: "interactive_message", callback_id: "vote", attachment_id: "1", message_ts: ts });
  assert.deepEqual(voted.actions, [{ type: "button", name: "point", value: "5" }]);
  assert.deepEqual([voted.user.id, voted.original_message.attachments], [other.user, attachments]);
  await seesEphemeral(other, room, "counted");
  await respond(voted.response_url, { text: "recounted", replace_original: false });
  await seesEphemeral(other, room, "recounted");

  const chosen = await click(other, { seq, id: menu.id, option: 1 }, { text: "Going south" });
  assertHas(chosen, { callback_id: "route", attachment_id: "2" });
  assert.deepEqual(chosen.actions, [{ type: "select", name: "to", selected_options: [{ value: "south" }] }]);
  assertHas(await sees(owner, room, ({ body }) => body === "Going south"), { seq, blocks: undefined });
});

test("the acknowledgement of a Block Kit click changes nothing", async (t) => {
  const { room, click, show } = await harbour(t);
  const message = await show([actions(button("go"))]);
  await click(other, { seq: message.seq, id: firstControl(message) }, { text: "Processing" });
  assert.deepEqual(column(await other.messages(room), "blocks"), [message.blocks]);
});

test("the buttons of an ephemeral message work for its user alone, and in its room", async (t) => {
  const { bot, room, socket, click } = await harbour(t);
  const blocks = [actions({ ...button("sure"), value: "4" })];
  const fields = { channel: room.channel, user: other.user, blocks };
  const { message_ts } = await bot.ok("chat.postEphemeral", fields);
  const message = await eventually(() => ephemerals(other, room)[0] ?? assert.fail("no message"));
  const action = { proof: message.proof, id: firstControl(message) };

  for (const [person, where, wrong, code] of [
    [owner, room, action, "not_found"],
    [other, await newRoom(team, [bot, other]), action, "not_found"],
    [other, room, { ...action, proof: action.proof.slice(0, -4) }, "not_found"],
    [other, room, { ...action, id: "0".repeat(16) }, "not_found"],
    [other, room, { ...action, seq: 1 }, "bad_request"],
    [other, room, { id: action.id }, "bad_request"],
  ]) {
    assert.equal((await sendClick(person, where, wrong)).code, code, JSON.stringify(wrong));
  }
  const payload = await click(other, action);
  assert.equal(requests(socket).length, 1);
  assertHas(payload.container, { is_ephemeral: true, message_ts });
  assertHas(payload.actions[0], { action_id: "sure", value: "4" });

  await respond(payload.response_url, { text: "booked", replace_original: true });
  assertHas(await seesEphemeral(other, room, "booked"), { id: message.id, blocks: undefined });
  await respond(payload.response_url, { text: "", delete_original: true });
  assert.equal((await seesEphemeral(other, room, "")).id, message.id);
  assert.deepEqual([await owner.messages(room), ephemerals(owner, room)], [[], []]);
});

test("the acknowledgement of a command can have buttons, whose response goes to the room", async (t) => {
  const { room, run, click } = await harbour(t);
  const { ephemeral } = (await run("4", { text: "", blocks: [actions(button("share"))] })).answer;
  const { response_url } = await click(owner, { proof: ephemeral.proof, id: firstControl(ephemeral) });
  await respond(response_url, { text: "shared", response_type: "in_channel", delete_original: true });
  assert.equal((await seesEphemeral(owner, room, "")).id, ephemeral.id);
  assert.deepEqual(column(await other.messages(room), "body"), ["shared"]);
});

for (const [kind, fields, refusal] of [
  ["public", {}, "not_member"],
  ["private", { private: true }, "not_found"],
]) {
  test(`a click in a ${kind} room counts only from a member who may write`, async (t) => {
    const { room, socket, click, show } = await harbour(t, fields);
    const message = await show([actions(button("deploy"))]);
    const action = { seq: message.seq, id: firstControl(message) };
    const outsider = await newPerson(team);
    await owner.request({ t: "remove", room: room.id, user: other.id });
    for (const person of [outsider, other])
      assert.equal((await sendClick(person, room, action)).code, refusal);
    assert.equal((await sendClick(outsider, await newRoom(team, [outsider]), action)).code, "not_found");

    const status = async (headers) => {
      const request = { method: "POST", headers: { "content-type": "application/json", ...headers } };
      const url = `${owner.url}/api/v1/rooms/${room.id}/actions`;
      return (await fetch(url, { ...request, body: JSON.stringify(action) })).status;
    };
    assert.equal(await status({ origin: owner.url }), 401);
    assert.equal(await status({ authorization: `Bearer ${await owner.newToken("read")}` }), 403);
    assert.equal(await status({ cookie: owner.cookie, origin: "https://elsewhere.example" }), 403);
    await owner.request({ t: "archive", room: room.id, archived: true });
    assert.equal((await sendClick(owner, room, action)).code, "room_archived");
    await owner.request({ t: "archive", room: room.id, archived: false });

    assert.equal((await click(owner, action)).user.id, owner.user);
    assert.equal(requests(socket).length, 1);
  });
}

test("a click says why the bot has not taken it", async (t) => {
  const { bot, room, socket, show } = await harbour(t);
  const message = await show([actions(button("deploy"))]);
  const failure = async () =>
    (await sendClick(other, room, { seq: message.seq, id: firstControl(message) })).body.failure;
  assert.equal(await failure(), "timed_out");
  await socket.close();
  assert.equal(await failure(), "unreachable");
  await owner.request({ t: "remove", room: room.id, user: bot.id });
  assert.equal(await failure(), "not_in_room");
  assert.equal(requests(socket).length, 1);
});

test("unknown blocks show the fallback text, and the known ones beside them work", async (t) => {
  const { bot, room, click, show } = await harbour(t);
  const known = section("*known*", button("go"));
  assert.deepEqual(column((await show([known])).blocks, "text"), ["**known**"]);
  for (const unknown of [
    { type: "hologram", depth: 3 },
    { type: "input" },
    actions({ type: "workflow_button", action_id: "run" }),
    { type: "image", image_url: "javascript:alert(1)", alt_text: "" },
    { type: "actions", elements: 7 },
    {},
  ]) {
    const { seq, blocks } = await show([known, unknown]);
    assert.deepEqual(column(blocks, "text"), ["fallback", "**known**"], JSON.stringify(unknown));
    assert.equal((await click(other, { seq, id: blocks[1].accessory.id })).actions[0].action_id, "go");
  }
  const alone = await show([{ type: "hologram", depth: 3 }]);
  assert.deepEqual([alone.body, column(alone.blocks, "text")], ["fallback", ["fallback"]]);
  const { messages } = await bot.ok("conversations.history", { channel: room.channel, limit: 1 });
  assertHas(messages[0].blocks[0], { type: "hologram", depth: 3 });
});
