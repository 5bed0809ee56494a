// Mentions and topics on their way to a bot, and a bot's mentions of everyone.

import assert from "node:assert/strict";
import { test } from "node:test";

import { eventually } from "../../../support/waiting.mjs";
import { botEntry, botInRoom, newPerson, permit } from "../src/bots.mjs";
import { runCommand, say, sees } from "../src/conversation.mjs";
import { slackId } from "../src/ids.mjs";
import { team } from "./team.mjs";

const { owner } = team;

async function newGroup(member) {
  const name = team.newName("crew");
  const { id } = await owner.ok("POST", "/groups", { name, members: [member.id] });
  return { name, id: slackId("S", id) };
}

test("a bot receives the id of a mentioned group only if it can list the group", async (t) => {
  const { bot, room } = await botInRoom(team);
  const [known, hidden] = [await newGroup(owner), await newGroup(await newPerson(team))];
  const socket = await bot.connect(t);
  const { ts } = await say(owner, room, `@${known.name} and @${hidden.name}`);
  assert.equal((await socket.event({ ts })).text, `<!subteam^${known.id}> and @${hidden.name}`);
});

test("a new topic is a channel_topic message, but other changes to the room are not", async (t) => {
  const { bot, room, channel } = await botInRoom(team);
  const socket = await bot.connect(t);
  await owner.request({ t: "topic", room: room.id, topic: "Q&A" });
  await owner.ok("POST", `/rooms/${room.id}/make-private`, {});
  await owner.request({ t: "topic", room: room.id, topic: "" });
  await socket.event({ topic: "" });
  const common = ["message", "channel_topic", channel, owner.user];
  assert.deepEqual(
    socket.events.map((event) => [event.type, event.subtype, event.channel, event.user, event.text]),
    [
      [...common, `<@${owner.user}> set the channel topic: Q&amp;A`],
      [...common, `<@${owner.user}> cleared the channel topic`],
    ],
  );
});

test("only a command with should_escape gets ids for people, groups and rooms", async (t) => {
  const { bot, room, channel } = await botInRoom(team);
  const [person, group] = [await newPerson(team), await newGroup(owner)];
  const commands = [
    { name: "escaped", description: "", should_escape: true },
    { name: "typed", description: "" },
  ];
  await owner.ok("PUT", `/bots/${bot.id}`, { cid: undefined, commands });
  await eventually(async () => assert.deepEqual((await botEntry(team, bot)).commands, commands));
  const socket = await bot.connect(t);
  const received = async (text) => {
    const running = eventually(async () =>
      assert.equal((await runCommand(owner, room, text)).failure, undefined),
    );
    const envelope = await socket.envelope("slash_commands");
    socket.acknowledge(envelope);
    await running;
    return envelope.payload.text;
  };
  const text = `@${person.name} #${room.name} @${group.name} @here @nobody <b>`;
  assert.equal(await received(`/typed ${text}`), text);
  assert.equal(
    await received(`/escaped ${text}`),
    `<@${person.user}|${person.name}> <#${channel}|${room.name}> <!subteam^${group.id}|@${group.name}> ` +
      "<!here> @nobody &lt;b&gt;",
  );
  const { id, name } = await team.signUp(team.newName("Ann Lee"));
  const word = `<@${slackId("U", id)}|${name.replace(" ", ".")}>`;
  assert.equal(await received(`/escaped @${name} 5`), `${word} 5`);
});

test("a bot notifies everyone only with the permission", async () => {
  const person = await newPerson(team);
  const { bot, room } = await botInRoom(team, person);
  const group = await newGroup(person);
  const notified = async () => {
    const found = [];
    for (const mention of ["<!channel>", "<!here>", `<!subteam^${group.id}>`]) {
      const marker = team.newName("call");
      await bot.post(room, `${mention} ${marker}`);
      const message = await sees(person, room, ({ body }) => body?.endsWith(marker));
      // The id 0 stands for the whole room.
      found.push((message.mentions ?? []).some((id) => id === 0 || id === person.id));
    }
    return found;
  };
  assert.deepEqual(await notified(), [false, false, false]);
  await permit(team, bot, ["notify_everyone"]);
  // `<!here>` needs the presence of the user, which reaches the bot's gateway with a delay.
  await eventually(async () => assert.deepEqual(await notified(), [true, true, true]));
  await permit(team, bot, []);
  assert.deepEqual(await notified(), [false, false, false]);
});
