// Blocks and the hourly limits, as a Slack bot meets them.

import assert from "node:assert/strict";
import { test } from "node:test";

import { gatewayEnv } from "../../support/cluster.mjs";
import { newBot, newPerson, permit, startTeam } from "../bots/src/bots.mjs";

const team = await startTeam({ env: gatewayEnv({ rooms_per_hour: 1 }) });

async function botWithRoom() {
  const bot = await newBot(team);
  await permit(team, bot, ["manage_rooms", "people"]);
  const { channel } = await bot.ok("conversations.create", { name: team.newName("room"), is_private: true });
  return { bot, channel: channel.id };
}

test("says in Retry-After when the hourly limit ends", async () => {
  const { bot } = await botWithRoom();
  const response = await bot.fetch("conversations.create", { name: "second", is_private: true });
  const { error, response_metadata } = await response.json();
  assert.deepEqual([response.status, error], [429, "ratelimited"]);
  const seconds = Number(response.headers.get("retry-after"));
  assert.ok(seconds > 3540 && seconds <= 3600, `${seconds}`);
  assert.match(response_metadata.messages[0], /try again in 60 min$/);
});

test("a blocked bot shows no ephemeral direct message, and invites the others with force", async () => {
  const { bot, channel } = await botWithRoom();
  const [blocker, other] = [await newPerson(team), await newPerson(team)];
  const direct = (await bot.ok("conversations.open", { users: blocker.user })).channel.id;
  const ephemeral = { channel: direct, user: blocker.user, text: "psst" };
  await bot.ok("chat.postEphemeral", ephemeral);
  await blocker.ok("PUT", `/me/blocked/${bot.id}`, { blocked: true });
  await bot.fails("restricted_action", "chat.postEphemeral", ephemeral);

  const invitation = { channel, users: `${blocker.user},${other.user}` };
  const expected = [{ user: blocker.user, ok: false, error: "restricted_action" }];
  assert.deepEqual(
    (await bot.fails("restricted_action", "conversations.invite", invitation)).errors,
    expected,
  );
  assert.deepEqual((await bot.ok("conversations.invite", { ...invitation, force: true })).errors, expected);
  assert.deepEqual((await bot.ok("conversations.members", { channel })).members, [bot.user, other.user]);
});
