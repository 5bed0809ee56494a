// One of a few choices, as radio buttons.

import type { Signal } from "@preact/signals";
import type { VNode } from "preact";
import { useId } from "preact/hooks";

interface ChoicesProps<Value> {
  legend: string;
  /** Each button has it, followed by its value. */
  testid: string;
  options: readonly (readonly [value: Value, text: string])[];
  chosen: Signal<Value>;
}

export function Choices<Value extends string | undefined>(props: ChoicesProps<Value>): VNode {
  const { legend, testid, options, chosen } = props;
  const name = useId();
  return (
    <fieldset class="choices">
      <legend>{legend}</legend>
      {options.map(([value, text]) => (
        <label key={value}>
          <input
            type="radio"
            name={name}
            data-testid={`${testid}-${value}`}
            checked={value === chosen.value}
            onChange={() => {
              chosen.value = value;
            }}
          />
          {text}
        </label>
      ))}
    </fieldset>
  );
}
