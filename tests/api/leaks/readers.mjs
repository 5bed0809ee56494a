// The accounts, credentials and sockets that the leak test reads with.

import { newSecret, PASSWORD } from "../../support/credentials.mjs";
import { totpCode } from "../../support/totp.mjs";

/** @typedef {Record<string, any>} Json */
/** @typedef {import("../../support/client.mjs").Client} Client */
/** @typedef {import("../../support/team.mjs").Team} Team */
/** @typedef {Client & {id: number, name: string}} Account */

/**
 * Turns a session cookie into a bearer token. Signing out deletes the cookie, but the probes must keep using the session.
 * @type {(team: Team, browser: Client) => Promise<Account>}
 */
export const sessionOf = (team, browser) => team.withToken(browser.cookies.get("chatterbox_session"));

/** @type {(team: Team, name?: string) => Promise<Account>} */
export const signUp = async (team, name) => sessionOf(team, await team.signUp(name));

/** @type {(team: Team, name: string) => Promise<Account>} */
export const claim = async (team, name) => sessionOf(team, await team.claim(name));

/** @type {(team: Team, account: Account) => Promise<Account>} */
export async function signIn(team, { name }) {
  const browser = team.visitor();
  await browser.ok("POST", "/sign-in", { name, password: PASSWORD });
  return sessionOf(team, browser);
}

/** @type {(team: Team, creator: Client, fields?: Json) => Promise<Account>} */
export const newToken = async (team, creator, fields) =>
  team.withToken(await creator.newToken("all", fields));

/** @type {(team: Team, creator: Client) => Promise<Account>} */
export const newBot = async (team, creator) => team.withToken(await creator.newBot(team.newName("bot")));

export const BOT_PERMISSIONS = [
  "public_rooms",
  "people",
  "email_addresses",
  "manage_rooms",
  "notify_everyone",
];

/** @param {Client} client */
export const isAccepted = async (client) => (await client.send("GET", "/team")).status === 200;

/**
 * Connects as an idle device, because active users get neither push notifications nor email.
 * @type {(client: Client, onText?: (text: string) => void, start?: Json) => ReturnType<Client["connect"]>}
 */
export const connectIdle = (client, onText, start) =>
  client.connect({ onText, start: { changes: true, ...start }, away: true });

/** @param {Client} device */
export async function addSecondFactor(team, device) {
  const { key, state } = await device.ok("POST", "/me/totp-secret");
  await device.ok("PUT", "/me/totp", { state, secret: newSecret(), code: totpCode(key, team.clock.now()) });
}
