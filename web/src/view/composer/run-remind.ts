// Runs `/remind`, and asks back about a time that is not clear.

import type { Command } from "../../composer/commands.ts";
import { type NoReminder, reminderIn } from "../../composer/reminder.ts";
import { addReminder } from "../../http/reminders.ts";
import { commandWords } from "../../i18n/commands/words.ts";
import { words } from "../../i18n/language.ts";
import { timeWords } from "../../i18n/time/words.ts";
import { newCid } from "../../store/session.ts";
import type { Cid } from "../../sync/event.ts";
import { RequestFailed } from "../../sync/history.ts";
import { tell } from "../elements/toast.tsx";
import { fullTime } from "../time/time-names.ts";
import { timeQuestion } from "../time/time-question.ts";
import { explained, perform, Refused, type Run, takeBack } from "./command-run.ts";

/** Reminders without an answer, which may exist: a retry must not add a second one. */
const unanswered = new Map<string, { cid: Cid; atMs: number }>();

export async function remind(run: Run, command: Command): Promise<void> {
  const reminder = reminderIn(command.text, new Date());
  if (reminder.kind === "nothing") throw new Refused(reasonText(reminder.reason));
  if (reminder.kind === "time") return await add(command.text, reminder.text, reminder.atMs);
  const { text, ...choices } = timeQuestion(reminder.choices, commandWords.value.remindMe, (atMs) => {
    takeBack(run);
    void perform(run, async () => {
      // The question may have stood there for a while.
      if (atMs <= Date.now()) throw new Refused(reasonText("past"));
      await add(`${atMs} ${command.text}`, reminder.text, atMs);
    });
  });
  throw new Refused(text, choices);
}

/** `key`: the same for a retry. */
async function add(key: string, text: string, wantedMs: number): Promise<void> {
  const earlier = unanswered.get(key);
  // A retry of `in 10 minutes` confirms the time that the first request may have stored.
  const { cid, atMs } = earlier && earlier.atMs > Date.now() ? earlier : { cid: newCid(), atMs: wantedMs };
  unanswered.set(key, { cid, atMs });
  const request = addReminder({ cid, at_ms: atMs, text }).catch((error: unknown) => {
    if (error instanceof RequestFailed && !error.temporary) unanswered.delete(key);
    throw error;
  });
  // A server of an earlier version does not know the route.
  await explained(request, { not_found: words.value.errors.internal });
  unanswered.delete(key);
  tell(commandWords.value.reminderSet(fullTime(atMs)));
}

function reasonText(reason: NoReminder): string {
  const { noSubject, forOthers, noRepeats } = commandWords.value;
  return { ...timeWords.value.reasons, no_text: noSubject, for_others: forOthers, repeats: noRepeats }[
    reason
  ];
}
