// Starts the cluster of a feature test.

import { WEB_APP_QUERY } from "../../../support/client.mjs";
import { MovedClock } from "../../../support/moved-clock.mjs";
import { Team } from "../../../support/team.mjs";
import { assertStarts } from "./checks.mjs";

/** @typedef {Record<string, any>} Json */

// `startTeam` may run inside a test, which is too late to skip the file.
await MovedClock.requireLibrary();

export const GENERAL = { id: 1, name: "general" };

/** The base of the gateway's links. No request goes there, because `localUrl` replaces it. */
export const PUBLIC_URL = "http://chat.example.org/team";

/**
 * Starts a team with a `clock` and the owner Olga. Takes the options of `Team.start`.
 * @type {(options?: Json) => Promise<Team & {clock: MovedClock}>}
 */
export async function startTeam({ env = {}, ...options } = {}) {
  const clock = await MovedClock.create();
  const team = await Team.start({
    owner: "Olga",
    clients: { retries: true, query: WEB_APP_QUERY },
    env: (cluster) => ({
      ...clock.env,
      CHATTERBOX_GATEWAY_PUBLIC_URL: PUBLIC_URL,
      CHATTERBOX_GATEWAY_OUTGOING_NETWORKS: "127.0.0.1",
      ...(typeof env === "function" ? env(cluster) : env),
    }),
    ...options,
  });
  return Object.assign(team, { clock });
}

/** The URL at which the first gateway serves a public link. @type {(team: Team, link: string) => string} */
export function localUrl({ cluster }, link) {
  assertStarts(link, PUBLIC_URL);
  return cluster.url + link.slice(PUBLIC_URL.length);
}
