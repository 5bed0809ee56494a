// Runs an app on one of Slack's SDKs, which gets nothing but environment variables.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import path from "node:path";
import { createInterface } from "node:readline";

import { reservePorts } from "../../../support/cluster.mjs";
import { eventually } from "../../../support/waiting.mjs";
import { botEntry, setUrls } from "./bots.mjs";
import { PYTHON } from "./python.mjs";

const SUITE = path.resolve(import.meta.dirname, "..");

export const SDKS = [
  { name: "Bolt for Python", extension: "py" },
  { name: "Bolt for JavaScript", extension: "mjs" },
];

/** Each SDK in Socket Mode and in HTTP mode. */
export const MODES = SDKS.flatMap((sdk) => [sdk, { ...sdk, name: `${sdk.name} over HTTP`, isHttp: true }]);

/** Gives the bot a request URL, so that its apps start in HTTP mode. Returns the bot. */
export async function useHttp(team, bot, urls) {
  const port = await reservePorts();
  const url = `http://127.0.0.1:${port}/slack/events`;
  const secrets = await setUrls(team, bot, { events: url, interactions: url, commands: url, ...urls });
  return Object.assign(bot, { port, secrets });
}

/** Node.js looks for packages beside a file, and the examples of the manual have none there. */
const command = (file) =>
  file.endsWith(".py")
    ? [PYTHON, ["-u", file]]
    : [process.execPath, ["--input-type=module", "--eval", readFileSync(file, "utf8")]];

export class BoltProcess {
  /** The lines of its output that are JSON objects. */
  records = [];
  /** Its other lines. */
  log = [];

  /** Returns once the app is connected or listens. It is killed at the end of the test. `file`: from tests/api/bots. */
  static async start(t, team, bot, file) {
    // Without this address an SDK would call Slack.
    assert.match(bot.api, /^http:\/\/localhost:\d+\/slack\/api\/$/);
    const env = {
      SLACK_API_URL: bot.api,
      SLACK_BOT_TOKEN: `xoxb-${bot.token}`,
      ...(bot.secrets
        ? { SLACK_SIGNING_SECRET: bot.secrets.signing_secret, PORT: bot.port }
        : { SLACK_APP_TOKEN: `xapp-${bot.token}` }),
    };
    return BoltProcess.spawn(t, team, bot, ...command(path.resolve(SUITE, file)), { cwd: SUITE, env });
  }

  /** As `start`, for any program. The caller must have configured it with the cluster's URL. */
  static async spawn(t, team, bot, program, args, options) {
    const before = (await botEntry(team, bot)).socket_opened_ms;
    const app = new BoltProcess();
    app.child = spawn(program, args, options);
    app.ended = once(app.child, "close");
    for (const input of [app.child.stdout, app.child.stderr]) {
      createInterface({ input }).on("line", (line) => {
        if (line.startsWith('{"')) app.records.push(JSON.parse(line));
        else app.log.push(line);
      });
    }
    t.after(async () => {
      await app.kill();
      for (const line of app.log.filter((one) => /error|exception|failed/i.test(one))) t.diagnostic(line);
    });
    await eventually(async () => {
      const log = app.log.join("\n");
      if (bot.secrets) assert.deepEqual(await team.owner.ok("POST", `/bots/${bot.id}/urls/verify`), {}, log);
      else assert.notEqual((await botEntry(team, bot)).socket_opened_ms, before, log);
    });
    return app;
  }

  async kill() {
    this.child.kill("SIGKILL");
    await this.ended;
  }
}
