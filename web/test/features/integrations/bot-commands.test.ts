// The form of a bot's slash commands names the row of each mistake.

import assert from "node:assert/strict";
import test from "node:test";

import { checkCommands } from "../../../src/features/integrations/bot-commands.ts";

test("takes names as they are typed, and leaves out empty rows", () => {
  const typed = [
    { name: " /Deploy ", description: " Ships a service " },
    { name: "/", description: "" },
    { name: "help", description: "", should_escape: true },
  ];
  assert.deepEqual(checkCommands(typed), {
    commands: [
      { name: "deploy", description: "Ships a service" },
      { name: "help", description: "", should_escape: true },
    ],
    mistakes: [undefined, undefined, undefined],
  });
});

test("finds each kind of mistake in its row", () => {
  const names = ["x".repeat(32), "", "two words", "größe", "x".repeat(33), "/remind", "go", "/GO"];
  assert.deepEqual(checkCommands(names.map((name) => ({ name, description: "text" }))).mistakes, [
    undefined,
    "missing",
    "invalid",
    "invalid",
    "invalid",
    "built_in",
    undefined,
    "twice",
  ]);
});
