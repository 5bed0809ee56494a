// Checks a new poll against the server's limits, so that each error can be shown at its field.
// Tests: test/features/polls/draft.test.ts

/** The limits of proto/src/limits.rs. */
export const QUESTION_CHARS_MAX = 300;
export const OPTION_CHARS_MAX = 150;
export const OPTIONS_MIN = 2;
export const OPTIONS_MAX = 20;
export const DAYS_MAX = 366;

const DAY_MS = 86_400_000;

export interface PollDraft {
  question: string;
  /** Empty options are left out of the poll. */
  options: readonly string[];
  endsMs: number | undefined;
}

export interface Problems {
  question: "noQuestion" | "tooLong" | undefined;
  /** One entry for each option of the draft. */
  options: ("tooFew" | "tooLong" | "duplicate" | undefined)[];
  end: "past" | "tooFar" | undefined;
}

/** A pasted text may contain tabs and other control characters, which the server rejects. */
export function asLine(typed: string): string {
  return typed.replace(/\p{Cc}+/gu, " ").trim();
}

/** Undefined if the poll is valid. Expects texts that `asLine` has cleaned. */
export function problemsOf({ question, options, endsMs }: PollDraft, nowMs: number): Problems | undefined {
  let missing = OPTIONS_MIN - options.filter((option) => option !== "").length;
  const problems: Problems = { question: undefined, options: [], end: undefined };
  if (question === "") problems.question = "noQuestion";
  else if ([...question].length > QUESTION_CHARS_MAX) problems.question = "tooLong";
  problems.options = options.map((option, index) => {
    if (option === "") return missing-- > 0 ? "tooFew" : undefined;
    if ([...option].length > OPTION_CHARS_MAX) return "tooLong";
    return options.indexOf(option) < index ? "duplicate" : undefined;
  });
  if (endsMs !== undefined && endsMs <= nowMs) problems.end = "past";
  else if (endsMs !== undefined && endsMs > nowMs + DAYS_MAX * DAY_MS) problems.end = "tooFar";
  return (problems.question ?? problems.end ?? problems.options.find(Boolean)) ? problems : undefined;
}
