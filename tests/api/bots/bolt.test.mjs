// Apps on Bolt for Python and for JavaScript run unchanged. They use one gateway, and people another.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { arrival, eventually, upTo } from "../../support/waiting.mjs";
import { BoltProcess, MODES, SDKS, useHttp } from "./src/bolt-process.mjs";
import { botEntry, botInRoom, configure, newPerson, startTeam } from "./src/bots.mjs";
import { ephemerals, runCommand, say, sees, seesEphemeral, sendClick } from "./src/conversation.mjs";
import { filled, SHORTCUTS } from "./src/views.mjs";

const team = await startTeam({ gateways: 2 });
const { owner } = team;
const manual = (name) => readFile(new URL(`../../../docs/integrate/${name}`, import.meta.url), "utf8");

for (const { name, extension } of SDKS) {
  test(`the manual's example for ${name} greets in the thread`, async (t) => {
    const file = `hello-bolt.${extension}`;
    assert.ok((await manual("slack-bots.md")).includes(await manual(file)), `the page does not show ${file}`);
    const { bot, room } = await botInRoom(team);
    await BoltProcess.start(t, team, bot, `../../../docs/integrate/${file}`);
    const { seq } = await say(owner, room, `Hi @${bot.name}`);
    const reply = await sees(owner, room, ({ author }) => author.id === bot.id);
    assert.deepEqual([reply.body, reply.reply_to], [`Hello, @${owner.name}\u2063!`, seq]);
  });
}

for (const { name, extension, isHttp } of MODES) {
  test(name, async (t) => {
    const other = await newPerson(team);
    const { bot, room } = await botInRoom(team, other);
    if (isHttp) await useHttp(team, bot);
    await BoltProcess.start(t, team, bot, `apps/harbour.${extension}`);
    const ask = async (wish) => (await say(owner, room, `@${bot.name} ${wish}`)).seq;

    await t.test("answers a mention in its thread, and reacts", async () => {
      const seq = await ask("hello");
      const reply = await sees(owner, room, ({ reply_to }) => reply_to === seq);
      assert.deepEqual(
        [reply.author.id, reply.body, reply.mentions],
        [bot.id, `Hello, **dear** @${owner.name}\u2063`, [owner.id]],
      );
      const { reactions } = await sees(owner, room, (message) => message.seq === seq && message.reactions);
      assert.deepEqual(reactions, [{ emoji: "👀", people: [{ id: bot.id, name: bot.name }] }]);
    });

    await t.test("uploads a file", async () => {
      const seq = await ask("chart");
      const { body, files } = await sees(owner, room, ({ reply_to }) => reply_to === seq);
      assert.deepEqual([body, files.map((file) => file.name)], ["The tides", ["tides ä.bin"]]);
      const content = Buffer.from(Array.from({ length: 1_500_000 }, (_, index) => index % 251));
      assert.ok(content.equals(await owner.bytes(`/files/${files[0].id}`)), "the content differs");
    });

    await t.test("takes a slash command and a click", async (step) => {
      await configure(team, bot, { commands: ["berth"] });
      step.after(() => configure(team, bot, {}));
      const answer = await runCommand(owner, room, "/berth 4");
      assert.deepEqual([answer.failure, answer.text], [undefined, "Looking for berth 4"]);

      const { seq, blocks } = await sees(other, room, (message) => message.blocks);
      const [button] = blocks[0].elements;
      assert.equal(button.label, "Book");
      const clicked = await sendClick(other, room, { seq, id: button.id });
      assert.deepEqual([clicked.status, clicked.body], [200, {}]);
      const replaced = await sees(owner, room, (message) => message.seq === seq && message.edited);
      assert.deepEqual([replaced.body, replaced.blocks], [`@${other.name}\u2063 has berth 4`, undefined]);
    });

    await t.test("shows a message to one person", async () => {
      const seq = await ask("whisper");
      assert.equal((await seesEphemeral(owner, room, "Only for you")).author.id, bot.id);
      const later = await say(owner, room, "later");
      await arrival(other.socket.frames, (frame) => frame.room === room.id && frame.ev?.seq === later.seq);
      assert.deepEqual(ephemerals(other, room), []);
      assert.equal(later.seq, seq + 1, "something was stored");
    });

    await t.test("streams an answer with at most one edit a second", async () => {
      const seq = await ask("story");
      await arrival(owner.socket.frames, (frame) => frame.t === "typing" && frame.person.id === bot.id);
      const story = await sees(
        owner,
        room,
        ({ reply_to, body }) => reply_to === seq && body.endsWith("end."),
      );
      const pieces = upTo(40).map((number) => `**${number}** `);
      assert.equal(story.body, `${pieces.join("")}The end.`);
      const edits = (await owner.events(room)).filter(
        ({ kind, of }) => kind === "edited" && of === story.seq,
      );
      const seconds = Math.ceil((story.edited.ts - story.ts) / 1000);
      assert.ok(edits.length >= 1 && edits.length <= seconds + 1, `${edits.length} edits in ${seconds} s`);
    });

    await t.test("streams an answer that is shorter than the SDK's buffer", async () => {
      const seq = await ask("briefly");
      await sees(owner, room, ({ reply_to, body }) => reply_to === seq && body === "Yes.");
    });

    await t.test("pages through the history", async () => {
      const seq = await ask("count");
      const { body } = await sees(owner, room, ({ reply_to }) => reply_to === seq);
      const inRoom = (await owner.messages(room)).filter((message) => message.reply_to === undefined);
      assert.equal(body, `${inRoom.length} messages`);
    });

    await t.test("does not answer itself", async () => {
      await say(owner, room, "echo 1");
      await sees(owner, room, ({ body }) => body === "echo 1!");
      await say(owner, room, "echo 2");
      await sees(owner, room, ({ body }) => body === "echo 2!");
      const echoes = (await owner.messages(room))
        .map(({ body }) => body)
        .filter((body) => /^echo/.test(body));
      assert.deepEqual(echoes, ["echo 1", "echo 1!", "echo 2", "echo 2!"]);
    });

    await t.test("causes no problem report", async () => {
      const { troubles, unknown_methods } = await botEntry(team, bot);
      assert.deepEqual([troubles, unknown_methods], [undefined, undefined]);
    });
  });
}

test("the manual's form validates its input and thanks the user", async (t) => {
  const [, listeners] = /```python\n(.*?)```/s.exec(await manual("slack-views.md"));
  const source = (await manual("hello-bolt.py")).replace("@app.", `${listeners}\n@app.`);
  const { bot } = await botInRoom(team);
  await configure(team, bot, { shortcuts: SHORTCUTS });
  await BoltProcess.start(t, team, bot, await team.write("form.py", source));
  await owner.ok("POST", `/apps/${bot.id}/shortcuts`, { callback_id: "report", tab: 1 });
  const view = await eventually(
    async () => (await owner.ok("GET", "/views?tab=1")).views[0] ?? assert.fail("no modal"),
  );
  const submit = (text) => owner.ok("POST", `/views/${view.id}/submit`, { values: filled(view, text) });
  assert.deepEqual(Object.values((await submit("Lamp")).errors), ["Please add more detail."]);
  assert.deepEqual(await submit("The lamp flickers"), { views: [] });
  const { room } = await owner.request({ t: "direct", people: [bot.id] });
  await sees(owner, { id: room }, ({ body }) => body === "Thank you for the report.");
});
