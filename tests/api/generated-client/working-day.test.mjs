// Generates a Python client from the description that the gateway serves, and runs working_day.py with it.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdir, readFile } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";

import { Team } from "../../support/team.mjs";

const run = promisify(execFile);
const BIN = path.resolve(import.meta.dirname, "../../../target/openapi-client-venv/bin");

test("a generated client does a working day without a WebSocket", async (t) => {
  const team = await Team.start({ t });
  const [ann, ben] = [await team.signUp("Ann"), await team.signUp("Ben")];
  const api = `${team.cluster.url}/api/v1`;
  const output = path.join(team.path("client"), "chatterbox");
  await mkdir(path.dirname(output));
  const generate = ["generate", "--url", `${api}/openapi.json`, "--meta", "none", "--output-path", output];
  await run(path.join(BIN, "openapi-python-client"), generate);

  const tokens = [await ann.newToken("write"), await ben.newToken("write")];
  const env = { ...process.env, PYTHONPATH: path.dirname(output) };
  const script = path.join(import.meta.dirname, "working_day.py");
  const { stdout } = await run(path.join(BIN, "python"), [script, api, ...tokens], { env });
  assert.deepEqual(await ann.texts({ id: Number(stdout) }), [
    "The plan, @Ben",
    "Agreed",
    "📊 When?\n\n1. May\n2. June",
  ]);
});

test("only text has an untyped body, because OpenAPI Generator decodes such a body", async () => {
  const description = path.resolve(import.meta.dirname, "../../../services/gateway/src/openapi.json");
  const untyped = (await readFile(description, "utf8")).matchAll(/"([^"]+)": \{\s*"schema": \{\}/g);
  for (const [, type] of untyped) assert.match(type, /^text\/|json$|urlencoded$/);
});
