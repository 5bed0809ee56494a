// Reads an export of ours, and checks it against the rules at which the bulk import of Mattermost stops.

import assert from "node:assert/strict";

import { TYPES } from "./mattermost.mjs";
import { sha256 } from "./readback.mjs";

/** @typedef {Record<string, any>} Json */
/** @typedef {Map<string, Buffer>} Files */

const LINE_BYTES_MAX = 16 << 20;
const MESSAGE_CHARACTERS_MAX = 16_383;

/** @type {(text: string | undefined) => number} */
const characters = (text) => [...(text ?? "")].length;

/** The usernames in a direct channel. @type {(channel: Json) => string[]} */
export const membersOf = (channel) => channel.members ?? channel.participants.map((one) => one.username);

/** The bytes that a line names by their path. @type {(files: Files, path: string) => Buffer} */
export const attachment = (files, path) =>
  files.get(`data/${path}`) ?? files.get(path) ?? assert.fail(`the export lacks ${path}`);

/** The manifest, once it is seen to list exactly the other files. @type {(files: Files) => Json} */
export function readManifest(files) {
  const manifest = JSON.parse(files.get("manifest.json"));
  const others = [...files].filter(([path]) => path !== "manifest.json");
  const expected = others.map(([path, bytes]) => ({ path, size: bytes.length, sha256: sha256(bytes) }));
  const byPath = (a, b) => (a.path < b.path ? -1 : 1);
  assert.deepEqual(manifest.files.toSorted(byPath), expected.sort(byPath));
  return manifest;
}

/** The entries of each type; `texts` has all posts and replies. @type {(files: Files) => Record<string, Json[]>} */
export function readBulk(files) {
  const texts = files.get("import.jsonl").toString().split("\n");
  assert.equal(texts.pop(), "", "the last line ends");
  assert.ok(texts.every((text) => Buffer.byteLength(text) <= LINE_BYTES_MAX));
  const [first, ...lines] = texts.map((text) => JSON.parse(text));
  assert.deepEqual([first.type, first.version], ["version", 1]);
  const ranks = lines.map((line) => TYPES.indexOf(line.type));
  assert.ok(
    ranks.every((rank, at) => rank >= (ranks[at - 1] ?? 0)),
    "the types are known and in order",
  );
  const ofType = (type) => lines.filter((line) => line.type === type).map((line) => line[type]);
  const bulk = Object.fromEntries(TYPES.map((type) => [type, ofType(type)]));
  bulk.texts = [...bulk.post, ...bulk.direct_post].flatMap((post) => [post, ...(post.replies ?? [])]);
  checkRooms(bulk);
  checkPeople(bulk, files);
  checkTexts(bulk, files);
  return bulk;
}

/** @type {(what: string, keys: string[]) => void} */
const checkUnique = (what, keys) => assert.equal(new Set(keys).size, keys.length, `two ${what} are alike`);

/** @type {(bulk: Json, team: string, name: string) => void} */
const checkChannel = (bulk, team, name) =>
  assert.ok(
    bulk.channel.some((one) => one.team === team && one.name === name),
    `no channel ${team}/${name}`,
  );

function checkRooms(bulk) {
  for (const { name, type, display_name } of bulk.team) {
    assert.match(name, /^[a-z0-9-]{2,64}$/);
    assert.match(type, /^[OI]$/);
    assert.ok(characters(display_name) > 0);
  }
  for (const { team, name, type, display_name } of bulk.channel) {
    assert.ok(
      bulk.team.some((one) => one.name === team),
      `no team ${team}`,
    );
    assert.match(name, /^[a-z0-9_-]{1,64}$/);
    assert.match(type, /^[OP]$/);
    assert.ok(characters(display_name) <= 64);
  }
  checkUnique(
    "channels",
    bulk.channel.map(({ team, name }) => `${team}/${name}`),
  );
  const sets = bulk.direct_channel.map((channel) => membersOf(channel).toSorted());
  for (const members of sets) assert.ok(members.length >= 2 && members.length <= 8, `${members}`);
  checkUnique("direct channels", sets.map(String));
  for (const { team, channel } of bulk.post) checkChannel(bulk, team, channel);
  for (const post of bulk.direct_post)
    assert.ok(sets.map(String).includes(`${post.channel_members.toSorted()}`));
}

function checkPeople(bulk, files) {
  const names = [...bulk.user, ...bulk.bot].map((one) => one.username);
  for (const name of names) assert.match(name, /^[a-z0-9._-]{1,64}$/);
  checkUnique("usernames", names);
  checkUnique(
    "addresses",
    bulk.user.map((one) => one.email.toLowerCase()),
  );
  for (const user of bulk.user) {
    assert.match(user.email, /^\S+@\S+$/);
    assert.ok(characters(user.email) <= 128);
    assert.equal(user.password, undefined);
    assert.equal(Boolean(user.auth_service), Boolean(user.auth_data));
    for (const name of [user.first_name, user.last_name, user.nickname]) assert.ok(characters(name) <= 64);
    const isGuest = (user.roles ?? "").includes("system_guest");
    for (const team of user.teams ?? []) {
      assert.equal((team.roles ?? "").includes("team_guest"), isGuest, user.username);
      for (const { name, roles } of team.channels ?? []) {
        checkChannel(bulk, team.name, name);
        assert.equal((roles ?? "").includes("channel_guest"), isGuest, user.username);
      }
    }
    if (user.profile_image) attachment(files, user.profile_image);
  }
  const named = [
    ...bulk.bot.map((bot) => bot.owner),
    ...bulk.direct_channel.flatMap(membersOf),
    ...bulk.texts.flatMap((text) => [text, ...(text.reactions ?? [])]).map((one) => one.user),
  ];
  for (const name of named) assert.ok(names.includes(name), `no user ${name}`);
}

function checkTexts(bulk, files) {
  for (const { name, image } of bulk.emoji) {
    assert.match(name, /^[a-z0-9_+-]{1,64}$/);
    attachment(files, image);
  }
  for (const { message, create_at, props, reactions, attachments } of bulk.texts) {
    assert.equal(typeof message, "string");
    assert.ok(
      characters(message) <= MESSAGE_CHARACTERS_MAX,
      `a message has ${characters(message)} characters`,
    );
    assert.ok(Number.isInteger(create_at) && create_at > 0);
    assert.ok(characters(JSON.stringify(props)) <= 800_000);
    for (const reaction of reactions ?? []) {
      assert.match(reaction.emoji_name, /^[a-zA-Z0-9_+-]{1,64}$/);
      assert.ok(reaction.create_at >= create_at, "a reaction is older than its post");
    }
    for (const { path } of attachments ?? []) attachment(files, path);
  }
  // Mattermost would take the second of two such posts for an update of the first.
  const identity = (post) => [post.channel ?? post.channel_members.toSorted(), post.create_at, post.message];
  checkUnique(
    "posts",
    [...bulk.post, ...bulk.direct_post].map((post) => JSON.stringify(identity(post))),
  );
}
