// Legacy dialogs, which users see as modals.

import assert from "node:assert/strict";
import { test } from "node:test";

import { App, LogLevel } from "@slack/bolt";

import { arrival, until } from "../../../support/waiting.mjs";
import { botInRoom, configure } from "../src/bots.mjs";
import { seesEphemeral } from "../src/conversation.mjs";
import { respond } from "../src/slack-client.mjs";
import { typeErrors } from "../src/type-check.mjs";
import { assertHas, column } from "../src/values.mjs";
import { modal, newApp } from "../src/views.mjs";
import { failsWith, sdk } from "../src/web-client.mjs";
import { team } from "./team.mjs";

const { owner } = team;
const option = (value) => ({ label: value.toUpperCase(), value });
const SUMMARY = { type: "text", name: "summary", label: "Summary" };
const DIALOG = { title: "Ticket", callback_id: "ticket", state: "secret <@U1>", elements: [SUMMARY] };

test("Bolt opens a dialog, suggests options, rejects a submission and responds to the next", async (t) => {
  const { bot, room, channel } = await botInRoom(team);
  const [tab, command] = [bot.id, `/ticket${bot.id}`];
  await configure(team, bot, { commands: [command] });
  const select = (name, fields) => ({ type: "select", name, label: name, ...fields });
  const elements = [
    { ...SUMMARY, hint: "One line" },
    { type: "textarea", name: "details", label: "Details", value: "a\nb" },
    { type: "text", subtype: "email", name: "email", label: "Email", optional: true },
    select("urgency", { options: [option("low"), option("high")], value: "high" }),
    select("area", { option_groups: [{ label: "Ship", options: [option("deck")] }], value: "deck" }),
    select("owner", { data_source: "users", value: owner.user }),
    select("room", { data_source: "conversations", value: channel }),
    select("port", { data_source: "external" }),
  ];
  const app = new App({
    token: `xoxb-${bot.token}`,
    appToken: `xapp-${bot.token}`,
    socketMode: true,
    clientOptions: { slackApiUrl: bot.api },
    logLevel: LogLevel.ERROR,
  });
  const submissions = [];
  app.command(command, async ({ ack, body, client }) => {
    await client.dialog.open({ trigger_id: body.trigger_id, dialog: { ...DIALOG, elements } });
    await ack();
  });
  app.options({ callback_id: "ticket" }, ({ ack, body }) =>
    ack({ options: [option(`${body.name} ${body.value}`)] }),
  );
  app.action({ callback_id: "ticket" }, async ({ ack, body, respond }) => {
    submissions.push(body);
    if (body.submission.summary === "x") return ack({ errors: [{ name: "summary", error: "Too short" }] });
    await ack();
    await respond("Filed");
  });
  await app.start();
  t.after(() => app.stop());

  await owner.ok("POST", `/rooms/${room.id}/commands`, { text: command, tab });
  const view = await until("the dialog", async () => (await owner.ok("GET", `/views?tab=${tab}`)).views[0]);
  assertHas(view, { title: "Ticket", submit: "Submit" });
  assert.doesNotMatch(JSON.stringify(view), /secret/);
  const [summary, port] = [view.blocks[0].field.id, view.blocks.at(-1).field.id];
  const { options } = await owner.ok("POST", `/views/${view.id}/options`, { id: port, query: "k" });
  assert.deepEqual(column(options, "label"), ["PORT K"]);

  const submit = (text) =>
    owner.ok("POST", `/views/${view.id}/submit`, {
      values: { [summary]: [text], [port]: [options[0].value] },
    });
  assert.deepEqual((await submit("x".repeat(151))).errors, { [summary]: "Enter at most 150 characters." });
  assert.deepEqual(await submit("x"), { views: [view], errors: { [summary]: "Too short" } });
  assert.deepEqual(await submit("Leak"), { views: [] });
  await seesEphemeral(owner, room, "Filed");
  const body = await arrival(submissions, ({ submission }) => submission.summary === "Leak");
  assert.deepEqual(body.submission, {
    summary: "Leak",
    details: "a\nb",
    email: null,
    urgency: "high",
    area: "deck",
    owner: owner.user,
    room: channel,
    port: "port k",
  });
  assert.deepEqual([body.state, body.channel.id, body.user.id], [DIALOG.state, channel, owner.user]);
  // The SDK's types allow neither of the two `null` values that Slack sends.
  const sample = { ...body, submission: {}, enterprise: undefined };
  assert.equal(await typeErrors(team.path("dialog-types"), [["bolt.DialogSubmitAction", sample]]), "");
});

test("a cancellation has the state and a response_url, and is sent only on request", async (t) => {
  const { bot, room, command, socket, post, stack, count } = await newApp(t, team);
  const cancel = async (fields) => {
    const { payload } = await post(
      `/rooms/${room.id}/commands`,
      { text: command },
      {},
      { type: "slash_commands" },
    );
    await sdk(bot).dialog.open({ trigger_id: payload.trigger_id, dialog: { ...DIALOG, ...fields } });
    await owner.ok("POST", `/views/${(await stack())[0].id}/close`, {});
  };
  await cancel({});
  await cancel({ notify_on_cancel: true, state: "second" });
  const { payload } = await socket.envelope("interactive");
  assertHas(payload, { type: "dialog_cancellation", callback_id: "ticket", state: "second" });
  assert.deepEqual(await respond(payload.response_url, { text: "Another time" }), [200]);
  await seesEphemeral(owner, room, "Another time");
  assert.equal(await count("dialog_cancellation"), 1);
});

test("dialog.open returns its own errors, and a dialog outside a room has no response_url", async (t) => {
  const { bot, room, trigger, stack, submit, open } = await newApp(t, team);
  const [{ dialog }, trigger_id] = [sdk(bot), await trigger()];
  await failsWith("missing_trigger", dialog.open({ dialog: DIALOG }));
  await failsWith("missing_dialog", dialog.open({ trigger_id }));
  await failsWith("invalid_trigger", dialog.open({ trigger_id: "1.2.3", dialog: DIALOG }));
  for (const fields of [
    { title: "" },
    { callback_id: undefined },
    { state: "a".repeat(3001) },
    { elements: [] },
    { elements: [1] },
    { elements: [SUMMARY, SUMMARY] },
    { elements: [{ ...SUMMARY, type: "select" }] },
  ]) {
    await failsWith("validation_errors", dialog.open({ trigger_id, dialog: { ...DIALOG, ...fields } }));
  }
  await dialog.open({ trigger_id, dialog: DIALOG });
  await failsWith("trigger_exchanged", dialog.open({ trigger_id, dialog: DIALOG }));
  const { payload, answer } = await submit((await stack())[0], { error: "Try later" });
  assert.deepEqual(
    [payload.submission, payload.channel, payload.response_url],
    [{ summary: "typed" }, undefined, undefined],
  );
  assert.deepEqual(answer.errors, { "": "Try later" });

  const ordinary = await open(modal("Form", { dialog_room: room.id }));
  assert.equal((await submit(ordinary)).payload.type, "view_submission");
});
