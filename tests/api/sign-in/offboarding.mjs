// Steps that the tests of OpenID Connect offboarding share.

import assert from "node:assert/strict";

import { expect } from "../../support/expect.mjs";

/** @typedef {import("../../support/team.mjs").Team} Team */
/** @typedef {import("./providers.mjs").SavedProvider} SavedProvider */

export const KEPT = { session: 200, token: 200 };
export const REVOKED = { session: 401, token: 401 };

/** Long enough for a leader change and for the retry of a failed sync. @param {() => unknown} read */
export const poll = (read) => expect.poll(read, { timeout: 120_000 });

/**
 * Signs a person in and creates an API token. `access` returns the HTTP status that each of the two gets.
 * @param {Team} team
 * @param {SavedProvider} provider
 * @param {string} login
 */
export async function signInWithToken(team, provider, login) {
  const client = team.visitor();
  assert.equal(await client.visit(provider, login), "signed_in");
  const token = await client.newToken("all");
  const headers = { authorization: `Bearer ${token}` };
  const access = async () => ({
    session: (await client.send("GET", "/me")).status,
    token: (await fetch(`${client.url}/api/v1/me`, { headers })).status,
  });
  assert.deepEqual(await access(), KEPT);
  return Object.assign(client, { access });
}

/** The provider's entry in the settings. @type {(team: Team, provider: {id: number}) => Promise<any>} */
export async function entryOf(team, { id }) {
  return (await team.settings()).providers.find((one) => one.id === id);
}

/** Runs a sync to its end. @type {(team: Team, provider: SavedProvider, body?: object) => Promise<void>} */
export async function sync(team, provider, body = {}) {
  const finished = async () => (await entryOf(team, provider)).compared_ms ?? 0;
  // Saving a provider starts a sync too.
  await poll(finished).toBeGreaterThan(0);
  const before = await finished();
  await team.owner.ok("POST", `/providers/${provider.id}/sync`, body);
  await poll(finished).toBeGreaterThan(before);
}

/** Runs a sync that must fail. @type {(team: Team, provider: SavedProvider, error: RegExp) => Promise<void>} */
export async function failSync(team, provider, error) {
  const lastError = async () => (await team.settings()).comparison_error ?? "";
  assert.doesNotMatch(await lastError(), error);
  await team.owner.ok("POST", `/providers/${provider.id}/sync`, {});
  await poll(lastError).toMatch(error);
}
