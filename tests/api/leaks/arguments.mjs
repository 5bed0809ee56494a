// Chooses arguments that point an operation at the room with the markers.

import assert from "node:assert/strict";

import { newCid, newSecret, PASSWORD } from "../../support/credentials.mjs";
import { KEYWORD } from "./markers.mjs";

/** @typedef {import("../../support/client.mjs").Json} Json */
/** @typedef {import("./scene.mjs").Scene} Scene */
/** @typedef {import("./surface.mjs").Operation} Operation */

/** @type {(letter: string, id: number | string) => string} */
export const slackId = (letter, id) => letter + String(id).padStart(8, "0");

/** For objects that have nothing to do with rooms. */
const UNUSED_ID = 999_999;
const UNUSED_SECRET = newSecret();
let names = 0;

/**
 * Each is sent in an extra request wherever they are optional, as is every flag of a read.
 * @type {(scene: Scene) => Json}
 */
const targets = ({ room, root, file }) => ({
  room,
  seq: root,
  thread: root,
  reply_to: root,
  focus: room,
  files: [file],
  default_rooms: [room],
  preview: "",
});

/**
 * The required arguments, by name. No value contains a marker, because errors may quote it.
 * @type {(scene: Scene) => Json}
 */
const required = (scene) => ({
  ...targets(scene),
  rooms: { [scene.room]: 0 },
  slot: scene.slot,
  q: KEYWORD,
  user: scene.person.id,
  people: [scene.team.bystander.id],
  add: [scene.team.bystander.id],
  remove: [],
  cid: newCid(),
  secret: newSecret(),
  invitation: UNUSED_SECRET,
  link: UNUSED_SECRET,
  token: UNUSED_SECRET,
  name: `probe${++names}`,
  password: PASSWORD,
  email: `probe${names}@example.org`,
  url: `${scene.team.receivers.url}/unused`,
  at_ms: scene.team.clock.now() + 3_600_000,
  text: "probe",
  body: "probe",
  topic: "probe",
  emoji: "🎉",
  level: "all",
  language: "en",
  role: "guest",
  purpose: "sign_in",
  method: "users.conversations",
  dialect: "markdown",
  format: "slack",
  manifest: "display_information: {name: probe}",
  fault: "pause",
  on: true,
  away: true,
  enabled: true,
  favourite: true,
  archived: false,
  days: 0,
  hold: false,
  hidden: false,
  blocked: false,
  manager: true,
  // The response repeats a name only if it finds the room.
  names: scene.markers.of("name"),
  useq: 0,
  min_slot: 0,
  n: 0,
  node: UNUSED_ID,
  provider: UNUSED_ID,
  permissions: [],
  client_id: scene.team.clientId,
  preferences: {},
  sections: [{ name: "probe", rooms: [scene.room] }],
  "Tus-Resumable": "1.0.0",
  "Upload-Length": 1,
  "Upload-Offset": 0,
  "X-HTTP-Method-Override": "PATCH",
});

/** What `{id}` means, by the path segment before it. @type {(scene: Scene) => Json} */
const ids = (scene) => ({
  rooms: scene.room,
  files: scene.file,
  uploads: scene.file,
  images: scene.blocks.image,
  scheduled: scene.scheduled,
  people: scene.team.bystander.id,
  bots: scene.team.poster.id,
  apps: scene.team.poster.id,
  views: scene.view.id,
  "imported-bots": scene.team.poster.id,
  groups: UNUSED_ID,
  hooks: UNUSED_ID,
  invitations: UNUSED_ID,
  reminders: UNUSED_ID,
  passkeys: UNUSED_ID,
  providers: UNUSED_ID,
  sessions: UNUSED_ID,
});

const SLACK_OMITTED =
  `attachments blocks channels chunks cursor exclude_archived icon_emoji inclusive initial_comment
  latest limit mrkdwn oldest prevent_creation reply_broadcast text ts_from ts_to username users`.split(/\s+/);

/** @type {(scene: Scene) => Json} */
const slack = ({ view, room, ts, file, author, team, scheduled }) => ({
  ...Object.fromEntries(SLACK_OMITTED.map((name) => [name, undefined])),
  channel: slackId("C", room),
  channel_id: slackId("C", room),
  ts,
  thread_ts: ts,
  message_ts: ts,
  timestamp: ts,
  file: slackId("F", file),
  files: [{ id: slackId("F", file) }],
  user: slackId("U", author.id),
  bot: slackId("B", team.poster.id),
  types: "public_channel,private_channel,im,mpim",
  markdown_text: "probe",
  trigger_id: UNUSED_SECRET,
  user_id: slackId("U", author.id),
  view: { type: "home", blocks: [] },
  view_id: slackId("V", view.id),
  external_id: `home${author.id}`,
  hash: undefined,
  post_at: Math.floor(team.clock.now() / 1000) + 3600,
  scheduled_message_id: `Q${scheduled.replaceAll("-", "")}`,
  query: KEYWORD,
  count: 100,
  sort: "score",
  page: 1,
  usergroup: slackId("S", team.group),
  include_users: true,
  profile: { status_text: "probe" },
  value: undefined,
  content: "probe",
  title: "probe",
  type: "link",
  link: "https://example.invalid/",
  emoji: undefined,
  bookmark_id: "Bk00000001",
  dialog: { title: "probe", callback_id: "probe", elements: [{ type: "text", name: "a", label: "a" }] },
  prompts: [{ title: "probe", message: "probe" }],
  status: "probe",
  topic: "probe",
  purpose: "probe",
  is_private: true,
  force: true,
  filename: "probe.txt",
  length: 1,
  name: "tada",
  email: "probe@example.org",
});

/**
 * Operations for which the names are not enough. Each entry of a list is one request.
 * @type {Record<string, (scene: Scene) => Json[]>}
 */
const SPECIAL = {
  "GET /people": ({ author }) => [{}, { ids: `${author.id}` }, { q: " " }, { page_size: 500 }],
  "GET /rooms": ({ room }) => [{}, { ids: `${room}` }],
  "GET /admin/rooms": ({ author, team }) => [{}, { member: author.id }, { only_manager: team.owner.id }],
  "GET /export/messages": ({ room }) => [{ rooms: `${room}` }],
  "GET /legal-holds/rooms": ({ room, author }) => [{ after: room - 1 }, { person: author.id }],
  "GET /files/{id}": (scene) => [
    {},
    { id: scene.previewImage },
    { id: scene.previewImage, preview: "" },
    { id: scene.scheduledFile },
  ],
  "GET /rooms/{room}/messages/{seq}/images/{id}": ({ blocks }) => [{ seq: blocks.seq }],
  "GET /rooms/{room}/messages/{seq}/replies": () => [{}, { before: Number.MAX_SAFE_INTEGER }],
  "POST /unread/read": ({ room, root }) => [{ rooms: { [room]: root } }],
  "POST /rooms/{room}/options": ({ blocks }) => [{ seq: blocks.seq, id: blocks.field, query: "probe" }],
  "POST /rooms/{room}/actions": ({ blocks }) => [{ seq: blocks.seq, id: blocks.button }],
  "POST /rooms/{room}/commands": () => [{ text: "/probe" }],
  "POST /rooms/{room}/messages": () => [{ body: "probe" }],
  "POST /rooms/{room}/huddle/check": ({ huddle: { host } }) => [
    { people: [{ id: host.client.id, peer: "probe" }] },
  ],
  "frame huddle_here": ({ huddle: { host, reader } }) => [{ seq: host.seq, peer: reader?.peer ?? "probe" }],
  "frame huddle_signal": ({ huddle: { host } }) => [{ to: host.peer, data: "probe" }],
  "POST /rooms/{room}/polls": () => [{ question: "probe", options: ["a", "b"] }],
  "GET /rooms/{room}/messages/{seq}/poll": ({ poll }) => [{ seq: poll }],
  "PUT /rooms/{room}/messages/{seq}/poll/vote": ({ poll }) => [{ seq: poll, choices: [1] }],
  "POST /rooms/{room}/messages/{seq}/poll/close": ({ poll }) => [{ seq: poll }],
  // The wrong name keeps the room, but would count as a malformed request in controls.test.mjs.
  "POST /rooms/{room}/delete": ({ loss, room }) => [{ room: loss.hidden.length > 0 ? room : UNUSED_ID }],
  "GET /apps/{id}/home": ({ author }) => [{}, { id: author.id }],
  "POST /apps/{id}/shortcuts": ({ room, root }) => [{ callback_id: "probe", room, seq: root }],
  "GET /views/{id}/images/{image}": ({ view }) => [{ image: view.blocks[0].image.id }],
  "POST /later/scheduled": () => [{ body: "probe" }],
  "PATCH /later/scheduled/{id}": ({ team }) => [{ at_ms: team.clock.now() + 3_600_000 }],
  "PATCH /people/{id}": () => [{ active: true }],
  "PATCH /settings": () => [{ team: "probe" }],
  "PATCH /team": () => [{ call_url: "" }],
  "POST /me/confirm": () => [{ password: PASSWORD }],
  "POST /me/tokens": () => [{ scope: "read" }],
  // A real import would remove the commands and the Home tab that other probes need.
  "PUT /bots/{id}/manifest": () => [{ dry_run: true }],
  "POST /invitations": () => [{ uses: 1 }],
  "POST /outgoing-hooks": ({ room }) => [{ room }],
  "PUT /me/push": ({ team }) => [team.receivers.subscription()],
  "slack chat.scheduledMessages.list": () => [{}, { channel: undefined }],
  "slack conversations.invite": ({ team, person }) => [
    { users: [team.bystander, person].map(({ id }) => slackId("U", id)).join() },
  ],
  "slack conversations.open": ({ author }) => [
    {},
    { users: slackId("U", author.id), prevent_creation: true },
  ],
  "slack files.list": () => [{ types: "all" }, { types: "all", channel: undefined, user: undefined }],
  "slack users.conversations": () => [{ user: undefined }, {}],
  "slack files.upload": ({ room }) => [{ channels: slackId("C", room) }],
  "slack search.messages": ({ room }) => [{}, { query: `in:<#${slackId("C", room)}>` }],
  "slack views.update": () => [{}, { view_id: undefined }],
  "mcp news": (scene) => [{ after: scene.newsPosition, limit: 100 }],
};

/**
 * Sign-in routes that need an authenticator or a provider, or would change how everyone signs in. They are called
 * too, but may reject the request as invalid.
 */
export const INCOMPLETE = [
  "POST /me/passkeys",
  "PUT /me/totp",
  "POST /sign-in/passkey",
  "POST /me/recovery-codes",
  "DELETE /people/{id}/second-factor",
  "PUT /sign-in/policy",
  "POST /providers",
  "PUT /providers/{id}",
  "POST /providers/test",
  "POST /providers/{id}/backchannel-logout",
];

/** The arguments of each request to make. @type {(operation: Operation, scene: Scene) => Json[]} */
export function argumentsFor({ name: operation, parameters, reads }, scene) {
  const optional = parameters
    .filter((one) => !one.required && one.name !== "probe")
    .flatMap(({ name, schema }) => {
      const value = targets(scene)[name] ?? ((reads && schema?.type === "boolean") || undefined);
      return value === undefined ? [] : [{ [name]: value }];
    });
  const special = SPECIAL[operation]?.(scene) ?? [{}];
  const id = ids(scene)[operation.split("/{id}")[0].split("/").pop()];
  const variants = [...special, ...optional.map((more) => ({ ...more, ...special[0] }))];
  return variants.map((variant) => {
    const known = { ...(operation.startsWith("slack ") ? slack : required)(scene), ...variant };
    const values = parameters
      .filter((one) => one.required)
      .map(({ name, schema }) => {
        const value = schema?.const ?? known[name] ?? (name === "id" ? id : undefined);
        const isKnown = value !== undefined || name in known || INCOMPLETE.includes(operation);
        assert.ok(isKnown, `${operation}: add a value for "${name}" to arguments.mjs`);
        return [name, schema?.type === "string" ? value?.toString() : value];
      });
    return { ...Object.fromEntries(values), ...variant };
  });
}
