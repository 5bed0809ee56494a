// A select of a bot's message. A choice from its open list is sent at once. Keys change a closed select
// option by option, so such a choice waits for Enter, or for a button beside it.

import { useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";

import type { Origin } from "./actions.ts";
import { grouped, type OptionGroup } from "./options.ts";
import type { BlockElement } from "../../generated/api.ts";
import { blockWords } from "./texts/words.ts";
import { announce } from "../../ui/announcer.tsx";
import { act, actions, choicesBeside } from "./act.ts";
import { Question } from "./question.tsx";
import { useControl } from "./use-control.ts";

/** In the place of an index, while nothing is chosen. */
const NONE = -1;

interface BlockSelectProps {
  select: Extract<BlockElement, { type: "select" }>;
  origin: Origin;
}

export function BlockSelect({ select: { id, label, options, selected, confirm }, origin }: BlockSelectProps) {
  const text = blockWords.value;
  const control = useControl<HTMLSpanElement>();
  const field = useRef<HTMLSelectElement>(null);
  /** The option that the bot knows of. */
  const sent = useSignal(selected ?? NONE);
  const shown = useSignal(sent.value);
  const isAsking = useSignal(false);
  /** A key that changes the closed select is down. */
  const isStepping = useRef(false);
  const isBusy = actions.isBusy(origin, id);
  const isUnsent = shown.value !== sent.value && !isBusy && !isAsking.value;

  const undo = () => {
    shown.value = sent.value;
  };
  const send = async () => {
    const option = shown.value;
    if (await act(origin, id, { ...choicesBeside(control.current), option })) sent.value = option;
    else undo();
  };
  const commit = () => {
    if (confirm === undefined) void send();
    else isAsking.value = true;
  };
  const changed = (element: HTMLSelectElement) => {
    if (isBusy) {
      element.value = String(shown.value);
      return;
    }
    shown.value = Number(element.value);
    // Going back to the label sends nothing, and lets the same option be chosen again.
    if (shown.value === NONE) sent.value = NONE;
    else if (!isStepping.current) commit();
    else if (!isUnsent) announce(text.pressEnter);
  };
  const pressed = (event: KeyboardEvent) => {
    const { key, altKey } = event;
    // The page would move to another message or room.
    if (key === "ArrowUp" || key === "ArrowDown") event.stopPropagation();
    const opensList = altKey || key === "Enter" || key === "F4" || (key === " " && !isUnsent);
    isStepping.current = !opensList;
    if (!isUnsent || (key !== "Enter" && key !== "Escape")) return;
    event.preventDefault();
    if (key === "Enter") commit();
    else undo();
  };
  const released = () => {
    isStepping.current = false;
  };
  return (
    <span ref={control} class="block-control" data-busy={isBusy}>
      <select
        ref={field}
        name={id}
        class="field"
        data-testid="block-select"
        aria-label={label || text.choose}
        aria-disabled={isBusy}
        value={shown.value}
        onKeyDown={pressed}
        onKeyUp={released}
        onPointerDown={released}
        onBlur={released}
        onChange={({ currentTarget }) => changed(currentTarget)}
      >
        {selected === undefined && <option value={NONE}>{label || text.choose}</option>}
        {grouped(options).map(groupView)}
      </select>
      {isUnsent && (
        <button
          type="button"
          class="button"
          data-testid="block-select-send"
          title={text.pressEnter}
          onClick={() => {
            // This button disappears.
            field.current?.focus();
            commit();
          }}
        >
          {text.send}
        </button>
      )}
      {isAsking.value && confirm && (
        <Question
          question={confirm}
          bot={origin.bot}
          answer={(isConfirmed) => {
            isAsking.value = false;
            if (isConfirmed) void send();
            else undo();
          }}
        />
      )}
    </span>
  );
}

function groupView({ heading, options }: OptionGroup) {
  const shown = options.map(({ index, label }) => (
    <option key={index} value={index}>
      {label}
    </option>
  ));
  return heading === "" ? shown : <optgroup label={heading}>{shown}</optgroup>;
}
