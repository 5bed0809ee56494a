// Profile photos, custom emoji, and the types under which files are served.

import assert from "node:assert/strict";
import { test } from "node:test";

import { newCid } from "../../../../support/credentials.mjs";
import { assertFields, column, expectStatus } from "../../src/checks.mjs";
import { GIF } from "../../src/images.mjs";
import { createBot, createToken, postJson } from "../../src/steps.mjs";
import { createHook } from "../src/steps.mjs";
import { adminWithRoom, team } from "./team.mjs";

test("serves a profile photo without its metadata until it is removed", async () => {
  const { owner } = team;
  const [ann, bot] = [await team.signUp(), await createBot(team)];
  for (const broken of [Buffer.from("<svg xmlns='x'/>"), GIF.subarray(0, 20)])
    await expectStatus(ann, 400, "PUT /me/picture", broken);
  await expectStatus(await createToken(team, ann, "write"), 403, "PUT /me/picture", GIF);
  for (const user of [ann, bot]) await expectStatus(user, 204, "PUT /me/picture", GIF);
  await team.cluster.crash();

  const { picture } = await ann.me();
  assert.equal(typeof picture, "string");
  assert.equal((await owner.person(ann.name)).picture, picture);
  const { headers, bytes } = await owner.send("GET", `/files/${picture}`);
  assertFields(headers, {
    "content-type": "image/jpeg",
    "cache-control": "private, max-age=31536000, immutable",
  });
  assert.ok(!bytes.includes("secret"));
  await expectStatus(bot, 404, `GET /files/${picture}`);

  await expectStatus(bot, 403, `DELETE /people/${ann.id}/picture`);
  await expectStatus(owner, 204, `DELETE /people/${ann.id}/picture`);
  assert.equal((await ann.me()).picture, undefined);
  await expectStatus(ann, 404, `GET /files/${picture}`);
  assert.equal((await team.lastAudit("picture_removed")).user.name, ann.name);
});

test("offers custom emoji to users and webhooks", async () => {
  const { admin, room } = await adminWithRoom();
  const [ann, guest] = [await team.signUp(), await team.signUp(team.newName("Guest"), { role: "guest" })];
  const used = async () => (await admin.ok("GET", "/storage")).used;
  const usedBefore = await used();
  const retried = `ship_it_now/picture?cid=${newCid()}`;
  const wide = Buffer.concat([GIF.subarray(0, 6), Buffer.of(1, 4), GIF.subarray(8)]);
  for (const [user, path, content, status] of [
    [ann, retried, GIF, 204],
    [ann, retried, GIF, 204],
    [ann, "ship_it_now/picture", GIF, 409],
    [ann, "fire/picture", GIF, 409],
    [ann, "thinking_face/picture", GIF, 409],
    [ann, "Ship/picture", GIF, 400],
    [ann, "too_wide/picture", wide, 413],
    [guest, "of_a_guest/picture", GIF, 403],
  ])
    await expectStatus(user, status, `PUT /emoji/${path}`, content);
  const withoutComment = Buffer.from(GIF.toString("latin1").replace("!\xfe\x06secret\0", ""), "latin1");
  assert.equal((await used()) - usedBefore, withoutComment.length, "no upload is left behind");
  const { emoji } = await guest.ok("GET", "/emoji");
  assert.deepEqual(column(emoji, "name"), ["ship_it_now"]);
  assert.deepEqual(await guest.bytes(`/files/${emoji[0].picture}`), withoutComment);

  const { url } = await createHook(team, admin, room);
  for (const [text, shown_emoji] of [
    [":ship_it_now:", ":ship_it_now:"],
    [":no_such:", undefined],
  ]) {
    assert.equal(await postJson(url, { text, icon_emoji: text }), "200 ok");
    assertFields((await ann.messages(room)).at(-1), { body: text, shown_emoji });
  }

  await expectStatus(guest, 403, "DELETE /emoji/ship_it_now");
  await expectStatus(ann, 204, "DELETE /emoji/ship_it_now");
  assert.deepEqual((await guest.ok("GET", "/emoji")).emoji, []);
  assertFields((await admin.ok("GET", "/audit")).entries[0], {
    action: "emoji_deleted",
    emoji: "ship_it_now",
  });
});

test("opens a PDF in a tab but never a drawing", async () => {
  const ann = await team.signUp();
  for (const [name, content, type, disposition] of [
    ["plan.pdf", "%PDF-1.7\n", "application/pdf", /^inline/],
    ["logo.svg", "<svg xmlns='http://www.w3.org/2000/svg'><script/></svg>", "image/svg+xml", /^attachment/],
    [".sizes", "MZ;Gr\xf6\xdfe\r\n", "text/plain", /^attachment/],
  ]) {
    const { file } = await ann.ok("PUT", `/files/${name}`, Buffer.from(content, "latin1"));
    assertFields(file, { name, type });
    const { headers } = await ann.send("GET", `/files/${file.id}`);
    assertFields(headers, { "content-type": type, "x-content-type-options": "nosniff" });
    assert.match(headers["content-disposition"], disposition);
    const policy = headers["content-security-policy"];
    assert.match(policy, /default-src 'none'/);
    assert.equal(policy.startsWith("sandbox;"), name !== "plan.pdf");
  }
});
