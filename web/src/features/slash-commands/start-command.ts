// Decides what a text that looks like a slash command is: a command of the chat, one of the team's
// programs, or a reason to ask. Loaded on demand.

import { type Command, COMMANDS, commandIn, messageOf, nearest, REPLACEABLE } from "./commands.ts";
import { COMMAND_START } from "./looks-like-command.ts";
import { commandWords } from "../../core/i18n/commands/words.ts";
import { loadCommands } from "./integration-commands.ts";
import { openDialog } from "../../ui/navigation/view-state.ts";
import { askBack, hasFiles, type Run, sendAsMessage, takeBack } from "./command-run.ts";
import type { Choice } from "../../ui/field-question.ts";
import { runCommand } from "./run-command.ts";
import { runProgram } from "./run-integration.ts";

/** Resolves once it is decided. A command then runs without delaying later messages. */
export async function startCommand(run: Run): Promise<void> {
  const text = commandWords.value;
  const command = commandIn(run.typed);
  if (command !== undefined && !REPLACEABLE.includes(command.name)) return start(run, command);

  const [head = "", typedName = ""] = COMMAND_START.exec(run.typed) ?? [];
  const name = typedName.toLowerCase();
  const rest = run.typed.slice(head.length);
  const isExact = head.startsWith("/") && !/^\S/.test(rest);
  const programs = await loadCommands().then(
    (commands) => commands.map((one) => one.name),
    () => undefined,
  );
  if (isExact && programs?.includes(name)) {
    if (hasFiles(run)) askBack(run, { text: text.hasFiles });
    else void runProgram(run);
    return;
  }
  if (command !== undefined) {
    // Without a text nothing can reach the wrong reader, so `/help` also works offline.
    if (programs !== undefined || command.text === "") return start(run, command);
    const runOwn = () => {
      takeBack(run);
      void start(run, command);
    };
    return askBack(run, { text: text.unchecked(name), choices: [{ label: text.runOwn(name), run: runOwn }] });
  }

  const near = nearest(name, [...COMMANDS, ...(programs ?? [])]);
  const choices: Choice[] = [
    sendAsMessage(run),
    { label: text.seeCommands, run: () => openDialog("help"), keepsQuestion: true },
  ];
  if (near === name && isExact) return askBack(run, { text: text.oneLine(name), choices });
  if (near !== undefined) {
    const correct = () =>
      run.draft.write(`/${near} ${run.draft.text.value.slice(head.length).replace(/^[:,?!]?\s*/, "")}`);
    choices.unshift({ label: text.instead(near), run: correct });
  }
  const reason = near === name ? text.misplaced : programs === undefined ? text.unchecked : text.unknown;
  askBack(run, { text: reason(name), choices });
}

async function start(run: Run, command: Command): Promise<void> {
  const message = messageOf(command);
  if (message === undefined) void runCommand(run, command);
  else await run.send(message, run.workspace.files.take(run.place));
}
