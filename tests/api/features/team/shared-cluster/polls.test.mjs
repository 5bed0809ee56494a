// Polls over HTTP, and what the WebSocket, bots and exports show of them. tests/api/gateway/polls.test.mjs kills
// servers during a vote.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newCid } from "../../../../support/credentials.mjs";
import { assertFields, expectStatus } from "../../src/checks.mjs";
import { connect } from "../../src/steps.mjs";
import { adminWithRoom, team } from "./team.mjs";

const LUNCH = { question: " Lunch? ", options: ["Pizza", "Ramen"] };

test("posts a poll that is also readable as text, counts votes and closes it", async (t) => {
  const ann = await team.signUp();
  const { admin, room } = await adminWithRoom(ann);
  const socket = await connect(t, admin);
  const request = { ...LUNCH, cid: newCid(), question: `Lunch, @${admin.name}?` };
  const { seq } = await ann.ok("POST", `/rooms/${room.id}/polls`, request);
  assertFields(await ann.ok("POST", `/rooms/${room.id}/polls`, request), { seq, dup: true });
  const { ev } = await socket.find((frame) => frame.ev?.poll);
  assertFields(ev, { body: `📊 ${request.question}\n\n1. Pizza\n2. Ramen`, mentions: [admin.id] });
  assertFields(ev.poll, { options: LUNCH.options, counts: [0, 0], voters: 0 });

  const poll = `/rooms/${room.id}/messages/${seq}/poll`;
  const people = [[], [{ id: ann.id, name: ann.name }]];
  assertFields(await ann.ok("PUT", `${poll}/vote`, { choices: [1] }), {
    counts: [0, 1],
    choices: [1],
    people,
  });
  const { ev: update } = await socket.find((frame) => frame.ev?.of === seq);
  assertFields(update, { kind: "reaction_removed", emoji: "", poll: true, author: { id: 0, name: "" } });
  assertFields(await admin.ok("GET", poll), { counts: [0, 1], choices: [], people, head: update.seq });

  await expectStatus(ann, 400, `PUT ${poll}/vote`, { choices: [0, 1] });
  await expectStatus(ann, 400, `POST /rooms/${room.id}/polls`, { ...LUNCH, ends_ms: 0 });
  const { closed_ms } = await admin.ok("POST", `${poll}/close`, {});
  await expectStatus(ann, 403, `PUT ${poll}/vote`, { choices: [0] });
  assertFields((await admin.messages(room))[0].poll, { counts: [0, 1], voters: 1, closed_ms });
  assertFields(await team.lastAudit("poll_closed"), { user: { id: ann.id, name: ann.name } });

  await ann.request({ t: "delete", room: room.id, seq });
  assert.equal((await ann.send("GET", poll)).body.error.message, "there is no such poll");
});

test("keeps options and voters' names as text in an export", async () => {
  const voter = await team.signUp(team.newName("*a* [b](http://c.test) "));
  const { admin, room } = await adminWithRoom(voter);
  const options = ["> 5 years", "1. Mai", "# of guests", "**Bold**"];
  const { seq } = await admin.ok("POST", `/rooms/${room.id}/polls`, { ...LUNCH, options });
  await voter.ok("PUT", `/rooms/${room.id}/messages/${seq}/poll/vote`, { choices: [0] });

  const [{ body }] = await admin.messages(room);
  assert.match(body, /^1\. \u206a> 5 years$/m);
  const html = String(await admin.bytes(`/rooms/${room.id}/export`));
  const items = [...html.matchAll(/<li>(.*?)<\/li>/gs)].map(([, item]) => item.replace(/<.*?>/g, ""));
  assert.deepEqual(items, [`&gt; 5 years: 1 · ${voter.name}`, "1. Mai: 0", "# of guests: 0", "Bold: 0"]);
});

test("names no anonymous voter to an admin, a bot or an export", async (t) => {
  const [voter, bot] = [
    await team.signUp(),
    await team.withToken(await team.owner.newBot(team.newName("bot"))),
  ];
  const { admin, room } = await adminWithRoom(voter, bot);
  const { seq } = await admin.ok("POST", `/rooms/${room.id}/polls`, { ...LUNCH, anonymous: true });
  const poll = `/rooms/${room.id}/messages/${seq}/poll`;
  const { next } = (await bot.mcp("tools/call", { name: "news" })).body.result.structuredContent;
  const socket = await connect(t, admin);
  assertFields(await voter.ok("PUT", `${poll}/vote`, { choices: [1] }), { choices: [1], people: undefined });

  const seen = JSON.stringify([
    await socket.find((frame) => frame.ev?.of === seq),
    await admin.ok("GET", `${poll}?limit=200`),
    await admin.ok("GET", `/rooms/${room.id}/events?after=${seq - 1}`),
    await bot.mcp("tools/call", { name: "news", arguments: { after: next } }).then(({ body }) => body),
  ]);
  assert.ok(seen.includes('"counts":[0,1]') && !seen.includes(voter.name), seen);
  const html = String(await admin.bytes(`/rooms/${room.id}/export`));
  assert.ok(/Ramen: \S*1/.test(html) && !html.includes(voter.name), html);
});
