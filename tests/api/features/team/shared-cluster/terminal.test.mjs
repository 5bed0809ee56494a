// When `chatterbox chat` and `chatterbox send` create an account, and how they say so.

import assert from "node:assert/strict";
import { test } from "node:test";

import { CHATTERBOX } from "../../../../support/cluster.mjs";
import { testWith } from "../../../../support/not-run.mjs";
import { assertFields, column } from "../../src/checks.mjs";
import { bodies } from "../../src/steps.mjs";
import { GENERAL } from "../../src/team.mjs";
import { runAsUser } from "../src/commands.mjs";
import { team } from "./team.mjs";

/** Returns a function that reads the messages which #general gets from here on. */
async function watchGeneral() {
  const { length } = await bodies(team.owner, GENERAL);
  return async () => (await bodies(team.owner, GENERAL)).slice(length);
}

test("creates an account for a script and says so unless that is forbidden", async () => {
  const posted = await watchGeneral();
  const name = team.newName("Robot");
  // The input stays open, so a command that waits for an answer does not exit.
  const options = { env: { XDG_STATE_HOME: team.path("home") }, keepOpen: true };
  const send = (...args) => runAsUser(team, [CHATTERBOX, "send", "--name", name, ...args], options);

  const forbidden = await send("--no-sign-up", "zero");
  assert.notEqual(forbidden.status, 0);
  assert.match(forbidden.stderr, /no account was created/);
  const created = await send("one");
  assert.equal(created.status, 0);
  assert.ok(created.stderr.includes(`Created the account \`${name}\``), created.stderr);
  assertFields(await send("--no-sign-up", "two"), { status: 0, stderr: "" });
  assert.deepEqual(await posted(), ["one", "two"]);
});

testWith("script", "asks at a terminal and never posts a password typed after a wrong name", async () => {
  const posted = await watchGeneral();
  const env = { PROGRAM: CHATTERBOX, SHELL: "/bin/sh", XDG_STATE_HOME: team.path("home") };
  for (const [args, input, asks, creates] of [
    ["chat", "Typo\nmy password\nmy password\n", true, false],
    ["send --name Typo hello", "my password\n", true, false],
    ["send --name Asked one", "y\n", true, true],
    ["send --name Unasked --sign-up two", "", false, true],
  ]) {
    // `script` provides the terminal. The input stays open, so a command that goes on to chat does not exit.
    const command = ["script", "-qec", `"$PROGRAM" ${args}`, "/dev/null"];
    const { status, stdout } = await runAsUser(team, command, { env, input, keepOpen: true });
    const actual = [stdout.includes("[y/N]"), stdout.includes("Created the account"), status === 0];
    assert.deepEqual(actual, [asks, creates, creates], `${args}: ${stdout}`);
  }
  assert.deepEqual(await posted(), ["one", "two"]);
  const names = column(await team.owner.people(), "name").join();
  assert.ok(names.includes("Asked") && !names.includes("Typo"), names);
});
