// Steps that the tests of both the team features and the delivery features use.

import { newSecret } from "../../../support/credentials.mjs";
import { SlackClient } from "../../bots/src/slack-client.mjs";
import { column, expectStatus } from "./checks.mjs";
import { GENERAL } from "./team.mjs";

/** @typedef {import("../../../support/client.mjs").Client} Client */
/** @typedef {import("../../../support/socket.mjs").Socket} Socket */
/** @typedef {import("../../../support/team.mjs").Team} Team */
/** @typedef {Record<string, any>} Json */

/** The bodies of all messages, including deleted ones. @type {(client: Client, room: Json) => Promise<string[]>} */
export const bodies = async (client, room) => column(await client.messages(room), "body");

/**
 * Opens a socket for the rest of a test.
 * @type {(t: import("node:test").TestContext, client: Client, options?: Json) => Promise<Socket>}
 */
export async function connect(t, client, options) {
  const socket = await client.connect(options);
  t.after(() => socket.close());
  return socket;
}

/** Changes the `role` of an account, or whether it is `active`. @type {(team: Team, user: Client, change: Json) => Promise<void>} */
export const changeAccount = (team, user, change) => team.changeAccount(user, change);

/** A client with a new access token. @type {(team: Team, user: Client, scope: string, fields?: Json) => Promise<Client>} */
export async function createToken(team, user, scope, fields) {
  const request = { name: scope, scope, secret: newSecret(), ...fields };
  return team.withToken((await expectStatus(user, 201, "POST /me/tokens", request)).token);
}

/** A new bot, which is in no room. @type {(team: Team, name?: string, admin?: Client) => Promise<Client>} */
export async function createBot(team, name = team.newName("Bot"), admin = team.owner) {
  return team.withToken((await expectStatus(admin, 201, "POST /bots", { name, secret: newSecret() })).token);
}

/** Posts without a session. Returns status and body, such as `200 ok`. @type {(url: string, body: BodyInit, headers?: Json) => Promise<string>} */
export async function postRaw(url, body, headers) {
  const response = await fetch(url, { method: "POST", body, headers });
  return `${response.status} ${await response.text()}`;
}

/** @type {(url: string, payload: Json, headers?: Json) => Promise<string>} */
export const postJson = (url, payload, headers) =>
  postRaw(url, JSON.stringify(payload), { "content-type": "application/json", ...headers });

/** Slack's API with this user's token. @param {Client} user */
export const slackApi = ({ url, token }) => new SlackClient(url, `xoxb-${token}`);

/**
 * Checks that only an active admin may send these requests. The other users are members of `room`, so that
 * only their role can be the reason for an error. Returns the bot that it has created.
 * @type {(team: Team, room: Json, ...requests: [route: string, body?: Json][]) => Promise<Client>}
 */
export async function expectAdminOnly(team, room, ...requests) {
  const withRole = async (role) => {
    const user = await team.signUp(team.newName(role));
    if (room.id !== GENERAL.id) await team.owner.request({ t: "invite", room: room.id, user: user.id });
    if (role !== "member") await changeAccount(team, user, { role });
    return user;
  };
  const deactivated = await withRole("admin");
  await changeAccount(team, deactivated, { active: false });
  const bot = await createBot(team);
  const callers = [await withRole("moderator"), await withRole("member"), await withRole("guest"), bot];
  for (const [route, body] of requests) {
    for (const caller of callers) await expectStatus(caller, 403, route, body);
    // A copy, because the response may clear the cookie.
    await expectStatus(deactivated.copy(), 401, route, body);
  }
  return bot;
}
