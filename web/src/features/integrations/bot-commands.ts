// The slash commands of a bot as an admin types them. Tests: test/features/integrations/bot-commands.test.ts

import { COMMANDS, REPLACEABLE } from "../slash-commands/commands.ts";
import type { CommandEntry } from "../../generated/api.ts";

/** As in proto/src/limits.rs. */
export const COMMANDS_MAX = 25;
export const DESCRIPTION_CHARS_MAX = 100;
const NAME = /^[a-z0-9_-]{1,32}$/;

const BUILT_IN: readonly string[] = COMMANDS.filter((name) => !REPLACEABLE.includes(name));

export type CommandMistake = "missing" | "invalid" | "built_in" | "twice";

interface Checked {
  /** Without the empty rows. */
  commands: CommandEntry[];
  /** One for each typed row. The gateway would refuse the list without naming the row. */
  mistakes: (CommandMistake | undefined)[];
}

export function checkCommands(typed: readonly CommandEntry[]): Checked {
  const commands: CommandEntry[] = [];
  const mistakes = typed.map((row): CommandMistake | undefined => {
    const name = row.name.trim().replace(/^\//, "").toLowerCase();
    const description = row.description.trim();
    if (name === "") return description === "" ? undefined : "missing";
    if (!NAME.test(name)) return "invalid";
    if (BUILT_IN.includes(name)) return "built_in";
    if (commands.some((earlier) => earlier.name === name)) return "twice";
    commands.push({ name, description, ...(row.should_escape && { should_escape: true }) });
    return undefined;
  });
  return { commands, mistakes };
}
