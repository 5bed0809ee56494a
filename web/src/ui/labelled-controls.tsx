// A text area, a checkbox and a choice whose values the caller holds, each with a label and a hint.

import type { JSX } from "preact";
import { useId } from "preact/hooks";

import "./styles/labelled-controls.css";

interface Labelled {
  label: string;
  testid: string;
  hint?: string | undefined;
}

type TextAreaFieldProps = Omit<JSX.IntrinsicElements["textarea"], "id"> &
  Labelled & {
    /** Why the value was refused. It takes the place of the hint. */
    failure?: string | undefined;
  };

/** All other properties are attributes of the text area. */
export function TextAreaField({ label, testid, hint, failure, ...attributes }: TextAreaFieldProps) {
  const id = useId();
  const note = failure ?? hint;
  return (
    <div class="field-row">
      <label for={id}>{label}</label>
      <textarea
        id={id}
        class="field field-area"
        data-testid={testid}
        rows={3}
        autocapitalize="off"
        spellcheck={false}
        aria-invalid={failure !== undefined}
        aria-describedby={note === undefined ? undefined : `${id}-hint`}
        {...attributes}
      />
      {note !== undefined && (
        <p id={`${id}-hint`} class={failure === undefined ? "hint" : "hint hint-error"}>
          {note}
        </p>
      )}
    </div>
  );
}

interface CheckFieldProps extends Labelled {
  name?: string;
  isChecked: boolean;
  change(isChecked: boolean): void;
}

export function CheckField({ label, testid, hint, name, isChecked, change }: CheckFieldProps) {
  const hintId = useId();
  return (
    <div class="check-field">
      <label class="check">
        <input
          type="checkbox"
          name={name}
          data-testid={testid}
          aria-describedby={hint === undefined ? undefined : hintId}
          checked={isChecked}
          onChange={({ currentTarget }) => change(currentTarget.checked)}
        />
        {label}
      </label>
      {hint !== undefined && (
        <p id={hintId} class="hint">
          {hint}
        </p>
      )}
    </div>
  );
}

interface ChoiceFieldProps<Value> extends Labelled {
  options: readonly (readonly [value: Value, text: string])[];
  value: Value;
  change(value: Value): void;
}

export function ChoiceField<Value extends string | number>(props: ChoiceFieldProps<Value>) {
  const { label, testid, hint, options, value, change } = props;
  const id = useId();
  return (
    <div class="field-row">
      <label for={id}>{label}</label>
      <select
        id={id}
        class="field"
        data-testid={testid}
        aria-describedby={hint === undefined ? undefined : `${id}-hint`}
        value={value}
        onChange={({ currentTarget }) => change(options[currentTarget.selectedIndex]?.[0] ?? value)}
      >
        {options.map(([one, text]) => (
          <option key={one} value={one}>
            {text}
          </option>
        ))}
      </select>
      {hint !== undefined && (
        <p id={`${id}-hint`} class="hint">
          {hint}
        </p>
      )}
    </div>
  );
}
