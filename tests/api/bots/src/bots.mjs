// Creates the people, bots and rooms of a test. Their names are unique, so tests can share a team.

import assert from "node:assert/strict";

import { Team } from "../../../support/team.mjs";
import { eventually } from "../../../support/waiting.mjs";
import { slackId } from "./ids.mjs";
import { SlackClient } from "./slack-client.mjs";

/** People use the last gateway and bots use the first, so their traffic crosses both. */
export async function startTeam(options) {
  const own = (cluster) => (typeof options?.env === "function" ? options.env(cluster) : options?.env);
  const env = (cluster) => ({ CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1/32", ...own(cluster) });
  const team = await Team.start({ ...options, env, owner: null });
  team.owner = await newPerson(team);
  return team;
}

/** A connected client. `user` is its Slack id. */
export async function newPerson(team, url = team.cluster.urls.at(-1)) {
  const person = await team.signUp(team.newName("Person"), { url });
  person.user = slackId("U", person.id);
  return person.stayConnected();
}

/** A client with the token of a new bot, and the bot's `name` and its ids: `id`, `user` and `botId`. */
export async function newBot(team) {
  const name = team.newName("Bot");
  const token = await team.owner.newBot(name);
  assert.match(token, /^[a-z0-9]{43}$/i, "Apprise rejects a token with an underscore");
  const { id } = await eventually(() => botEntry(team, { name }));
  const ids = { id, user: slackId("U", id), botId: slackId("B", id) };
  return Object.assign(new SlackClient(team.cluster.url, token), { name, ...ids });
}

/** What admins see of a bot. */
export async function botEntry(team, { name }) {
  const entry = (await team.owner.ok("GET", "/bots")).bots.find((bot) => bot.name === name);
  if (entry === undefined) throw new Error(`${name} is not listed`);
  return entry;
}

/** The kinds of trouble that admins see of a bot. */
export async function troublesOf(team, bot) {
  return ((await botEntry(team, bot)).troubles ?? []).map(({ kind }) => kind);
}

export function deactivate(team, bot) {
  return team.owner.ok("PATCH", `/people/${bot.id}`, { active: false });
}

/** A client with a new personal access token. */
export async function personalClient(team, person, scope) {
  return new SlackClient(team.cluster.url, await person.newToken(scope));
}

/** `commands` are names. */
export function configure(team, bot, { commands = [], ...settings }) {
  const entries = commands.map((name) => ({ name, description: `Runs ${name}` }));
  return team.owner.ok("PUT", `/bots/${bot.id}`, { cid: undefined, commands: entries, ...settings });
}

/** Replaces the bot's URLs, and returns its secrets. */
export function setUrls(team, bot, urls) {
  return team.owner.ok("PUT", `/bots/${bot.id}/urls`, { cid: undefined, ...urls });
}

/** Replaces the bot's permissions. @param {string[]} permissions */
export function permit(team, bot, permissions) {
  return team.owner.ok("PUT", `/bots/${bot.id}/permissions`, { permissions });
}

/** A new room of the owner with these people and bots. */
export async function newRoom(team, members, fields) {
  const room = await team.owner.create(team.newName("room"), { members, ...fields });
  return { ...room, channel: slackId("C", room.id) };
}

/** A new bot in a new room. */
export async function botInRoom(team, ...others) {
  const bot = await newBot(team);
  const room = await newRoom(team, [bot, ...others]);
  return { bot, room, channel: room.channel };
}
