// Steps and assertions that several tests in this folder use.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";

import { newSecret } from "../../../support/credentials.mjs";
import { Team } from "../../../support/team.mjs";
import { eventually, until } from "../../../support/waiting.mjs";

/** @typedef {import("../../../support/client.mjs").Client} Client */
/** @typedef {import("../../../support/socket.mjs").Socket} Socket */
/** @typedef {Record<string, any>} Json */

export const GENERAL = { id: 1 };
export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
/** The gateway caches a session for 30 s, so a longer wait would not show that something else has ended it. */
export const BEFORE_CACHE_EXPIRY_MS = 25_000;

/** Starts a team whose owner is Olga. @type {typeof Team.start} */
export const startTeam = (options) => Team.start({ owner: "Olga", clients: { retries: true }, ...options });

/** Stops all processes gracefully and starts them again. @param {Team} team */
export async function restart({ cluster }) {
  await cluster.ctl("down");
  await cluster.ctl("up", "--port", String(cluster.port));
}

/** Kills all processes and starts them again. @param {Team} team */
export async function crash({ cluster }) {
  const { supervisor, processes } = await cluster.state();
  const pids = [supervisor, ...processes.map(({ pid }) => pid)];
  for (const pid of pids) process.kill(pid, "SIGKILL");
  // `up` would adopt a process that is still exiting.
  for (const pid of pids)
    await until(
      `the end of ${pid}`,
      async () => !(await readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => "")),
    );
  await cluster.ctl("up", "--port", String(cluster.port));
}

/** @type {(list: Json[], field: string) => any[]} */
export const column = (list, field) => list.map((entry) => entry[field]);

/** Compares only the fields of `expected`. @type {(actual: Json, expected: Json) => void} */
export function assertFields(actual, expected) {
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((name) => [name, actual[name]])), expected);
}

/**
 * Sends a request such as `POST /hooks`, checks its status and returns its body.
 * @type {(client: Client, status: number, route: string, body?: Json | Buffer) => Promise<any>}
 */
export async function expectStatus(client, status, route, body) {
  const reply = await client.send(...route.split(" "), body);
  assert.equal(reply.status, status, `${route} as ${client.name}: ${reply.status} ${reply.bytes}`);
  return reply.body;
}

/** The bodies of all messages, including deleted ones. @type {(client: Client, room: Json) => Promise<string[]>} */
export const bodies = async (client, room) => column(await client.messages(room), "body");

/**
 * Returns a function that reads a list without the entries that it has now, which other tests have left.
 * @type {(client: Client, path: string, list: string) => Promise<() => Promise<Json[]>>}
 */
export async function watchList(client, path, list) {
  const read = async () => (await client.ok("GET", path))[list];
  const known = new Set(column(await read(), "id"));
  return async () => (await read()).filter(({ id }) => !known.has(id));
}

/**
 * Opens a socket for the rest of a test.
 * @type {(t: import("node:test").TestContext, client: Client, options?: Json) => Promise<Socket>}
 */
export async function connect(t, client, options) {
  const socket = await client.connect(options);
  t.after(() => socket.close());
  return socket;
}

/** Waits until the gateway closes the socket as `unauthenticated`. @param {Socket} socket */
export async function expectSignedOut(socket) {
  await eventually(() => assert.ok(socket.isClosed, "the socket is still open"), BEFORE_CACHE_EXPIRY_MS);
  assert.equal(socket.raw._closeCode, 4501);
}

/** Changes the `role` of an account, or whether it is `active`. @type {(team: Team, user: Client, change: Json) => Promise<void>} */
export const changeAccount = (team, user, change) =>
  expectStatus(team.owner, 204, `PATCH /people/${user.id}`, change);

/** A client with a new access token. @type {(team: Team, user: Client, scope: string, fields?: Json) => Promise<Client>} */
export async function createToken(team, user, scope, fields) {
  const request = { name: scope, scope, secret: newSecret(), ...fields };
  return team.withToken((await expectStatus(user, 201, "POST /me/tokens", request)).token);
}

/** The entry of a token in a user's sessions. @type {(user: Client, name: string) => Promise<Json | undefined>} */
export const listedToken = async (user, name) =>
  (await user.ok("GET", "/me/sessions")).sessions.find(({ device }) => device === name);

/** A new bot, which is in no room. @type {(team: Team, name?: string, admin?: Client) => Promise<Client>} */
export async function createBot(team, name = team.newName("Bot"), admin = team.owner) {
  return team.withToken((await expectStatus(admin, 201, "POST /bots", { name, secret: newSecret() })).token);
}

/** An incoming webhook. @type {(team: Team, admin: Client, room: Json, fields?: Json) => Promise<Json>} */
export async function createHook(team, admin, room, fields) {
  const request = { name: team.newName("Hook"), room: room.id, secret: newSecret(), ...fields };
  const { id } = await expectStatus(admin, 201, "POST /hooks", request);
  return { id, name: request.name, url: `${team.cluster.url}/hooks/${request.secret}` };
}

/** Posts without a session. Returns status and body, such as `200 ok`. @type {(url: string, body: BodyInit, headers?: Json) => Promise<string>} */
export async function postRaw(url, body, headers) {
  const response = await fetch(url, { method: "POST", body, headers });
  return `${response.status} ${await response.text()}`;
}

/** @type {(url: string, payload: Json, headers?: Json) => Promise<string>} */
export const postJson = (url, payload, headers) =>
  postRaw(url, JSON.stringify(payload), { "content-type": "application/json", ...headers });

/** Calls Slack's API as its SDKs do. @type {(user: Client, method: string, body: Json) => Promise<Json>} */
export async function callSlack(user, method, body) {
  const headers = { authorization: `Bearer xoxb-${user.token}` };
  const reply = await user.http("POST", `/slack/api/${method}`, body, { headers });
  assert.equal(reply.status, 200);
  return reply.body;
}

/**
 * Checks that only an active admin may send these requests. Returns the bot that it has created.
 * @type {(team: Team, ...requests: [route: string, body?: Json][]) => Promise<Client>}
 */
export async function expectAdminOnly(team, ...requests) {
  const withRole = (role) => team.signUp(team.newName(role), { role });
  const deactivated = await withRole("admin");
  await changeAccount(team, deactivated, { active: false });
  const bot = await createBot(team);
  const callers = [await withRole("moderator"), await team.signUp(), await withRole("guest"), bot];
  for (const [route, body] of requests) {
    for (const caller of callers) await expectStatus(caller, 403, route, body);
    // A copy, because the response may clear the cookie.
    await expectStatus(deactivated.copy(), 401, route, body);
  }
  return bot;
}

/**
 * Runs a command as a user of the team's gateway would. `keepOpen`: the input does not end.
 * @type {(team: Team, command: string[], options: {env: Json, input?: string, keepOpen?: boolean}) =>
 *   Promise<{status: number | null, stdout: string, stderr: string}>}
 */
export function runAsUser(team, [program, ...args], { env, input = "", keepOpen = false }) {
  const options = { env: { ...process.env, CHATTERBOX_URL: team.cluster.url, ...env }, timeout: 60_000 };
  return new Promise((resolve, reject) => {
    const child = execFile(program, args, options, (error, stdout, stderr) =>
      child.killed ? reject(error) : resolve({ status: child.exitCode, stdout, stderr }),
    );
    // A command that rejects its arguments may exit before it reads its input.
    child.stdin.on("error", () => {}).write(input);
    if (!keepOpen) child.stdin.end();
  });
}

/** @type {(team: Team, source: import("../../../support/exports/slack.mjs").SlackExport) => Promise<string>} */
export const exportFolder = (team, source) => source.writeFolder(team.path("slack"));

/** The report of `chatterbox import`. @type {(team: Team, args: string[], status?: number) => Promise<Json>} */
export const importReport = (team, args, status) => team.run("import", ...args, "--json").report(status);
