// Lists of people or rooms, of which a large team has thousands: shows the best matches for the typed
// text, and says how many there are besides.

import { type Signal, useSignal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";

import { bestMatches } from "../../composer/rank.ts";
import { allWords } from "../../i18n/on-demand/words.ts";
import { isTouch } from "../layout/typing-hand.ts";

const SHOWN_MAX = 100;

export function useFind<Item>(items: readonly Item[], nameOf: (item: Item) => string) {
  const typed = useSignal("");
  const count = useSignal(SHOWN_MAX);
  const found = bestMatches(typed.value.trim(), items, nameOf, Number.POSITIVE_INFINITY);
  return {
    typed,
    shown: found.slice(0, count.value),
    hidden_count: found.length - count.value,
    showMore() {
      count.value += SHOWN_MAX;
    },
  };
}

interface FindFieldProps {
  typed: Signal<string>;
  label: string;
  testid: string;
  /** Leaves the focus where it is when the field appears in an open dialog, and on a touch screen. */
  keeps_focus?: boolean;
  /** What the Enter key does. */
  enter?: () => void;
}

export function FindField({ typed, label, testid, keeps_focus = false, enter }: FindFieldProps) {
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    if (!keeps_focus) field.current?.focus();
  }, []);
  return (
    <input
      ref={field}
      class="field"
      enterkeyhint="search"
      data-testid={testid}
      data-autofocus={!(keeps_focus && isTouch()) || undefined}
      aria-label={label}
      placeholder={label}
      autocomplete="off"
      spellcheck={false}
      value={typed.value}
      onInput={(event) => {
        typed.value = event.currentTarget.value;
      }}
      onKeyDown={(event) => {
        if (event.key !== "Enter" || event.isComposing || enter === undefined) return;
        event.preventDefault();
        enter();
      }}
    />
  );
}

export function HiddenCount({ count, showMore }: { count: number; showMore?: () => void }) {
  if (count <= 0) return null;
  return (
    <>
      <p class="browse-empty" data-testid="hidden-count">
        {allWords.value.browse.hidden(count)}
      </p>
      {showMore !== undefined && (
        <button type="button" class="button button-wide" data-testid="show-more" onClick={showMore}>
          {allWords.value.search.more}
        </button>
      )}
    </>
  );
}
