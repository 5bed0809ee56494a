// Every way in which a reader loses access.

import assert from "node:assert/strict";

import { newSecret, PASSWORD } from "../../support/credentials.mjs";
import { MattermostExport } from "../../support/exports/mattermost.mjs";
import { SlackExport } from "../../support/exports/slack.mjs";
import { until } from "../../support/waiting.mjs";
import { BLOCKS, CONTENTS, EVERYTHING, KEYWORD, MESSAGES, ROOM, PERSONAL } from "./markers.mjs";
import {
  addSecondFactor,
  claim,
  connectIdle,
  isAccepted,
  newBot,
  newToken,
  sessionOf,
  signIn,
  signUp,
} from "./readers.mjs";
import { DAY_MS } from "./scene.mjs";
import { addProvider, advance, queueImport } from "./setup.mjs";

/** @typedef {import("../../support/client.mjs").Json} Json */
/** @typedef {import("./scene.mjs").Scene} Scene */
/** @typedef {import("../../support/team.mjs").Team} Team */
/**
 * @typedef {object} Loss
 * @property {string} name
 * @property {("session" | "token" | "email" | "bot" | "webhook")[]} readers who lose access; the first three are one person.
 *   The bot starts with every permission.
 * @property {string[]} hidden the kinds of markers that they must no longer get
 * @property {string} [shownBy] the operation that shows such a marker before the loss, if the history does not
 * @property {string} [keptBy] the one channel through which the reader's session must still get the messages
 * @property {string} [role] of that person. An admin is also the creator of the webhook.
 * @property {boolean} [isOutsider] the person has access through the role, without being in the room
 * @property {boolean} [oversees] the person is still an admin, and so may list the name of the private room
 * @property {boolean} [isPublic]
 * @property {boolean} [mayJoin] joining would rightly restore access, so the probes do not join
 * @property {boolean} [endsRoom] nobody can write in the room afterwards
 * @property {(scene: Scene) => Promise<unknown>} [prepare] may set the scene's `person`, `room` and `clients`
 * @property {(scene: Scene) => Promise<unknown>} [lose] returns when access has ended
 */
/**
 * Losses that can share a cluster.
 * @typedef {object} Round
 * @property {string} name
 * @property {Loss["readers"]} witnesses readers who keep access. Their deliveries show that the queues have run.
 * @property {(team: Team) => Promise<unknown>} [change] affects the whole team, before each loss's own step
 * @property {Loss[]} losses
 */

const PERSON = ["session", "token", "email"];
const ALL = [...PERSON, "bot", "webhook"];

/** @type {(scene: Scene) => number[]} */
const accountIds = ({ person, clients, webhook }) => [person.id, clients.bot.id, webhook.id];

/** @type {(scene: Scene) => Promise<unknown>} */
const removeBot = (scene) => scene.request({ t: "remove", user: scene.clients.bot.id });

/** @type {(scene: Scene) => Promise<unknown>} */
const signedOut = ({ person, loss }) =>
  until(`the sign-out (${loss.name})`, async () => !(await isAccepted(person)));

/** @type {(scene: Scene) => Promise<unknown>} */
const messagesExpired = ({ team, room, author }) =>
  until("messages to expire", async () => {
    const { events } = await team.token.ok("GET", `/rooms/${room}/events`);
    return events.every((one) => one.kind !== "message" || one.author.id !== author.id || one.deleted);
  });

/**
 * Revokes a session or token from another device.
 * @type {(scene: Scene, client: import("../../support/client.mjs").Client) => Promise<void>}
 */
async function revoke({ team, person }, client) {
  const { sessions } = await client.ok("GET", "/me/sessions");
  await (await signIn(team, person)).ok("DELETE", `/me/sessions/${sessions.find((one) => one.current).id}`);
}

/** Installs a bot by OAuth, and returns a client with the new token. @type {(team: Team, bot: Json) => Promise<Json>} */
async function install(team, bot) {
  const urls = { redirects: ["https://bot.example.org/"] };
  const { client_id, client_secret } = await team.owner.ok("PUT", `/bots/${bot.id}/urls`, urls);
  const { url } = await team.owner.ok("POST", "/oauth/consent", { client_id });
  const code = new URL(url).searchParams.get("code");
  const { body } = await bot.http("POST", "/slack/api/oauth.v2.access", { client_id, client_secret, code });
  return team.withToken(body.access_token);
}

/** @param {Scene} scene */
async function signUpAsAdmin(scene) {
  scene.person = await signUp(scene.team);
  await scene.changePerson({ role: "admin" });
}

/** The reader is a bot whose token an admin holds. @param {Scene} scene */
async function createBotAsAdmin(scene) {
  await signUpAsAdmin(scene);
  scene.clients.bot = await newBot(scene.team, scene.person);
}

/** The reader signs up with an invitation to the room, which an owner's token has created. @param {Scene} scene */
async function signUpByInvitation(scene) {
  const { team, markers, loss } = scene;
  scene.room = (
    await team.socket.request({ t: "create", name: markers.of("name"), private: !loss.isPublic })
  ).room;
  scene.inviter = await newToken(team, team.owner);
  scene.invitation = newSecret();
  await scene.inviter.ok("POST", "/invitations", {
    secret: scene.invitation,
    role: "member",
    room: scene.room,
    uses: 2,
  });
  scene.person = await sessionOf(
    team,
    await team.visitor().signUp(team.newName("invited"), scene.invitation),
  );
}

/** The reader is removed from the room, and tries the invitation again under another name. @param {Scene} scene */
async function reuseInvitation(scene) {
  const { team, invitation } = scene;
  await scene.request({ t: "remove", user: scene.person.id });
  const browser = team.visitor();
  await browser.send("POST", "/sign-up", { name: team.newName("invited"), password: PASSWORD, invitation });
  if (await browser.me()) scene.clients.session = await sessionOf(team, browser);
}

/** @param {Scene} scene */
async function signInWithSso(scene) {
  const { team } = scene;
  const groups = scene.group ? [{ group: "crew", id: scene.group }] : [];
  scene.provider = await addProvider(team, { allowed_groups: ["staff"], groups });
  scene.provider.server.accounts.reader = { name: team.newName("employee"), groups: ["staff", "crew"] };
  const browser = team.visitor();
  assert.equal(await browser.visit(scene.provider, "reader"), "signed_in");
  scene.person = await sessionOf(team, browser);
}

/** A new member creates the private room, and adds the owner. @param {Scene} scene */
async function createAsMember(scene) {
  const { team, markers } = scene;
  scene.creator = await signUp(team);
  const socket = await connectIdle(scene.creator);
  scene.room = (await socket.request({ t: "create", name: markers.of("name"), private: true })).room;
  await scene.request({ t: "invite", user: team.owner.id }, socket);
}

/** Creates a private room that follows a new group. @param {Scene} scene */
async function followGroup(scene) {
  const { team, markers } = scene;
  scene.group = (await team.owner.ok("POST", "/groups", { name: team.newName("group") })).id;
  scene.room = (await team.socket.request({ t: "create", name: markers.of("name"), private: true })).room;
  await team.owner.ok("PATCH", `/rooms/${scene.room}/controls`, { group: scene.group });
}

/** @param {Scene} scene */
async function inviteOwner(scene) {
  const socket = await connectIdle(scene.origin.hostSession);
  await scene.request({ t: "invite", user: scene.team.owner.id }, socket);
  await socket.close();
}

/**
 * @typedef {(scene: Scene) => {source: SlackExport | MattermostExport, host: Json, reader: Json, room: Json}} Export
 */

/** `fields` are the reader's. @type {(kind: "channel" | "group", fields?: Json) => Export} */
const slack =
  (kind, fields) =>
  ({ team, markers, loss }) => {
    const source = new SlackExport(team.newName("workspace"));
    const [host, reader] = [source.user(team.newName("host")), source.user(team.newName("reader"), fields)];
    return {
      source,
      host,
      reader,
      room: source[kind](markers.of("name"), loss.isOutsider ? [host] : [host, reader]),
    };
  };

/** The room is in an open Mattermost team, and the reader in another team. @type {Export} */
function twoTeams({ team, markers }) {
  const source = new MattermostExport();
  const [host, reader] = [source.user(team.newName("host")), source.user(team.newName("reader"))];
  source.channel("lobby", [reader], { team: source.team("other").name });
  return { source, host, reader, room: source.channel(markers.of("name"), [host]) };
}

/** Imports the room and the reader. @type {(build: Export) => Loss["prepare"]} */
const imported = (build) => async (scene) => {
  const { team, markers } = scene;
  scene.origin = build(scene);
  const { source, host, reader, room } = scene.origin;
  source.post(room, host, `${KEYWORD} ${markers.of("imported")}`);
  await queueImport(team, source);
  scene.person = await claim(team, reader.name ?? reader.username);
  const { rooms } = await scene.person.ok("GET", "/rooms");
  scene.room = rooms.find((one) => one.name.includes(room.name)).id;
  scene.origin.hostSession = await claim(team, host.name ?? host.username);
  await inviteOwner(scene);
};

/** @type {(change: (origin: ReturnType<Export>, scene: Scene) => unknown) => Loss["lose"]} */
const importAgain = (change) => async (scene) => {
  const { source, room, host } = scene.origin;
  await change(scene.origin, scene);
  source.post(room, host, `${KEYWORD} ${scene.markers.of("laterimport")}`);
  await queueImport(scene.team, source);
  // The import may have removed the owner too, who writes the later messages, and the huddle's host.
  await inviteOwner(scene);
  await scene.request({ t: "invite", user: scene.huddle.host.client.id });
  const found = await scene.origin.hostSession.ok("GET", "/rooms");
  const histories = found.rooms
    .filter((one) => one.joined)
    .map(({ id }) => scene.origin.hostSession.ok("GET", `/rooms/${id}/events`));
  assert.match(JSON.stringify(await Promise.all(histories)), new RegExp(scene.markers.of("laterimport")));
};

/** @type {Round[]} */
export const ROUNDS = [
  {
    name: "rooms and accounts",
    witnesses: ALL,
    losses: [
      {
        name: "removal from the room",
        readers: ALL,
        hidden: ROOM,
        lose: (scene) => Promise.all(accountIds(scene).map((user) => scene.request({ t: "remove", user }))),
      },
      {
        name: "removal of a guest and a bot from a readable public room",
        role: "guest",
        isPublic: true,
        readers: ["session", "bot"],
        hidden: ROOM,
        async lose(scene) {
          await scene.permitBotAllBut(["public_rooms"]);
          for (const { id } of Object.values(scene.clients)) await scene.request({ t: "remove", user: id });
        },
      },
      {
        name: "a bot may no longer see everyone, but may still join the room",
        isPublic: true,
        mayJoin: true,
        readers: ["bot"],
        hidden: [...CONTENTS, "author", "address"],
        lose: (scene) => removeBot(scene).then(() => scene.permitBotAllBut(["people"])),
      },
      {
        name: "a bot may no longer read email addresses",
        readers: ["bot"],
        hidden: ["address"],
        shownBy: "slack users.info",
        lose: (scene) => scene.permitBotAllBut(["email_addresses"]),
      },
      {
        name: "the room becomes private",
        isOutsider: true,
        isPublic: true,
        readers: ["token", "bot"],
        hidden: ROOM,
        async lose(scene) {
          await removeBot(scene);
          await scene.team.owner.ok("POST", `/rooms/${scene.room}/make-private`, {});
        },
      },
      {
        name: "deletion of the room",
        role: "owner",
        isPublic: true,
        endsRoom: true,
        readers: ALL,
        // The audit log names a deleted public room.
        hidden: ROOM.filter((kind) => kind !== "name"),
        lose: ({ team, room, markers }) =>
          team.owner.ok("POST", `/rooms/${room}/delete`, { name: markers.of("name") }),
      },
      {
        name: "erasure of the room's creator with its rooms",
        role: "owner",
        endsRoom: true,
        readers: ALL,
        hidden: ROOM,
        prepare: createAsMember,
        async lose({ team, room, creator }) {
          await team.owner.ok("POST", `/people/${creator.id}/erase`, { rooms: true });
          await until("the room to be deleted", async () => {
            return (await team.token.send("GET", `/rooms/${room}/events`)).status === 404;
          });
        },
      },
      {
        name: "removal from the group that the room follows",
        readers: ["session", "email"],
        hidden: ROOM,
        async prepare(scene) {
          await followGroup(scene);
          scene.person = await signUp(scene.team);
          await scene.team.owner.ok("PATCH", `/groups/${scene.group}`, { add: [scene.person.id] });
        },
        lose: ({ team, group, person }) =>
          team.owner.ok("PATCH", `/groups/${group}`, { remove: [person.id] }),
      },
      {
        name: "removal of a manager",
        readers: ["session", "token"],
        hidden: ROOM,
        async lose(scene) {
          const { team, room, person } = scene;
          await team.owner.ok("PUT", `/rooms/${room}/managers/${person.id}`, { manager: true });
          await person.ok("POST", "/hooks", { name: team.newName("hook"), room, secret: newSecret() });
          await scene.request({ t: "remove", user: person.id });
        },
      },
      {
        name: "a guest's end date",
        role: "guest",
        readers: ["session", "token"],
        hidden: EVERYTHING,
        async lose(scene) {
          await scene.changePerson({ until_ms: scene.team.clock.now() + 5000 });
          await signedOut(scene);
        },
      },
      {
        name: "an admin leaves the room",
        role: "admin",
        oversees: true,
        readers: ["session", "email", "webhook"],
        hidden: ROOM,
        lose: (scene) => scene.request({ t: "leave" }, scene.sockets.session),
      },
      {
        name: "deactivation",
        readers: ALL,
        hidden: EVERYTHING,
        lose: (scene) =>
          Promise.all(accountIds(scene).map((id) => scene.changePerson({ active: false }, id))),
      },
      {
        name: "self-deactivation, then reactivation",
        readers: ["session", "token"],
        hidden: EVERYTHING,
        async lose(scene) {
          await scene.person.ok("POST", "/me/deactivate", { current: PASSWORD });
          await scene.changePerson({ active: true });
        },
      },
      {
        name: "erasure of the reader",
        role: "admin",
        readers: [...PERSON, "webhook"],
        hidden: EVERYTHING,
        lose: ({ team, person }) => team.owner.ok("POST", `/people/${person.id}/erase`, {}),
      },
      {
        name: "demotion of an owner who could export the room",
        role: "owner",
        oversees: true,
        isOutsider: true,
        readers: ["session"],
        hidden: ROOM,
        async lose(scene) {
          // The list of holds and the audit log name a held room, but only to owners.
          await scene.team.owner.ok("PUT", `/legal-holds/rooms/${scene.room}`, { hold: true });
          await scene.changePerson({ role: "admin" });
        },
      },
      {
        name: "demotion of the admin who created a webhook",
        role: "admin",
        readers: ["webhook"],
        hidden: EVERYTHING,
        lose: (scene) => scene.changePerson({ role: "member" }),
      },
      {
        name: "demotion of a member who could join the room",
        isOutsider: true,
        isPublic: true,
        readers: ["token"],
        hidden: ROOM,
        lose: (scene) => scene.changePerson({ role: "guest" }),
      },
      {
        name: "sign-out",
        readers: ["session"],
        hidden: EVERYTHING,
        lose: ({ person }) => person.ok("POST", "/sign-out"),
      },
      {
        name: "a revoked session",
        readers: ["session"],
        hidden: EVERYTHING,
        lose: (scene) => revoke(scene, scene.person),
      },
      {
        name: "a revoked token, and the bot that it created",
        readers: ["token", "bot"],
        hidden: EVERYTHING,
        async prepare(scene) {
          await signUpAsAdmin(scene);
          scene.clients.token = await newToken(scene.team, scene.person);
          scene.clients.bot = await newBot(scene.team, scene.clients.token);
        },
        lose: (scene) => revoke(scene, scene.clients.token),
      },
      {
        name: "demotion of the admin who holds a bot's token",
        readers: ["bot"],
        hidden: EVERYTHING,
        prepare: createBotAsAdmin,
        lose: (scene) => scene.changePerson({ role: "member" }),
      },
      {
        name: "deactivation of the admin who holds a bot's token",
        readers: ["bot"],
        hidden: EVERYTHING,
        prepare: createBotAsAdmin,
        lose: (scene) => scene.changePerson({ active: false }),
      },
      {
        name: "a bot's old token, after its adoption",
        readers: ["bot"],
        hidden: EVERYTHING,
        prepare: createBotAsAdmin,
        lose: ({ team, clients }) =>
          team.owner.ok("POST", `/bots/${clients.bot.id}/token`, { secret: newSecret() }),
      },
      {
        name: "demotion to admin of an owner who adopted a bot from outside the room",
        role: "owner",
        isOutsider: true,
        readers: ["bot"],
        hidden: ROOM,
        shownBy: "GET /rooms/{room}/events",
        async lose(scene) {
          const { team, person, clients } = scene;
          const { token } = await person.ok("POST", `/bots/${clients.bot.id}/token`, { secret: newSecret() });
          clients.bot = await team.withToken(token);
          await scene.changePerson({ role: "admin" });
        },
      },
      {
        name: "an invitation whose token is revoked",
        readers: ["session"],
        hidden: ROOM,
        prepare: signUpByInvitation,
        async lose(scene) {
          await revoke({ team: scene.team, person: scene.team.owner }, scene.inviter);
          await reuseInvitation(scene);
        },
      },
      {
        name: "an invitation whose room becomes private",
        isPublic: true,
        readers: ["session"],
        hidden: ROOM,
        prepare: signUpByInvitation,
        async lose(scene) {
          await scene.team.owner.ok("POST", `/rooms/${scene.room}/make-private`, {});
          await reuseInvitation(scene);
        },
      },
      {
        name: "an OAuth token, after the next installation",
        readers: ["bot"],
        hidden: EVERYTHING,
        async prepare(scene) {
          scene.clients.bot = await install(scene.team, await newBot(scene.team, scene.team.owner));
        },
        lose: ({ team, clients }) => install(team, clients.bot),
      },
      {
        name: "a deleted webhook",
        readers: ["webhook"],
        hidden: EVERYTHING,
        lose: ({ team, webhook }) => team.owner.ok("DELETE", `/hooks/${webhook.id}`),
      },
      {
        name: "a password change",
        readers: ["session", "token"],
        hidden: EVERYTHING,
        lose: async ({ team, person }) =>
          (await signIn(team, person)).ok("POST", "/me/password", {
            current: PASSWORD,
            password: "another horse",
          }),
      },
      {
        name: "a password reset",
        readers: PERSON,
        hidden: EVERYTHING,
        lose: ({ team, person }) =>
          team.owner.ok("POST", `/people/${person.id}/password`, { password: "another horse" }),
      },
      {
        name: "a 2FA reset",
        readers: ["session"],
        hidden: EVERYTHING,
        async lose({ team, person }) {
          await addSecondFactor(team, person);
          await team.owner.ok("DELETE", `/people/${person.id}/second-factor`);
        },
      },
      {
        name: "deletion by the author and by a moderator",
        role: "owner",
        readers: ALL,
        hidden: [...MESSAGES, ...BLOCKS, ...PERSONAL],
        async lose(scene) {
          for (const seq of scene.messages) await scene.request({ t: "delete", seq }, scene.authorSocket);
          await scene.request({ t: "take_away", seq: scene.blocks.seq });
        },
      },
      {
        name: "deletion under a legal hold",
        role: "owner",
        readers: ALL,
        hidden: [...MESSAGES, ...BLOCKS, ...PERSONAL],
        keptBy: "GET /export/messages",
        async lose(scene) {
          await scene.team.owner.ok("PUT", `/legal-holds/rooms/${scene.room}`, { hold: true });
          for (const seq of scene.messages) await scene.request({ t: "delete", seq }, scene.authorSocket);
          await scene.request({ t: "take_away", seq: scene.blocks.seq });
        },
      },
      {
        name: "erasure of the author under a legal hold",
        role: "admin",
        readers: ALL,
        hidden: [...MESSAGES, ...PERSONAL, "author"],
        async lose(scene) {
          await scene.team.owner.ok("PUT", `/legal-holds/rooms/${scene.room}`, { hold: true });
          await scene.team.owner.ok("POST", `/people/${scene.author.id}/erase`, { messages: true });
          await messagesExpired(scene);
        },
      },
      {
        name: "erasure of the author",
        role: "owner",
        readers: ALL,
        hidden: [...MESSAGES, ...PERSONAL, "author"],
        async lose(scene) {
          await scene.team.owner.ok("POST", `/people/${scene.author.id}/erase`, { messages: true });
          await messagesExpired(scene);
        },
      },
    ],
  },
  {
    name: "a later import",
    witnesses: ["token", "email"],
    losses: [
      {
        name: "an import removes a member of a private channel",
        readers: ["token", "email"],
        hidden: ROOM,
        prepare: imported(slack("group")),
        lose: importAgain(({ room }) => room.members.pop()),
      },
      {
        name: "an import removes a guest of a public channel",
        readers: ["token", "email"],
        hidden: ROOM,
        prepare: imported(slack("channel", { is_restricted: true })),
        lose: importAgain(({ room }) => room.members.pop()),
      },
      {
        name: "an import demotes a member who could join the room",
        isOutsider: true,
        isPublic: true,
        readers: ["token"],
        hidden: ROOM,
        prepare: imported(slack("channel")),
        lose: importAgain(({ reader }) => Object.assign(reader, { is_restricted: true })),
      },
      {
        name: "an import closes a team that the reader is not in",
        role: "admin",
        oversees: true,
        readers: ["token", "webhook"],
        hidden: ROOM,
        prepare: imported(twoTeams),
        lose: importAgain(({ source }) =>
          Object.assign(source.lists.team[0], { type: "I", allow_open_invite: false }),
        ),
      },
      {
        name: "an import deactivates the reader",
        readers: PERSON,
        hidden: EVERYTHING,
        prepare: imported(slack("group")),
        lose: importAgain(({ reader }) => Object.assign(reader, { deleted: true })),
      },
      {
        name: "deletion, then an import in which the channel is private",
        readers: ["token"],
        hidden: ["imported"],
        prepare: imported(slack("channel")),
        lose: importAgain(async ({ source }, scene) => {
          const { events } = await scene.person.ok("GET", `/rooms/${scene.room}/events`);
          await scene.request({ t: "take_away", seq: events.find((one) => one.imported && one.body).seq });
          source.lists.groups.push(source.lists.channels.pop());
        }),
      },
    ],
  },
  {
    name: "members-only public rooms, and the identity provider",
    witnesses: ["token", "email"],
    // All other rounds keep the default of a new team, in which public rooms are readable.
    change: (team) => team.owner.ok("PATCH", "/settings", { public_rooms_readable: false }),
    losses: [
      {
        name: "the owner turns off reading without joining",
        isOutsider: true,
        isPublic: true,
        mayJoin: true,
        readers: ["session", "token"],
        hidden: CONTENTS,
      },
      {
        name: "removal from a public room that only members can read",
        isPublic: true,
        mayJoin: true,
        readers: ["session", "email"],
        hidden: CONTENTS,
        lose: (scene) => scene.request({ t: "remove", user: scene.person.id }),
      },
      {
        name: "the provider disables the reader",
        readers: ["session", "token"],
        hidden: EVERYTHING,
        prepare: signInWithSso,
        async lose(scene) {
          scene.provider.server.disabled.add("reader");
          await scene.team.owner.ok("POST", `/providers/${scene.provider.id}/sync`, {});
          await signedOut(scene);
        },
      },
      {
        name: "the provider removes the reader from the group that the room follows",
        readers: ["session"],
        hidden: ROOM,
        prepare: (scene) => followGroup(scene).then(() => signInWithSso(scene)),
        async lose({ team, provider }) {
          provider.server.accounts.reader.groups = ["staff"];
          assert.equal(await team.visitor().visit(provider, "reader"), "signed_in");
        },
      },
      {
        name: "back-channel logout",
        readers: ["session"],
        hidden: EVERYTHING,
        prepare: signInWithSso,
        lose: ({ team, provider }) => provider.server.logOut(team.cluster.url, provider.id, "reader"),
      },
      {
        name: "the reader leaves the allowed groups",
        readers: PERSON,
        hidden: EVERYTHING,
        prepare: signInWithSso,
        async lose({ team, provider }) {
          provider.server.accounts.reader.groups = ["alumni"];
          assert.equal(await team.visitor().visit(provider, "reader"), "not_admitted");
        },
      },
    ],
  },
  {
    name: "required 2FA",
    witnesses: ["token"],
    async change(team) {
      await addSecondFactor(team, team.owner);
      await team.setPolicy({ second_factor: "all" });
      await team.setPolicy({ second_factor: "admins" });
    },
    losses: [
      {
        name: "2FA is required, and the session has skipped it",
        role: "admin",
        readers: ["session"],
        hidden: EVERYTHING,
        prepare: skipSecondFactor,
      },
      {
        name: "2FA was required, and is optional again",
        readers: ["session"],
        hidden: EVERYTHING,
        prepare: skipSecondFactor,
      },
      {
        name: "2FA is required, and the account has none",
        role: "admin",
        readers: ["session"],
        hidden: EVERYTHING,
      },
    ],
  },
  {
    name: "time limits",
    witnesses: ["token"],
    async change(team) {
      await advance(team, 120);
      await team.setPolicy({ session_minutes: 60 });
      await team.setPolicy({ session_minutes: 0 });
    },
    losses: [
      { name: "a session limit that is lifted again", readers: ["session"], hidden: EVERYTHING },
      {
        name: "an expired token",
        readers: ["token"],
        hidden: EVERYTHING,
        async prepare(scene) {
          scene.person = await signUp(scene.team);
          scene.clients.token = await newToken(scene.team, scene.person, {
            until_ms: scene.team.clock.now() + DAY_MS / 24,
          });
        },
      },
    ],
  },
  {
    name: "two days later",
    witnesses: ["email", "bot"],
    async change(team) {
      await team.setPolicy({ idle_minutes: 60 });
      await advance(team, 2 * 24 * 60);
    },
    losses: [
      { name: "an idle session", readers: ["session"], hidden: EVERYTHING, lose: signedOut },
      {
        name: "retention",
        role: "owner",
        readers: ["token", "email", "bot", "webhook"],
        hidden: [...MESSAGES, ...BLOCKS, ...PERSONAL],
        async lose(scene) {
          // The jump of the clock starts a retry, which must not be in flight when the messages expire.
          const attempts = () =>
            scene.markers.sightings.filter(({ reader, kind }) => reader === "email" && kind === "queued");
          await until("the second attempt of the email", () => attempts().length > 1);
          await scene.team.owner.ok("PUT", `/rooms/${scene.room}/retention`, { days: 1 });
          await messagesExpired(scene);
          scene.clients.session = await signIn(scene.team, scene.person);
        },
      },
    ],
  },
];

/** The reader sets up 2FA on another device. @param {Scene} scene */
async function skipSecondFactor(scene) {
  scene.person = await signUp(scene.team);
  await addSecondFactor(scene.team, await signIn(scene.team, scene.person));
}
