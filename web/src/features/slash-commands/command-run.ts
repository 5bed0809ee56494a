// What all slash commands share: the field that they come from, and how they return to it.
//
// The field is empty while a command runs. If it is refused, its text returns to the field, with the
// reason above it, so that it can be corrected.

import type { RefObject } from "preact";

import type { Draft } from "../../core/store/drafts.ts";
import type { ErrorCode } from "../../generated/api.ts";
import { commandWords } from "../../core/i18n/commands/words.ts";
import { reasonOf } from "../../ui/attempt.ts";
import type { SentFile } from "../../core/outbox/storage.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { Seq } from "../../core/protocol/event.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { RequestCancelled } from "../../core/sync/requests.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { tell } from "../../ui/toast.tsx";
import { ask, type Choice, type Question } from "../../ui/field-question.ts";

export interface Run {
  /** All that was in the field. */
  typed: string;
  workspace: Workspace;
  room: RoomSync;
  /** The first message of the thread that the command was written in. */
  thread: Seq | undefined;
  place: string;
  draft: Draft;
  /** Empty once the user has left the room or the thread. */
  field: RefObject<HTMLElement | null>;
  restore(text: string): void;
  /** Sends a message where the command was written. */
  send(body: string, files: readonly SentFile[]): Promise<void>;
}

/** Ends a command with a reason in the user's language, and perhaps with choices. */
export class Refused extends Error {
  readonly question: Question;

  constructor(text: string, more: Omit<Question, "text"> = {}) {
    super(text);
    this.question = { text, ...more };
  }
}

export function hasFiles({ workspace, place }: Run): boolean {
  return workspace.attachments.peek().some((one) => one.place === place);
}

/** Returns the command to the field, with a question about it. */
export function askBack(run: Run, question: Question): void {
  run.restore(run.typed);
  ask(run.draft, question);
  if (run.field.current === null) tell(question.text, "failed");
}

/** Runs the work of a command that has left the field. */
export async function perform(run: Run, work: () => Promise<void> | void): Promise<void> {
  try {
    if (hasFiles(run)) throw new Refused(commandWords.value.hasFiles);
    await work();
    run.draft.sent();
  } catch (error) {
    if (error instanceof RequestCancelled) run.restore(run.typed);
    else if (error instanceof Refused) askBack(run, error.question);
    else askBack(run, { text: reasonOf(error) });
  }
}

/** For a choice of a question: takes the command out of the field again, and keeps what follows it. */
export function takeBack({ draft, typed }: Run): void {
  const rest = draft.text.value.slice(typed.length).replace(/^\n/, "");
  if (rest === "") draft.reset();
  else draft.write(rest);
}

export function sendAsMessage(run: Run): Choice {
  return {
    label: commandWords.value.sendAsMessage,
    run: () => {
      takeBack(run);
      void run.send(run.typed.trim(), run.workspace.files.take(run.place));
    },
  };
}

/** `texts`: replace the general message of an error. */
export async function explained(request: Promise<unknown>, texts: Partial<Record<ErrorCode, string>>) {
  try {
    await request;
  } catch (error) {
    const text = error instanceof RequestFailed ? texts[error.code] : undefined;
    throw text === undefined ? error : new Refused(text);
  }
}
