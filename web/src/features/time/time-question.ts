// The question for a time that was half understood, for the line above a message field.

import { timeWords } from "./texts/words.ts";
import type { Question } from "../../ui/field-question.ts";
import { choiceName } from "./time-names.ts";

/** Offers the `likely` times, if any, and a dialog for another one, whose button has the text `confirm`. */
export function timeQuestion(
  likely: readonly number[],
  confirm: string,
  choose: (atMs: number) => void,
): Question {
  const text = timeWords.value;
  return {
    text: [text.reasons.no_time, text.confirm][likely.length] ?? text.which,
    choices: likely.map((atMs) => ({ label: choiceName(atMs, likely), run: () => choose(atMs) })),
    anyTime: { confirm, choose },
  };
}
