// The question that a bot wants asked before one of its controls acts.

import { createPortal } from "preact/compat";

import type { BlockQuestion } from "../../generated/api.ts";
import { blockWords } from "./texts/words.ts";
import { words } from "../../core/i18n/language.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { Body } from "../message-body/message-body.tsx";

interface QuestionProps {
  question: BlockQuestion;
  bot: string;
  isDangerous?: boolean;
  answer(isConfirmed: boolean): void;
}

export function Question({ question, bot, isDangerous = false, answer }: QuestionProps) {
  const text = blockWords.value;
  // Outside of the message, whose list would take the dialog's keys and taps for its own.
  return createPortal(
    <Dialog title={question.title || text.question} close={() => answer(false)}>
      <div class="block-question" data-testid="block-question">
        <Body text={question.text} />
        {/* The bot has chosen all other words, so they could pass for the chat's own. */}
        <p class="hint">{text.askedBy(bot)}</p>
        <div class="dialog-actions">
          <button type="button" class="button" data-autofocus onClick={() => answer(false)}>
            {question.deny || words.value.cancel}
          </button>
          <button
            type="button"
            class={isDangerous ? "button button-danger" : "button button-primary"}
            data-testid="confirm"
            // The second click of a double click was meant for the control that asks.
            onClick={({ detail }) => detail < 2 && answer(true)}
          >
            {question.confirm || text.confirm}
          </button>
        </div>
      </div>
    </Dialog>,
    document.body,
  );
}
