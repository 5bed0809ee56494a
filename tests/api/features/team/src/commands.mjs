// Runs commands of `chatterbox` on a team's cluster.

import { execFile } from "node:child_process";

/** @typedef {import("../../../../support/team.mjs").Team} Team */
/** @typedef {Record<string, any>} Json */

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

/** @type {(team: Team, source: import("../../../../support/exports/slack.mjs").SlackExport) => Promise<string>} */
export const exportFolder = (team, source) => source.writeFolder(team.path("slack"));

/** The report of `chatterbox import`. @type {(team: Team, args: string[], status?: number) => Promise<Json>} */
export const importReport = (team, args, status) => team.run("import", ...args, "--json").report(status);
