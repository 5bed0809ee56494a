// Every write that a member, a guest or a bot can send, with the largest values.

import assert from "node:assert/strict";

import { newCid, newSecret } from "../../support/credentials.mjs";
import { DAY_MS } from "../../support/moved-clock.mjs";
import { GIF } from "../features/src/images.mjs";

/** Letters of four bytes. @param {number} count */
export const wide = (count) => "𐐷".repeat(count);

let serial = 0;
/** A name of this many characters that no other call returns. @param {number} count */
export const uniqueName = (count) => `${String(++serial).padStart(7, "0")}${wide(count - 7)}`;

/** A message of 16 KiB that mentions the colleague and matches the colleague's search. */
const longText = ({ colleague }) =>
  `@${colleague.name} @here @channel budget ${++serial} `.padEnd(16 * 1024, "lorem ipsum ");

const EMOJI = [..."😀😁😂😃😄😅😆😇😈😉😊😋😌😍😎😏😐😑😒😓😔😕"];
const inRoom = ({ room }, fields) => ({ room, ...fields });
const atMessage = ({ room, seq }, fields) => ({ room, seq, ...fields });

/**
 * The fields of each frame, in an order in which each finds what it needs. `seq` is the account's latest message,
 * `own` a room that it has created, and `foreign` a message of the colleague in that room.
 */
export const FRAMES = {
  create: () => ({ name: uniqueName(64), private: true }),
  direct: ({ colleague }) => ({ people: [colleague.id] }),
  send: (scene) => inRoom(scene, { body: longText(scene) }),
  edit: (scene) => atMessage(scene, { body: longText(scene) }),
  react: (scene) => atMessage(scene, { emoji: EMOJI[++serial % EMOJI.length], on: true }),
  pin: (scene) => atMessage(scene, { on: true }),
  follow: ({ room, seq }) => ({ room, thread: seq, on: true }),
  read: (scene) => atMessage(scene),
  read_thread: ({ room, seq }) => ({ room, thread: seq, seq }),
  wish: (scene) => inRoom(scene, { level: "all", favourite: ++serial % 2 === 0 }),
  rename: ({ own }) => ({ room: own, name: uniqueName(64) }),
  topic: ({ own }) => ({ room: own, topic: uniqueName(250) }),
  take_away: ({ own, foreign }) => ({ room: own, seq: foreign }),
  remove: ({ own, colleague }) => ({ room: own, user: colleague.id }),
  invite: ({ own, colleague }) => ({ room: own, user: colleague.id }),
  archive: ({ own }) => ({ room: own, archived: false }),
  leave: ({ lobby }) => ({ room: lobby }),
  join: ({ lobby }) => ({ room: lobby }),
  delete: ({ room, older }) => ({ room, seq: older }),
};

const later = ({ clock }) => clock.now() + 300 * DAY_MS;
const message = ({ room, seq }) => `/rooms/${room}/messages/${seq}`;
const largestPoll = () => ({
  question: wide(300),
  options: Array.from({ length: 20 }, () => uniqueName(150)),
  multiple: true,
});
const firstOf = async ({ client }, list) => (await client.ok("GET", "/later"))[list]?.[0]?.id ?? newCid();
const scheduled = async (scene) => `/later/scheduled/${await firstOf(scene, "scheduled")}`;

/** The path and the body of each request, by its operation in the OpenAPI description. */
export const REQUESTS = {
  "POST /rooms/{room}/messages": (scene) => [
    `/rooms/${scene.room}/messages`,
    { body: longText(scene), reply_to: scene.seq },
  ],
  "POST /rooms/{room}/messages/{seq}/follow": (scene) => [`${message(scene)}/follow`, { on: false }],
  "POST /rooms/{room}/messages/{seq}/read": (scene) => [`${message(scene)}/read`, { seq: scene.seq }],
  "POST /rooms/{room}/polls": ({ room }) => [`/rooms/${room}/polls`, largestPoll()],
  "PUT /rooms/{room}/messages/{seq}/poll/vote": async (scene) => {
    const { body } = await scene.client.send("POST", `/rooms/${scene.room}/polls`, largestPoll());
    scene.poll = `${message({ ...scene, seq: body.seq ?? scene.seq })}/poll`;
    return [`${scene.poll}/vote`, { choices: [...Array(20).keys()] }];
  },
  "POST /rooms/{room}/messages/{seq}/poll/close": ({ poll }) => [`${poll}/close`, {}],
  "POST /rooms/{room}/huddle": ({ own }) => [`/rooms/${own}/huddle`, {}],
  "PATCH /rooms/{room}/controls": ({ own }) => [`/rooms/${own}/controls`, { allow_replies: true }],
  "PUT /rooms/{room}/hidden": ({ direct }) => [`/rooms/${direct}/hidden`, { hidden: true }],
  "PUT /me/blocked/{user}": ({ owner }) => [`/me/blocked/${owner.id}`, { blocked: ++serial % 2 === 0 }],
  "PUT /files/{id}": () => [`/files/${"n".repeat(250)}.bin`, Buffer.alloc(64 * 1024)],
  "PUT /me/picture": () => ["/me/picture", GIF],
  "DELETE /people/{id}/picture": ({ client }) => [`/people/${client.id}/picture`],
  "PUT /emoji/{name}/picture": (scene) => {
    scene.emoji = String(++serial).padStart(48, "e");
    return [`/emoji/${scene.emoji}/picture`, GIF];
  },
  "DELETE /emoji/{name}": ({ emoji }) => [`/emoji/${serial % 5 === 0 ? emoji : "none"}`],
  "PATCH /me": () => [
    "/me",
    { name: uniqueName(32), title: wide(100), pronouns: wide(40), status: { emoji: "🌴", text: wide(100) } },
  ],
  "PUT /me/language": () => ["/me/language", { language: "pt-BR" }],
  "PUT /me/notifications": () => [
    "/me/notifications",
    { preferences: { keywords: EMOJI.slice(0, 20).map(() => uniqueName(32)) } },
  ],
  "PUT /me/sections": () => [
    "/me/sections",
    { sections: [{ name: wide(40), rooms: Array.from({ length: 1000 }, (_, index) => index + 1) }] },
  ],
  "POST /me/tokens": () => ["/me/tokens", { name: "t".repeat(64), scope: "read", secret: newSecret() }],
  "POST /reminders": (scene) => ["/reminders", { at_ms: 1, text: longText(scene).slice(0, 16_000) }],
  "POST /later/reminders": (scene) => ["/later/reminders", atMessage(scene, { at_ms: later(scene) })],
  "PATCH /later/reminders/{id}": async (scene) => [
    `/later/reminders/${await firstOf(scene, "reminders")}`,
    { at_ms: later(scene) },
  ],
  "DELETE /reminders/{id}": async (scene) => [`/reminders/${await firstOf(scene, "reminders")}`],
  "PUT /later/saved/{room}/{seq}": ({ room, seq }) => [`/later/saved/${room}/${seq}`],
  "DELETE /later/saved/{room}/{seq}": ({ room, older }) => [`/later/saved/${room}/${older}`],
  "POST /later/scheduled": (scene) => [
    "/later/scheduled",
    inRoom(scene, { body: longText(scene), at_ms: later(scene) }),
  ],
  "PATCH /later/scheduled/{id}": async (scene) => [await scheduled(scene), { body: longText(scene) }],
  "POST /later/scheduled/{id}/send": async (scene) => [`${await scheduled(scene)}/send`, {}],
  "DELETE /later/scheduled/{id}": async (scene) => {
    // The request before has sent the one that was scheduled.
    await scene.client.send("POST", ...REQUESTS["POST /later/scheduled"](scene));
    return [await scheduled(scene)];
  },
};

/** The operations that are left out, by reason. */
export const LEFT_OUT = {
  "it sends the command of a frame":
    /^\S+ \/(rooms|direct-rooms)$|^\S+ \/rooms\/.*\/(join|leave|members|remove|name|topic|archived|notifications|read|react|pin|\{seq\})$/,
  "only admins and owners may use it":
    /^\S+ \/(bot-manifests|bots|groups|hooks|import|invitations|jobs|legal-holds|link-previews|oauth|outgoing-hooks|people|providers|retention|settings|team|unclaimed)|\/(retention|delete|make-private|legal-hold)$/,
  "it changes how the account itself signs in, or needs no account":
    /^\S+ \/(sign-|check-invitation|mail\/|me\/(confirm|deactivate|passkey|password|providers|recovery|sessions|sign-in|totp))/,
  "it needs an outside server": /^\S+ \/me\/(email|push)|\/previews\/remove$/,
  "it is passed on to a bot, and not stored": /^\S+ \/(apps|views)\/|\/(actions|commands|options)$/,
  "it sends the commands of PUT /files/{id} in parts": /^\S+ \/uploads/,
  "it only reads": /\/huddle\/check$/,
  "it exists only in a demo cluster": /^POST \/demo\//,
};

/**
 * Sends all writes in turn, at least `count` of them, and adds those that succeed to `accepted`. A role or a limit
 * may reject a write, but the server must not fail.
 * @type {(scene: Record<string, any>, count: number, accepted: Set<string>) => Promise<void>}
 */
export async function writes(scene, count, accepted) {
  const perRound = Object.keys(FRAMES).length + Object.keys(REQUESTS).length;
  for (let sent = 0; sent < count; sent += perRound) {
    scene.older = (await scene.ask({ t: "send", room: scene.room, body: "soon deleted" })).seq;
    for (const [t, fields] of Object.entries(FRAMES)) {
      const reply = await scene.ask({ t, ...fields(scene) });
      assert.ok(reply, `${t}: the socket closed with ${scene.client.socket.closeCode}`);
      if (reply.t !== "err") accepted.add(t);
      if (t === "send") scene.seq = reply.seq;
      if (t === "direct") scene.direct = reply.room;
    }
    for (const [operation, request] of Object.entries(REQUESTS)) {
      const { status, bytes } = await scene.client.send(operation.split(" ")[0], ...(await request(scene)));
      assert.ok(status < 500, `${operation}: ${status} ${bytes}`);
      if (status < 300) accepted.add(operation);
    }
  }
}
