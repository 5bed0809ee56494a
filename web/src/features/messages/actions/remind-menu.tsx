// The second level of a message's menu: when to be reminded of it.

import { useLayoutEffect, useRef } from "preact/hooks";

import { laterWords } from "../../later/texts/words.ts";
import { timeWords } from "../../time/texts/words.ts";
import { PRESETS, type Preset } from "../../time/presets.ts";
import { BackIcon } from "../../../ui/icons.tsx";
import "../../later/later.css";
import { shortTime } from "../../time/time-names.ts";

const OFFERED: readonly Preset[] = ["minutes20", "hour", "tomorrow"];

interface RemindMenuProps {
  choose(atMs: number, preset: Preset): void;
  chooseOther(): void;
  back(): void;
}

export function RemindMenu({ choose, chooseOther, back }: RemindMenuProps) {
  const text = laterWords.value;
  const first = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => first.current?.focus(), []);
  return (
    <>
      <li>
        <button
          type="button"
          data-testid="menu-back"
          aria-label={`${text.remind}: ${text.back}`}
          onClick={back}
        >
          <BackIcon />
          <b>{text.remind}</b>
        </button>
      </li>
      {OFFERED.map((name, index) => (
        <li key={name}>
          <button
            ref={index === 0 ? first : null}
            type="button"
            data-testid={`remind-${name}`}
            onClick={() => choose(PRESETS[name](new Date()), name)}
          >
            {timeWords.value.presets[name]}
            <span class="menu-end hint">{shortTime(PRESETS[name](new Date()))}</span>
          </button>
        </li>
      ))}
      <li>
        <button type="button" data-testid="remind-other" onClick={chooseOther}>
          {text.otherTime}
        </button>
      </li>
    </>
  );
}
