// Steps that the tests of identity providers and LDAP servers share.

import assert from "node:assert/strict";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";

import { PASSWORD } from "../../support/credentials.mjs";
import { Team } from "../../support/team.mjs";
import { entryOf, poll } from "./offboarding.mjs";

/** @typedef {Record<string, any>} Json */
/** @typedef {{settings: (changes?: Json) => Json}} Server An `OpenIdProvider` or a `Directory`. */
/** @typedef {{id: number, server: Server, save: (changes?: Json) => Promise<void>}} SavedProvider */

/** Starts a team that records responses and writes debug logs, for `checkHidden`. @param {Json} [options] */
export function startTeam({ env, ...options } = {}) {
  return Team.start({
    ...options,
    mail: true,
    clients: { received: [] },
    env: { RUST_LOG: "debug,h2=info", ...env },
  });
}

/**
 * The whole response to a sign-in, except for the two headers that depend on the time.
 * @type {(team: Team, name: string, password: string) => Promise<Json>}
 */
export async function signInResponse(team, name, password) {
  const response = await team.visitor().send("POST", "/sign-in", { name, password });
  return { ...response, headers: { ...response.headers, date: "", "x-ratelimit-reset": "" } };
}

/**
 * Adds a provider until the end of the test. `save` replaces its changes of the default settings.
 * @type {(team: Team, t: import("node:test").TestContext, server: Server, changes?: Json) => Promise<SavedProvider>}
 */
export async function addProvider(team, t, server, changes) {
  const provider = server.settings(changes);
  await team.owner.ok("POST", "/providers", { provider });
  const id = Math.max(...(await team.settings()).providers.map((one) => one.id));
  t.after(() => team.owner.ok("DELETE", `/providers/${id}`));
  // A new provider is synced at once. A late sync would recheck the people whom the test signs in.
  if (provider.enabled && provider.openid && provider.openid.recheck_minutes !== 0) {
    await poll(async () => (await entryOf(team, { id })).compared_ms).toBeDefined();
  }
  const save = (/** @type {Json} */ to) =>
    team.owner.ok("PUT", `/providers/${id}`, { provider: server.settings(to) });
  return { id, server, save };
}

/** The names of the members of a group of the chat, sorted. @param {number} id */
export async function groupMembers(team, id) {
  const { members } = (await team.owner.ok("GET", "/groups")).groups.find((one) => one.id === id);
  const people = (await team.owner.people()).filter((one) => members.includes(one.id));
  return people.map((one) => one.name).sort();
}

/**
 * Tests settings. Returns the problem of each step, or `ok`, and the details.
 * @param {Json} provider
 * @param {{id?: number, person?: string}} [more]
 * @returns {Promise<{steps: Record<string, string>, details: Record<string, string>}>}
 */
export async function diagnose(team, provider, more, client = team.owner) {
  const { checks } = await client.ok("POST", "/providers/test", { provider, ...more });
  return {
    steps: Object.fromEntries(checks.map((check) => [check.step, check.problem ?? "ok"])),
    details: Object.fromEntries(checks.map((check) => [check.step, check.detail])),
  };
}

/** Fails if one of these is in an answer so far, the audit log, or any log. @param {string[]} secrets */
export async function checkHidden(team, secrets) {
  const folder = path.join(team.cluster.data, "logs");
  const logs = (await readdir(folder)).map((file) => readFile(path.join(folder, file), "utf8"));
  const places = {
    "the audit log": await team.owner.ok("GET", "/audit.csv"),
    "an answer": team.owner.received.join("\n"),
    "a log": (await Promise.all(logs)).join("\n"),
    "the replicated log": await team.cluster.ctl("log", "r1"),
  };
  for (const [place, text] of Object.entries(places)) {
    assert.notEqual(text.trim(), "", `${place} is empty`);
    for (const secret of [PASSWORD, ...secrets]) assert.ok(!text.includes(secret), `${place} has ${secret}`);
  }
}
