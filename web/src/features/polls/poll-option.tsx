// One option of a poll, with its bar and its radio button or checkbox.

import { language } from "../../core/i18n/language.ts";
import { directionOf } from "../../core/markdown/direction.ts";
import { CheckIcon } from "../../ui/icons.tsx";
import { Line } from "../message-body/message-body.tsx";
import { pollWords } from "./texts/words.ts";

interface Control {
  type: "radio" | "checkbox";
  name: string;
  isDisabled: boolean;
  choose(isChosen: boolean): void;
}

interface PollOptionProps {
  text: string;
  count: number;
  /** The part of the voters who chose this option, from 0 to 1. */
  share: number;
  isChosen: boolean;
  isWinner: boolean;
  /** Undefined if the user cannot vote. */
  control: Control | undefined;
}

export function PollOption({ text, count, share, isChosen, isWinner, control }: PollOptionProps) {
  const { votes, yourVote } = pollWords.value.card;
  const Row = control === undefined ? "div" : "label";
  return (
    <Row class="poll-option" data-testid="poll-option" data-chosen={isChosen} data-winner={isWinner}>
      {control !== undefined && (
        <input
          type={control.type}
          name={control.name}
          checked={isChosen}
          // Not `disabled`, which would drop the focus when the connection is lost.
          aria-disabled={control.isDisabled}
          onClick={(event) => control.isDisabled && event.preventDefault()}
          onChange={({ currentTarget }) => control.isDisabled || control.choose(currentTarget.checked)}
        />
      )}
      <span class="poll-option-text">
        <span dir={directionOf(text) ?? "auto"}>
          <Line text={text} />
        </span>
      </span>
      {control === undefined && isChosen && (
        <span class="poll-own" role="img" aria-label={yourVote} title={yourVote}>
          <CheckIcon />
        </span>
      )}
      <span class="hidden-visually">{`, ${votes(count)}, `}</span>
      <span class="poll-count" data-testid="poll-count" aria-hidden="true">
        {count.toLocaleString(language.value)}
      </span>
      <span class="poll-share" data-testid="poll-share">
        {share.toLocaleString(language.value, { style: "percent" })}
      </span>
      <span class="poll-bar" style={{ "--share": `${share * 100}%` }} />
    </Row>
  );
}

const STEPS: Record<string, number> = { ArrowUp: -1, ArrowLeft: -1, ArrowDown: 1, ArrowRight: 1 };

/** The arrow keys only move the focus. In a native radio group, they would vote for each option on the way. */
export function stepOption(event: KeyboardEvent): void {
  const step = STEPS[event.key];
  if (step === undefined || event.altKey || !(event.target instanceof HTMLInputElement)) return;
  event.preventDefault();
  // The history would move the focus to the next message.
  event.stopPropagation();
  const inputs = [...(event.currentTarget as HTMLElement).querySelectorAll("input")];
  inputs.at((inputs.indexOf(event.target) + step) % inputs.length)?.focus();
}
