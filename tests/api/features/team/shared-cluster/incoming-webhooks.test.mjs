// Integrations post messages to the URL of a webhook, as they do in Slack and Mattermost.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { newSecret } from "../../../../support/credentials.mjs";
import { assertFields, column, expectStatus } from "../../src/checks.mjs";
import { bodies, connect, expectAdminOnly, postJson, postRaw } from "../../src/steps.mjs";
import { createHook, watchList } from "../src/steps.mjs";
import { adminWithRoom, team } from "./team.mjs";

/** What Grafana, GitLab and other tools send, and the lines that each payload becomes. */
const CASES = JSON.parse(readFileSync(new URL("../../../../support/cases/webhooks.json", import.meta.url)));

const postForm = (url, payload) => postRaw(url, new URLSearchParams({ payload: JSON.stringify(payload) }));

test("posts what integrations send and rejects mistakes as Slack does", async (t) => {
  const { admin, room } = await adminWithRoom();
  const { id, name, url } = await createHook(team, admin, room);

  // A buffer is sent without a content type.
  const post = (to, text) => postRaw(to, Buffer.from(text));
  const valid = '{"text":"x"}';
  assert.equal(await post(url, "{"), "400 invalid_payload");
  assert.equal(await post(url, "{}"), "400 no_text");
  assert.equal(await post(`${url}/`, "{}"), "400 no_text");
  assert.equal(await post(`${url}x`, valid), "404 no_service");
  assert.equal(await post(url.slice(0, -1), valid), "404 no_service");
  assert.equal(await post(`${url}/x`, valid), "404 no_service");
  assert.equal(await post(url, JSON.stringify({ text: "x".repeat(1 << 20) })), "413 invalid_payload");
  assert.deepEqual(await bodies(admin, room), []);

  const socket = await connect(t, admin);
  const slack = { text: "*Disk* full on <https://db.example/1|db-1>", username: "Nagios" };
  assert.equal(await postJson(url, slack), "200 ok");
  assertFields((await socket.find((frame) => frame.room === room.id && frame.ev?.kind === "message")).ev, {
    author: { id, name },
    shown_name: "Nagios",
    body: "**Disk** full on [db-1](https://db.example/1) (db.example)",
  });

  assert.equal(await postForm(`${url}/markdown`, { text: "**Build 7** & *more*" }), "200 ok");
  assertFields((await admin.messages(room))[1], { shown_name: name, body: "**Build 7** & *more*" });

  assert.ok(CASES.length > 0);
  for (const { sender, type, body, payload } of CASES) {
    let answer;
    if (type === undefined) answer = await postJson(url, payload);
    else if (body === undefined) answer = await postForm(url, payload);
    else answer = await postRaw(url, body, { "content-type": type });
    assert.equal(answer, "200 ok", sender);
  }
  assert.deepEqual(
    (await bodies(admin, room)).slice(2).map((body, index) => [CASES[index]?.sender, body.split("\n")]),
    CASES.map(({ sender, shown }) => [sender, shown]),
  );
});

test("posts all of a very long text", async () => {
  const { admin, room } = await adminWithRoom();
  const { url } = await createHook(team, admin, room);
  const text = Array.from({ length: 40_000 }, (_, line) => `Alert number ${line}`).join("\n");
  assert.equal(await postJson(url, { text }), "200 ok");
  assert.ok((await bodies(admin, room)).join("\n") === text);
});

test("reads bodies as Windows shells and cut strings send them", async () => {
  const { admin, room } = await adminWithRoom();
  const { url } = await createHook(team, admin, room);
  const json = (bytes) => Buffer.from(`{"text":"${bytes}"}`, "latin1");
  const cases = [
    ["", json("Gr\xc3\xb6\xc3\x9fe \xc3"), "Größe \ufffd"],
    ["", json("failed \xf0\x9f\x94"), "failed \ufffd"],
    ["", json("5 \x80 \x96 ok"), "5 € – ok"],
    ["", json("\x84Gru\xdf\x93"), "„Gruß“"],
    ["; charset=utf-8", json("Gr\xf6\xdfe"), "Größe"],
    ["; charset=ISO-8859-1", Buffer.from('{"text":"Größe"}'), "Größe"],
    ["; charset=windows-1251", json("\xe4\xe0"), "да"],
    ["", Buffer.from('\ufeff{"text":"Größe"}', "utf16le"), "Größe"],
    ["", "payload=%7B%22text%22%3A%22Gr%F6%DFe+%80%22%7D", "Größe €"],
    ["", json("\\ud83d\\udd25 \\ud83d"), "🔥 \ufffd"],
    ["", json("\\udd25 \\u00e4"), "\ufffd ä"],
    ["", json("C:\\users\\tom a\\nb"), "C:\\users\\tom a\nb"],
  ];
  for (const [charset, body, text] of cases)
    assert.equal(await postRaw(url, body, { "content-type": `application/json${charset}` }), "200 ok", text);
  assert.deepEqual(await bodies(admin, room), column(cases, 2));
});

test("reads the payload of a multipart form, with or without quotes around its name", async () => {
  const { admin, room } = await adminWithRoom();
  const { url } = await createHook(team, admin, room);
  const post = (name, text, end = "\r\n--b--\r\n") => {
    const body = `--b\r\nContent-Disposition: form-data; name=${name}\r\n\r\n{"text":"${text}"}${end}`;
    return postRaw(url, Buffer.from(body, "latin1"), { "content-type": "multipart/form-data; boundary=b" });
  };
  assert.equal(await post('"payload"', "quoted"), "200 ok");
  assert.equal(await post("payload", "unquoted"), "200 ok");
  assert.equal(await post("payload", "Gr\xf6\xdfe"), "200 ok");
  assert.equal(await post('other; filename="payload"', "another field"), "400 invalid_payload");
  assert.equal(await post("payload", "truncated", ""), "400 invalid_payload");
  assert.deepEqual(await bodies(admin, room), ["quoted", "unquoted", "Größe"]);
});

test("shows texts in the markup that their sender means", async () => {
  const { admin, room } = await adminWithRoom();
  const { url } = await createHook(team, admin, room);
  const elements = [
    { type: "text", text: "ask " },
    { type: "user", user_id: "U1" },
    { type: "text", text: " in " },
    { type: "channel", channel_id: "C1" },
  ];
  const blocks = [{ type: "rich_text", elements: [{ type: "rich_text_section", elements }] }];
  const cases = [
    ["curl", { blocks }, "ask @U1 in #C1"],
    ["curl", { text: "*a* b_c 2 * 3 <!here>", mrkdwn: false }, "*a\u206a* b_c 2 * 3 @here"],
    ["Apprise", { text: "*it*\n```sh\nls\n```" }, "*it*\n```sh\nls\n```"],
  ];
  for (const [client, payload, text] of cases)
    assert.equal(await postJson(url, payload, { "user-agent": client }), "200 ok", text);
  assert.deepEqual(await bodies(admin, room), column(cases, 2));
});

test("lets admins manage webhooks that last until they are deleted", async () => {
  const { owner } = team;
  const { admin, room } = await adminWithRoom(owner);
  const newHooks = await watchList(admin, "/hooks", "hooks");
  const board = await owner.create(team.newName("board"), { private: true });
  const ci = await createHook(team, admin, room, { name: "CI" });
  const minutes = await createHook(team, owner, board, { name: "Minutes" });

  const hookIn = ({ id }) => ({ name: "New", room: id, secret: newSecret() });
  await expectAdminOnly(team, room, ["GET /hooks"]);
  const member = await team.signUp();
  await admin.ok("POST", `/rooms/${room.id}/members`, { user: member.id });
  await expectStatus(member, 403, "POST /hooks", hookIn(room));
  await expectStatus(member, 403, `DELETE /hooks/${ci.id}`);
  // An admin has no access to a private room of others.
  await expectStatus(admin, 404, "POST /hooks", hookIn(board));
  const hooks = await newHooks();
  assert.deepEqual(column(hooks, "name"), ["Minutes", "CI"]);
  assert.deepEqual(column(hooks, "room_name"), ["", room.name]);
  assert.deepEqual(column(hooks, "created_by"), ["Olga", admin.name]);

  await team.cluster.restart();
  assert.equal(await postJson(ci.url, { text: "after the restart" }), "200 ok");
  assert.equal(await postJson(minutes.url, { text: "agenda" }), "200 ok");
  await owner.request({ t: "archive", room: board.id, archived: true });
  assert.equal(await postJson(minutes.url, { text: "x" }), "410 channel_is_archived");
  assert.deepEqual(await bodies(owner, board), ["agenda"]);

  await expectStatus(admin, 204, `DELETE /hooks/${ci.id}`);
  assert.equal(await postJson(ci.url, { text: "x" }), "404 no_service");
  assert.deepEqual(await bodies(admin, room), ["after the restart"]);
  assert.deepEqual(column(await newHooks(), "name"), ["Minutes"]);
});

test("warns in a header when the payload names another room", async () => {
  const { admin, room } = await adminWithRoom();
  const { url } = await createHook(team, admin, room);
  for (const [channel, warning] of [
    ["#elsewhere", "channel_ignored"],
    [`#${room.name}`, null],
    [undefined, null],
  ]) {
    const response = await fetch(url, { method: "POST", body: JSON.stringify({ text: "x", channel }) });
    assert.deepEqual([await response.text(), response.headers.get("x-chatterbox-warning")], ["ok", warning]);
  }
});
