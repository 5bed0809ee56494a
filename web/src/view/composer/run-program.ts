// Runs the slash commands of other programs. Loaded on demand.

import type { Draft } from "../../composer/drafts.ts";
import type { CommandAnswer } from "../../generated/api.ts";
import { runProgramCommand } from "../../http/programs.ts";
import { allWords } from "../../i18n/on-demand/words.ts";
import { addNote } from "../../store/private-notes.ts";
import { loadCommands } from "../../store/program-commands.ts";
import type { RoomId } from "../../sync/event.ts";
import { RequestFailed } from "../../sync/history.ts";
import { announce } from "../elements/announcer.tsx";
import { tell } from "../elements/toast.tsx";

interface Run {
  room: RoomId;
  /** Of the message field. */
  place: string;
  /** The text, which is no longer in the field. */
  typed: string;
  has_files: boolean;
  draft: Draft;
}

/** Returns whether the text is a command. The command then runs without delaying later messages. */
export async function startProgram(run: Run): Promise<boolean> {
  const name = /^\/(\S+)/.exec(run.typed)?.[1]?.toLowerCase();
  try {
    const commands = await loadCommands();
    if (!commands.some((command) => command.name === name)) return false;
    if (run.has_files) refuse(run, allWords.value.commands.hasFiles);
    else void runProgram(run);
  } catch {
    // It may be a command, which others must not read.
    refuse(run, allWords.value.errors.internal);
  }
  return true;
}

function refuse({ draft, typed }: Run, reason: string): void {
  draft.write([typed, draft.text.value].filter((part) => part !== "").join("\n"));
  tell(reason, "failed");
}

async function runProgram(run: Run): Promise<void> {
  try {
    const answer = await runProgramCommand(run.room, run.typed);
    run.draft.sent();
    show(run, answer);
  } catch (error) {
    const code = error instanceof RequestFailed ? error.code : "internal";
    refuse(run, code === "not_found" ? allWords.value.programs.unknown : allWords.value.errors[code]);
  }
}

function show(run: Run, { name, emoji = "", text, failure, status, not_posted }: CommandAnswer): void {
  const { failures, notMember, onlyYou } = allWords.value.programs;
  if (failure === "unreachable") refuse(run, failures.unreachable(name));
  else if (failure !== undefined) tell(failures[failure](name, status ?? 0), "failed");
  if (text === undefined) return;
  const reason =
    not_posted === "forbidden" ? notMember(name) : not_posted && allWords.value.errors[not_posted];
  addNote({ place: run.place, name, emoji, text, ...(reason !== undefined && { reason }) });
  announce(`${name}, ${onlyYou}: ${text}`);
}
