// An ambiguous name is an error, and an id means exactly one room or person.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { CHATTERBOX } from "../../../../support/cluster.mjs";
import { newSecret } from "../../../../support/credentials.mjs";
import { SlackExport } from "../../../../support/exports/slack.mjs";
import { Program } from "../../../../support/servers/program.mjs";
import { slackId } from "../../../bots/src/ids.mjs";
import { assertFields, column, expectStatus, soon } from "../../src/checks.mjs";
import { bodies, createBot, postJson, slackApi } from "../../src/steps.mjs";
import { exportFolder, importReport, runAsUser } from "../src/commands.mjs";
import { createHook } from "../src/steps.mjs";
import { adminWithRoom, team } from "./team.mjs";

test("a member cannot divert posts by naming a room", async () => {
  const { owner } = team;
  const [bob, bot] = [await team.signUp(), await createBot(team)];
  const post = (channel) => slackApi(bot).ok("chat.postMessage", { channel, text: "slack" });
  const postFails = (channel, error) =>
    slackApi(bot).fails(error, "chat.postMessage", { channel, text: "slack" });
  const send = (room) =>
    runAsUser(team, [CHATTERBOX, "send", "--room", room, "cli"], { env: { CHATTERBOX_TOKEN: bot.token } });
  const alerts = await owner.create("alerts", { private: true, members: [bot] });
  await post("#alerts");

  const [id, channel] = [String(alerts.id), slackId("C", alerts.id)];
  const decoys = [];
  for (const name of ["Alerts", id, channel, `G${id}`])
    decoys.push(await bob.create(name, { members: [bot] }));
  const rejected = await postFails("#alerts", "ambiguous_name_use_id");
  assert.match(JSON.stringify(rejected), new RegExp(channel));
  await soon(async () => {
    const { bots } = await owner.ok("GET", "/bots");
    assert.equal(bots.find((one) => one.id === bot.id).troubles[0].kind, "ambiguous_name");
  });
  await postFails(`G${id}`, "ambiguous_name_use_id");
  const { status, stderr } = await send("#alerts");
  assert.equal(status, 1);
  assert.match(stderr, /use one of the ids/);

  await post(`#${channel}`);
  assert.equal((await send(`id:${id}`)).status, 0);
  assert.deepEqual(await bodies(owner, alerts), ["slack", "slack", "cli"]);
  const file = team.path("room.html");
  await team.run("export", file, "--private", "--room", id).output();
  assert.match(readFileSync(file, "utf8"), /alerts/);

  // An id that the bot can no longer use does not become a name.
  await bot.request({ t: "leave", room: alerts.id });
  await postFails(channel, "channel_not_found");
  assert.notEqual((await send(`id:${id}`)).status, 0);
  for (const decoy of decoys) assert.deepEqual(await bodies(bob, decoy), []);
});

test("integrations mention exactly the person with the id", async (t) => {
  const [ann, bot] = [await team.signUp(), await createBot(team)];
  const lookalikes = [await team.signUp(`${ann.name} 2`), await team.signUp("U00000999")];
  const { admin, room } = await adminWithRoom(ann, bot, ...lookalikes);
  const text = `<@${slackId("U", ann.id)}> 2 tickets <@U00000999>`;
  const payload = { channel: room.name, text, response_type: "in_channel" };

  await slackApi(bot).ok("chat.postMessage", payload);
  assert.equal(await postJson((await createHook(team, admin, room)).url, payload), "200 ok");
  const echo = await Program.start(newSecret());
  t.after(() => echo.stop());
  await expectStatus(admin, 201, "POST /outgoing-hooks", {
    name: "Echo",
    command: "/echo",
    url: echo.url,
    secret: echo.secret,
  });
  const runEcho = ({ id }, answer) => {
    echo.answers.push({ body: JSON.stringify(answer) });
    return expectStatus(admin, 200, `POST /rooms/${id}/commands`, { text: "/echo" });
  };
  await runEcho(room, payload);

  assert.deepEqual(column(await admin.messages(room), "mentions"), [[ann.id], [ann.id], [ann.id]]);
  const history = await slackApi(bot).ok("conversations.history", { channel: room.name });
  const shown = text.replace("<@U00000999>", "@U00000999");
  assert.deepEqual(column(history.messages, "text"), [shown, shown, shown]);

  // The command's bot shares a room with Ann, but must not reveal her in another room.
  const lab = await admin.create(team.newName("lab"), { private: true, members: [bot] });
  await runEcho(lab, { text: `@${ann.name} <@${ann.id}> <@${admin.id}>`, response_type: "in_channel" });
  assertFields((await admin.messages(lab))[0], {
    mentions: [admin.id],
    body: `@${ann.name} @\u2063${ann.id}\u2063 @${admin.name}\u2063`,
  });
});

test("a later import mentions a renamed account by its new name", async () => {
  const ann = await team.signUp();
  const newName = team.newName("Renamed");
  const slack = new SlackExport(team.newName("workspace"));
  const source = slack.user(ann.name, { email: `${ann.name.toLowerCase()}@example.org` });
  const channel = slack.channel(team.newName("harbour"), [source]);
  const run = async (...flags) => importReport(team, ["slack", await exportFolder(team, slack), ...flags]);

  slack.post(channel, source, `<@${source.id}>`);
  await run("--map", await team.write("map.csv", `${source.id},${ann.name}\n`));
  await ann.ok("PATCH", "/me", { name: newName });
  slack.post(channel, source, `<@${source.id}>`);
  await run();
  assert.deepEqual(await bodies(ann, channel.name), [`@${ann.name}`, `@${newName}`]);
  await run("--check");
});
