// Runs the slash commands of other programs. Loaded on demand.

import type { CommandAnswer } from "../../generated/api.ts";
import { runProgramCommand } from "../../http/programs.ts";
import { allWords } from "../../i18n/on-demand/words.ts";
import { addNote } from "../../store/private-notes.ts";
import { RequestFailed } from "../../sync/history.ts";
import { announce } from "../elements/announcer.tsx";
import { tell } from "../elements/toast.tsx";
import type { Run } from "./command-run.ts";

function refuse(run: Run, reason: string): void {
  run.restore(run.typed);
  tell(reason, "failed");
}

export async function runProgram(run: Run): Promise<void> {
  try {
    const answer = await runProgramCommand(run.room.id, run.typed);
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
