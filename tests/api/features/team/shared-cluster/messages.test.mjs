// The main paths of files, search and reactions.

import assert from "node:assert/strict";
import { test } from "node:test";

import { noise } from "../../../../support/exports/contents.mjs";
import { assertFields, column, expectStatus, soon } from "../../src/checks.mjs";
import { connect } from "../../src/steps.mjs";
import { team } from "./team.mjs";

/** A JPEG as a phone held upright takes it: 4032 × 3024 pixels, 4:2:0, 3.4 MB, and rotated by its Exif data. */
function phonePhoto() {
  const hex = (text) => Buffer.from(text.replaceAll(" ", ""), "hex");
  const segment = (marker, content) =>
    Buffer.concat([Buffer.of(0xff, marker, 0, hex(content).length + 2), hex(content)]);
  // With the Huffman tables below, a block is a byte for its DC value, a byte for each AC value, and an end byte.
  const blocks = noise("photo", (4032 / 16) * (3024 / 16) * 6 * 12);
  for (let at = 0; at < blocks.length; at += 1) blocks[at] &= 0x0f;
  for (let at = 0; at < blocks.length; at += 12) {
    blocks[at] = 0;
    blocks[at + 11] = 0x10;
  }
  return Buffer.concat([
    hex("ffd8"),
    segment(0xe1, "457869660000 4d4d002a00000008 0001 0112 0003 00000001 00060000 00000000"), // orientation 6
    segment(0xdb, `00 ${"04".repeat(64)}`), // quantisation
    segment(0xc0, "08 0bd0 0fc0 03 012200 021100 031100"), // size and components
    segment(0xc4, "00 0000000000000001 0000000000000000 00"), // DC codes
    segment(0xc4, "10 0000000100000001 0000000000000000 0400"), // AC codes
    segment(0xda, "03 0100 0200 0300 003f00"),
    blocks,
    hex("ffd9"),
  ]);
}

test("shares a 12-megapixel photo and its thumbnail with the room only", async () => {
  const [ann, bob, outsider] = [await team.signUp(), await team.signUp(), await team.signUp()];
  const room = await ann.create(team.newName("room"), { private: true, members: [bob] });
  const photo = phonePhoto();
  const id = await ann.upload("IMG_0001.jpg", photo);
  await ann.post(room, "From the pier", { files: [id] });

  const [{ files }] = await bob.messages(room);
  assertFields(files[0], { id, name: "IMG_0001.jpg", type: "image/jpeg", size: photo.length });
  assert.ok(photo.equals(await bob.bytes(`/files/${id}`)));
  const { status, headers, bytes } = await bob.send("GET", `/files/${id}?preview`);
  assert.deepEqual([status, headers["content-type"]], [200, "image/jpeg"]);
  const frame = bytes.indexOf("ffc0", "hex");
  assert.deepEqual([bytes.readUInt16BE(frame + 7), bytes.readUInt16BE(frame + 5)], [600, 800]);
  for (const query of ["", "?preview"]) await expectStatus(outsider, 404, `GET /files/${id}${query}`);
});

test("shows the start of a text file as UTF-8, to the room only", async () => {
  const [ann, outsider] = [await team.signUp(), await team.signUp()];
  const room = await ann.create(team.newName("room"), { private: true });
  const line = Buffer.from("d0d5c3fb2cb3c7cad00ad5c5ceb02cb1b1bea90a", "hex");
  const files = [
    await ann.upload("short.csv", line),
    await ann.upload("long.csv", Buffer.concat([Buffer.from("id\n"), Buffer.alloc(line.length * 300, line)])),
  ];
  await ann.post(room, "In GBK", { files });
  const { headers, bytes } = await ann.send("GET", `/files/${files[0]}?text`);
  const text = "姓名,城市\n张伟,北京\n";
  assert.deepEqual([headers["content-type"], String(bytes)], ["text/plain; charset=utf-8", text]);
  assert.equal(headers["x-content-type-options"], "nosniff");
  assert.equal(String(await ann.bytes(`/files/${files[1]}?text`)), `id\n${text.repeat(199)}姓名,城市\n…`);
  await expectStatus(outsider, 404, `GET /files/${files[0]}?text`);
});

test("finds the current text of messages in the user's rooms, the newest first", async () => {
  const [ann, bob] = [await team.signUp(), await team.signUp()];
  const shared = await ann.create(team.newName("room"), { members: [bob] });
  const hidden = await ann.create(team.newName("room"), { private: true });
  const { seq } = await ann.post(shared, "The Bollard is loose");
  await ann.post(hidden, "A bollard costs too much");
  await ann.post(shared, "Nothing to see");
  await bob.post(shared, "Which bollard?");
  const expectHits = (user, word, expected) =>
    soon(async () => {
      const { hits } = await user.ok("GET", `/search?q=${word}`);
      assert.deepEqual(
        hits.map(({ message }) => message.body),
        expected,
      );
    });

  await expectHits(ann, "bollard", ["Which bollard?", "A bollard costs too much", "The Bollard is loose"]);
  await expectHits(bob, "bollard", ["Which bollard?", "The Bollard is loose"]);
  await ann.request({ t: "edit", room: shared.id, seq, body: "The capstan is loose" });
  await expectHits(bob, "bollard", ["Which bollard?"]);
  await expectHits(bob, "capstan", ["The capstan is loose"]);
  await expectHits(bob, "capstans OR bollards", ["Which bollard?", "The capstan is loose"]);
  await expectHits(bob, "caps* loose", ["The capstan is loose"]);
  await expectHits(bob, '"caps"', []);
  await bob.post(shared, "Poller");
  await expectHits(bob, "pollern", []);
  await expectHits(bob, "pollern&language=de", ["Poller"]);
});

test("adds and removes reactions, live and in the history", async (t) => {
  const [ann, bob] = [await team.signUp(), await team.signUp()];
  const room = await ann.create(team.newName("room"), { members: [bob] });
  const { seq } = await ann.post(room, "Lunch?");
  const socket = await connect(t, ann);
  const react = (user, emoji, on) => user.request({ t: "react", room: room.id, seq, emoji, on });
  const reactions = async () =>
    (await ann.messages(room))[0].reactions.map(({ emoji, people }) => [emoji, ...column(people, "id")]);
  const live = async (kind) =>
    (await socket.find((frame) => frame.room === room.id && frame.ev?.kind === kind)).ev;

  await react(bob, "👍", true);
  assertFields(await live("reaction_added"), {
    of: seq,
    emoji: "👍",
    author: { id: bob.id, name: bob.name },
  });
  await react(ann, "👍", true);
  await react(bob, "🍕", true);
  assert.deepEqual(await reactions(), [
    ["👍", bob.id, ann.id],
    ["🍕", bob.id],
  ]);
  await react(bob, "🍕", false);
  assertFields(await live("reaction_removed"), { of: seq, emoji: "🍕" });
  assert.deepEqual(await reactions(), [["👍", bob.id, ann.id]]);
});
