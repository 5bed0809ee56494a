// Runs `/remind`: sets a reminder, asks back about a time that is not clear, or opens the list.

import type { Command } from "./commands.ts";
import { type NoReminder, reminderIn } from "./reminder.ts";
import { addReminder } from "../later/reminders-http.ts";
import { commandWords } from "../../core/i18n/commands/words.ts";
import { laterWords } from "../later/texts/words.ts";
import { timeWords } from "../time/texts/words.ts";
import { remindOnce } from "../later/reminding.ts";
import { showList } from "../../ui/navigation/open-list.ts";
import { tell } from "../../ui/toast.tsx";
import { errorText } from "../later/requests.ts";
import { fullTime } from "../time/time-names.ts";
import { timeQuestion } from "../time/time-question.ts";
import { perform, Refused, type Run, takeBack } from "./command-run.ts";

const LIST = /^liste?$/i;

export async function remind(run: Run, command: Command): Promise<void> {
  if (LIST.test(command.text)) return showList("later");
  const reminder = reminderIn(command.text, new Date());
  if (reminder.kind === "nothing") throw new Refused(reasonText(reminder.reason));
  if (reminder.kind === "time") return await add(command.text, reminder.text, reminder.atMs);
  const { text, ...choices } = timeQuestion(reminder.choices, laterWords.value.setReminder, (atMs) => {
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
  const atMs = await remindOnce(key, wantedMs, (cid, at_ms) => addReminder({ cid, at_ms, text })).catch(
    (error: unknown) => {
      throw new Refused(errorText(error, "reminders"));
    },
  );
  tell(laterWords.value.reminderSet(fullTime(atMs)));
}

function reasonText(reason: NoReminder): string {
  const { noSubject, forOthers, noRepeats } = commandWords.value;
  return { ...timeWords.value.reasons, no_text: noSubject, for_others: forOthers, repeats: noRepeats }[
    reason
  ];
}
