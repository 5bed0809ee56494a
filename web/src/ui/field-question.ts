// The line above a message field, which asks or tells its writer something: an unknown command, an
// unclear time. It goes when the text changes. field-notes.tsx shows it.

import { type Signal, signal } from "@preact/signals";

import type { Draft } from "../core/store/drafts.ts";
import { announce } from "./announcer.tsx";

export interface Choice {
  label: string;
  run(): void;
  /** The question stays, because this choice only shows more. */
  keepsQuestion?: boolean;
}

export interface Question {
  text: string;
  /** Enter takes none of them, so that a second Enter decides nothing. */
  choices?: readonly Choice[];
  /** Adds the choice of any time, in a dialog whose button has the text `confirm`. */
  anyTime?: { confirm: string; choose(atMs: number): void };
}

/** `typed`: the text of the field that the question is about. */
type Asked = Signal<(Question & { typed: string }) | undefined>;

/** By draft, so that a question outlives a visit to another room, and ends with the session. */
const questions = new WeakMap<Draft, Asked>();

export function questionAt(draft: Draft): Asked {
  const asked: Asked = questions.get(draft) ?? signal(undefined);
  questions.set(draft, asked);
  return asked;
}

/** Asks about the text that is in the field, which may be empty. Replaces an earlier question. */
export function ask(draft: Draft, question: Question): void {
  questionAt(draft).value = { ...question, typed: draft.text.peek() };
  announce([question.text, ...(question.choices ?? []).map(({ label }) => label)].join(" "));
}
