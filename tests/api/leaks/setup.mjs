// Starts the team of a leak test, with a movable clock and the servers that the gateway calls.

import { runImport } from "../../support/exports/steps.mjs";
import { MovedClock } from "../../support/moved-clock.mjs";
import { OpenIdProvider } from "../../support/servers/openid-provider.mjs";
import { Team } from "../../support/team.mjs";
import { until } from "../../support/waiting.mjs";
import { connectIdle, newBot, newToken, signIn, signUp } from "./readers.mjs";
import { Receivers } from "./receivers.mjs";
import { listOperations } from "./surface.mjs";

/** @typedef {Record<string, any>} Json */

const SETTINGS = {
  OUTGOING_NETWORKS: "127.0.0.1/32",
  LINK_PREVIEW_NETWORKS: "127.0.0.1/32",
  MAIL_FROM: "Chat <chat@example.org>",
  MAIL_AFTER_MINUTES: "0",
  MAIL_HOURS: "0",
  STALL_TIMEOUT_MS: "300000",
  // A rate limit would make a probe look rejected.
  SIGN_UPS_PER_SECOND: "100000",
  REQUESTS_PER_SECOND_ADDRESS: "100000",
};

/** @param {import("node:test").TestContext} t */
export async function startTeam(t) {
  const clock = await MovedClock.create();
  const receivers = await Receivers.start();
  t.after(() => receivers.stop());
  const env = ({ url }) => {
    const settings = Object.entries({ ...SETTINGS, PUBLIC_URL: url, SMTP_URL: receivers.mail.url });
    const variables = settings.map(([name, value]) => [`CHATTERBOX_GATEWAY_${name}`, value]);
    return { ...clock.env, ...Object.fromEntries(variables) };
  };
  // Status 503 says nothing about access, so the clients retry.
  const team = await Team.start({ t, env, clients: { retries: true } });
  Object.assign(team, { clock, receivers });
  // Tokens outlive the sign-in policies.
  team.token = await newToken(team, team.owner);
  team.socket = await connectIdle(team.token);
  team.operations = await listOperations(team.token);
  team.bystander = await signUp(team);
  team.group = (
    await team.owner.ok("POST", "/groups", { name: "bystanders", members: [team.bystander.id] })
  ).id;
  team.poster = await newBot(team, team.owner);
  const shortcuts = [{ name: "probe", callback_id: "probe", type: "message" }];
  await team.owner.ok("PUT", `/bots/${team.poster.id}`, { home: true, shortcuts });
  // Another bot, because the probes replace the poster's URLs.
  const installable = await newBot(team, team.owner);
  const urls = { redirects: ["https://bot.example.org/"] };
  team.clientId = (await team.owner.ok("PUT", `/bots/${installable.id}/urls`, urls)).client_id;
  await team.owner.ok("PUT", "/link-previews", { enabled: true });
  // The first request for the push key starts push.
  await team.owner.ok("GET", "/me/notifications");
  return team;
}

/** Moves the clock, and signs the owner in again. @param {number} minutes */
export async function advance(team, minutes) {
  team.clock.advance(minutes);
  team.owner = await signIn(team, team.owner);
}

/**
 * Speeds the clock up while the test waits for jobs. A large step would expire the gateway's lease on them, and so
 * discard its queues.
 * @param {Promise<unknown>} waiting
 */
export function fastForward(team, waiting) {
  const ticks = setInterval(() => team.clock.advance(1 / 120), 200);
  return waiting.finally(() => clearInterval(ticks));
}

/** Adds an OpenID Connect provider. @type {(team: Team, settings: Json) => Promise<{id: number, server: OpenIdProvider}>} */
export async function addProvider(team, settings) {
  const server = await OpenIdProvider.start({ algorithm: "ES256" });
  team.onStop(() => server.stop());
  server.allow(team.cluster.url);
  const name = team.newName("provider");
  await team.owner.ok("POST", "/providers", { provider: server.settings({ name, ...settings }) });
  const { providers } = await team.owner.ok("GET", "/sign-in/methods");
  return { id: providers.find((one) => one.name === name).id, server };
}

/** Imports run one at a time. @type {(team: Team, source: import("../../support/exports/steps.mjs").Source) => Promise<void>} */
export function queueImport(team, source) {
  team.lastImport = Promise.resolve(team.lastImport).then(async () => {
    await runImport(team, source);
    await catchUp(team);
  });
  return team.lastImport;
}

/** Waits until the gateway has followed the log past every change so far. */
export async function catchUp(team) {
  const { slot } = await team.socket.request({ t: "topic", room: 1, topic: team.newName("topic") });
  await until("the gateway to follow the log", async () => (await team.socket.ping()).head_slot >= slot);
}
