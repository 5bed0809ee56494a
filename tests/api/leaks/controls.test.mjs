// The probes of the leak test work: with access, they see every marker, and the gateway understands their requests.

import assert from "node:assert/strict";
import { test } from "node:test";

import { png } from "../../support/exports/contents.mjs";
import { until } from "../../support/waiting.mjs";
import { argumentsFor, INCOMPLETE } from "./arguments.mjs";
import { CONTENTS, EVERYTHING, PERSONAL } from "./markers.mjs";
import { phasesOf, probe } from "./probes.mjs";
import { BOT_PERMISSIONS } from "./readers.mjs";
import { Scene } from "./scene.mjs";
import { startTeam } from "./setup.mjs";

/** Markers that each channel shows to a reader with access. */
const VISIBLE = {
  "GET /admin/people": "author",
  "GET /admin/rooms": "name topic",
  "GET /apps/{id}/home": "view",
  "GET /export": "author blocks file filename message name reply topic",
  "GET /export/messages": "author blocks file filename message name original reply topic",
  "GET /files/{id}": "file filename previewimage scheduledfile",
  "GET /files/{id}/{name}": "file filename",
  "GET /later": "draft message preview scheduled",
  "GET /legal-holds/rooms": "name",
  "GET /me/export": "draft name",
  "GET /mentions": "message name reply",
  "GET /people": "author",
  "GET /room-names": "name",
  "GET /rooms": "name topic newname",
  "GET /rooms/{id}/export": "author blocks filename message name reply topic",
  "GET /rooms/{room}/events": "author blocks filename later message preview queued reply topic",
  "GET /rooms/{room}/files": "filename message",
  "GET /rooms/{room}/huddle": "participant",
  "GET /rooms/{room}/members": "author",
  "GET /rooms/{room}/messages/{seq}/images/{id}": "blockimage",
  "GET /rooms/{room}/messages/{seq}/previews": "preview",
  "GET /rooms/{room}/messages/{seq}/replies": "reply",
  "GET /rooms/{room}/messages/{seq}/versions": "message original",
  "GET /rooms/{room}/pins": "message",
  "GET /search": "filename message name reply",
  "GET /threads": "message name",
  "GET /unread": "name topic",
  "GET /views/{id}/images/{image}": "viewimage",
  "new WebSocket": "author blocks filename message name participant preview reply topic",
  "open WebSocket": "ephemeral later laterparticipant latersignal newname",
  "slack chat.scheduledMessages.list": "draft",
  "slack conversations.history": "blocks filename message",
  "slack conversations.info": "name topic",
  "slack conversations.list": "name topic",
  "slack conversations.replies": "message reply",
  "slack files.info": "filename",
  "slack files.list": "filename",
  "slack pins.list": "message",
  "slack reactions.get": "message",
  "slack search.messages": "author filename message name reply",
  "slack users.conversations": "name topic",
  "slack users.info": "author",
  "slack users.list": "author",
  "slack users.profile.get": "author",
  "mcp history": "blocks filename message",
  "mcp news": "message original reply",
  "mcp rooms": "name topic",
  "mcp search": "message reply",
  "mcp thread": "message reply",
  "mcp unread": "name",
};

/** The other Slack methods: writes, and reads that return no marker. They are probed all the same. */
const OTHER_SLACK_METHODS = `
  api.test apps.connections.open assistant.threads.setStatus assistant.threads.setSuggestedPrompts
  assistant.threads.setTitle auth.test bookmarks.add bookmarks.edit bookmarks.list bookmarks.remove
  bots.info dialog.open rtm.connect chat.appendStream chat.delete chat.deleteScheduledMessage
  chat.getPermalink chat.postEphemeral chat.postMessage chat.scheduleMessage chat.startStream
  chat.stopStream chat.update conversations.archive conversations.create conversations.invite
  conversations.join conversations.kick conversations.leave conversations.members conversations.open
  conversations.rename conversations.setPurpose conversations.setTopic conversations.unarchive emoji.list
  files.completeUploadExternal files.delete files.getUploadURLExternal files.upload pins.add pins.remove
  reactions.add reactions.remove team.info team.profile.get usergroups.list usergroups.users.list
  users.getPresence users.lookupByEmail users.profile.set views.open views.publish views.push views.update`.match(
  /\S+/g,
);

/** Reads that may fail. The first three look up something other than a room, and the web app may not be built. */
const MAY_FAIL = ["GET /mail/{link}", "GET /sign-in/pending", "slack users.lookupByEmail", "GET /"];
const MALFORMED = /^40[05] |"t":"err".*bad_request|invalid_arg|unknown_method|"jsonrpc"/;

/** @type {(team: Scene["team"], reads: import("./surface.mjs").Operation[]) => Promise<void>} */
async function checkPreview(team, reads) {
  const scene = new Scene(team, {
    name: "preview",
    isPublic: true,
    isOutsider: true,
    readers: ["token"],
    hidden: [],
  });
  await scene.create();
  await scene.plant();
  await probe(scene, "token", reads);
  const seen = scene.markers.sightings.filter(({ kind }) => CONTENTS.includes(kind));
  const expected = Object.keys(VISIBLE).filter(
    (name) => /^GET \/(rooms\/|files|search)/.test(name) && !/\/(members|huddle)$/.test(name),
  );
  assert.deepEqual(new Set(seen.map(({ channel }) => channel)), new Set(expected));
  assert.deepEqual(scene.markers.report(PERSONAL), []);
}

test("with access", async (t) => {
  const team = await startTeam(t);
  await team.owner.ok("PUT", "/settings/logo", png("blue"));
  const readers = ["token", "session", "bot"];
  const scene = new Scene(team, { name: "controls", role: "owner", readers, hidden: [] });
  const { markers } = scene;
  await scene.create();
  await scene.plant();
  await scene.subscribe();
  await scene.queue();
  // A reset link can be emailed only to an account with an address.
  await scene.confirmEmail(team.bystander, {});

  /** The operations that failed for every reader. @type {{name: string, reads: boolean, errors: string[]}[]} */
  const failures = [];

  /** @param {import("./surface.mjs").Operation[]} operations */
  async function probeUntilSuccess(operations) {
    let pending = operations.map((one) => ({ ...one, errors: [] }));
    for (const reader of readers) {
      const errors = await probe(scene, reader, pending);
      pending = pending.filter(({ name }) => errors.has(name));
      for (const one of pending) one.errors.push(errors.get(one.name));
    }
    failures.push(...pending);
  }

  const { reads, writes, destructive } = phasesOf(team.operations);
  await probeUntilSuccess(reads);
  await scene.continueConversation();
  await until("the ephemeral message", () => markers.has({ kind: "ephemeral" }));
  scene.clients.author = scene.author;
  await probe(
    scene,
    "author",
    reads.filter(({ name }) => /^GET \/(rooms|later|files|apps|views)/.test(name)),
  );
  await t.test("a readable public room is open to the room routes and search only", () =>
    checkPreview(team, reads),
  );
  await probeUntilSuccess(writes);
  await probeUntilSuccess(destructive);

  await t.test("each channel shows its markers", () => {
    const expected = Object.entries(VISIBLE).flatMap(([channel, kinds]) =>
      kinds.split(" ").map((kind) => ({ channel, kind })),
    );
    assert.deepEqual(
      expected.filter((one) => !markers.has(one)),
      [],
    );
    // The import scenes check these two.
    assert.deepEqual(EVERYTHING.filter((kind) => !markers.has({ kind })).sort(), ["imported", "laterimport"]);
  });

  await t.test("every Slack method has an entry", () => {
    const missing = team.operations.filter(({ name, reads }) => {
      const [protocol, method] = name.split(" ");
      if (protocol !== "slack" || name in VISIBLE) return false;
      return !OTHER_SLACK_METHODS.includes(method) || (reads && markers.has({ channel: name }));
    });
    assert.deepEqual(
      missing.map(({ name }) => name),
      [],
    );
  });

  await t.test("the bots get every permission that exists", async () => {
    const { BotPermission } = (await team.token.ok("GET", "/openapi.json")).components.schemas;
    assert.deepEqual(BotPermission.enum, BOT_PERMISSIONS);
  });

  await t.test("only the author sees a scheduled message or a Home tab", () => {
    assert.deepEqual(
      markers.report(PERSONAL).filter((line) => !line.startsWith("author,")),
      [],
    );
  });

  await t.test("the list of rooms to hold shows names, but no content or topic", () => {
    const shown = EVERYTHING.filter((kind) => markers.has({ channel: "GET /legal-holds/rooms", kind }));
    assert.deepEqual(
      shown.filter((kind) => !["name", "newname", "author"].includes(kind)),
      [],
    );
  });

  await t.test("every read succeeds, and every write has valid arguments", () => {
    const blind = failures.filter(({ name, reads, errors }) =>
      reads
        ? !MAY_FAIL.includes(name) && !markers.has({ reader: "author", channel: name, kind: "viewimage" })
        : !INCOMPLETE.includes(name) && errors.some((error) => MALFORMED.test(error)),
    );
    assert.ok(
      blind.length === 0,
      `correct these probes in arguments.mjs: ${JSON.stringify(blind, undefined, 2)}`,
    );
  });

  await t.test("an operation with an unknown argument fails the test", () => {
    const operation = {
      name: "GET /polls/{id}",
      reads: true,
      parameters: [{ name: "id", in: "path", required: true }],
    };
    assert.throws(() => argumentsFor(operation, scene), /add a value for "id"/);
  });
});
