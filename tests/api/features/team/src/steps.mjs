// Requests that several tests of the team features send.

import { newSecret } from "../../../../support/credentials.mjs";
import { column, expectStatus } from "../../src/checks.mjs";

/** @typedef {import("../../../../support/client.mjs").Client} Client */
/** @typedef {import("../../../../support/team.mjs").Team} Team */
/** @typedef {Record<string, any>} Json */

/**
 * Returns a function that reads a list without the entries that it has now, which other tests have left.
 * @type {(client: Client, path: string, list: string) => Promise<() => Promise<Json[]>>}
 */
export async function watchList(client, path, list) {
  const read = async () => (await client.ok("GET", path))[list];
  const known = new Set(column(await read(), "id"));
  return async () => (await read()).filter(({ id }) => !known.has(id));
}

/** The entry of a token in a user's sessions. @type {(user: Client, name: string) => Promise<Json | undefined>} */
export const listedToken = async (user, name) =>
  (await user.ok("GET", "/me/sessions")).sessions.find(({ device }) => device === name);

/** An incoming webhook. @type {(team: Team, admin: Client, room: Json, fields?: Json) => Promise<Json>} */
export async function createHook(team, admin, room, fields) {
  const request = { name: team.newName("Hook"), room: room.id, secret: newSecret(), ...fields };
  const { id } = await expectStatus(admin, 201, "POST /hooks", request);
  return { id, name: request.name, url: `${team.cluster.url}/hooks/${request.secret}` };
}
