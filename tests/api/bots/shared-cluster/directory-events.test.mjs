// Which bots learn of new users and changed rooms. A later message shows that an event was not sent.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newCid, PASSWORD } from "../../../support/credentials.mjs";
import { botInRoom, newBot, newPerson, newRoom, permit } from "../src/bots.mjs";
import { say } from "../src/conversation.mjs";
import { slackId } from "../src/ids.mjs";
import { team } from "./team.mjs";

const { owner } = team;

/** @param {{id: number}} room */
const rename = ({ id }) => owner.request({ t: "rename", room: id, name: team.newName("renamed") });

test("a bot that was away learns only of the users and rooms that it may list now", async (t) => {
  const bots = [await newBot(team), await newBot(team), await newBot(team)];
  const home = await newRoom(team, bots, { private: true });
  for (const bot of bots) {
    await permit(team, bot, ["people", "public_rooms"]);
    await (await bot.connect(t)).close();
  }
  const person = await newPerson(team);
  const open = await newRoom(team, []);
  await person.request({ t: "join", room: open.id });
  await say(owner, open, "only for members");
  await owner.request({ t: "direct", people: [person.id] });
  const former = await newRoom(team, bots, { private: true });
  const closed = await newRoom(team, []);
  for (const room of [former, closed, open, home]) await rename(room);
  for (const bot of bots) await owner.request({ t: "remove", room: former.id, user: bot.id });
  await owner.ok("POST", `/rooms/${closed.id}/make-private`, {});
  await say(owner, home, "end");

  const own = `group_rename ${home.channel}`;
  for (const [bot, permissions, expected] of [
    [bots[0], [], []],
    [bots[1], ["people"], [`team_join ${person.user}`, own]],
    [bots[2], ["public_rooms"], [`channel_created ${open.channel}`, `channel_rename ${open.channel}`, own]],
  ]) {
    await permit(team, bot, permissions);
    const socket = await bot.connect(t);
    await socket.event({ text: "end" });
    const events = socket.events
      .slice(0, -1)
      .map(({ type, channel, user }) => `${type} ${(channel ?? user).id}`);
    assert.deepEqual(events, expected);
  }
});

test("a connected bot without rooms gets the events once it has the permissions", async (t) => {
  const bot = await newBot(team);
  const socket = await bot.connect(t);
  await permit(team, bot, ["people", "public_rooms"]);
  const person = await newPerson(team);
  assert.equal((await socket.event({ type: "team_join" })).user.name, person.name);
  const room = await newRoom(team, []);
  assert.equal((await socket.event({ type: "channel_created" })).channel.name, room.name);
  const direct = await person.request({ t: "direct", people: [bot.id] });
  await socket.event({ type: "group_unarchive", channel: slackId("D", direct.room) });
});

test("a user who joins two rooms at sign-up causes one team_join, before the joins", async (t) => {
  const { bot, room } = await botInRoom(team);
  await owner.request({ t: "invite", room: (await owner.room("general")).id, user: bot.id });
  await permit(team, bot, ["people"]);
  const socket = await bot.connect(t);
  const secret = newCid().replaceAll("-", "");
  await owner.ok("POST", "/invitations", { secret, role: "member", uses: 1, room: room.id });
  await team
    .visitor()
    .ok("POST", "/sign-up", { name: team.newName("Person"), password: PASSWORD, invitation: secret });
  await say(owner, room, "end");
  await socket.event({ text: "end" });
  assert.deepEqual(
    socket.events.map(({ type, subtype }) => subtype ?? type),
    [
      "team_join",
      "member_joined_channel",
      "channel_join",
      "member_joined_channel",
      "channel_join",
      "message",
    ],
  );
  assert.equal(new Set(socket.envelopes.slice(1).map(({ payload }) => payload.event_id)).size, 6);
});
