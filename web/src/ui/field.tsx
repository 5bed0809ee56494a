// The fields of all forms: a label, a control, and below it a hint or the reason for a refusal.

import type { ComponentChildren, JSX, RefObject } from "preact";
import { useId, useLayoutEffect, useRef } from "preact/hooks";

export type FieldProps = Omit<JSX.IntrinsicElements["input"], "id" | "ref"> & {
  label: string;
  testid: string;
  field?: RefObject<HTMLInputElement | null>;
  hint?: string | undefined;
  /** Why the value was refused. It takes the place of the hint. */
  failure?: string | undefined;
  hintTestid?: string;
  /** The id of a `datalist` with suggestions. */
  list?: string;
  /** A decoration inside the input, before the text. */
  symbol?: string;
  /** A button beside the input. */
  children?: ComponentChildren;
};

/** All other properties are attributes of the input. */
export function Field(props: FieldProps) {
  const { label, testid, field, hint, failure, hintTestid, symbol, children, ...attributes } = props;
  const id = useId();
  const note = failure ?? hint;
  const own = useRef<HTMLInputElement>(null);
  const ref = field ?? own;
  // A browser stops following the default value once the user has typed, even after that text was saved. The next
  // save would then undo what someone else has changed meanwhile.
  const stored = attributes.defaultValue;
  const before = useRef(stored);
  useLayoutEffect(() => {
    if (typeof stored === "string" && ref.current?.value.trim() === (before.current ?? ""))
      ref.current.value = stored;
    before.current = stored;
  }, [stored, ref]);
  const input = (
    <input
      id={id}
      ref={ref}
      class="field"
      data-testid={testid}
      autocomplete="off"
      aria-invalid={failure !== undefined}
      aria-describedby={note === undefined ? undefined : `${id}-hint`}
      {...(attributes as JSX.IntrinsicElements["input"])}
    />
  );
  return (
    <>
      <label for={id}>{label}</label>
      {symbol === undefined && children === undefined ? (
        input
      ) : (
        <div class={symbol === undefined ? "field-and-button" : "field-group"}>
          {symbol !== undefined && (
            <span class="room-symbol" aria-hidden="true">
              {symbol}
            </span>
          )}
          {input}
          {children}
        </div>
      )}
      {note !== undefined && (
        <p
          id={`${id}-hint`}
          class={failure === undefined ? "hint" : "hint hint-error"}
          data-testid={hintTestid ?? `${testid}-hint`}
        >
          {note}
        </p>
      )}
    </>
  );
}

interface SelectFieldProps {
  label: string;
  testid: string;
  /** The name in the data of the form. */
  name: string;
  options: readonly (readonly [value: string | number, text: string])[];
  /** Without it, the first option is selected. */
  selected?: string | number | undefined;
}

export function SelectField({ label, testid, name, options, selected }: SelectFieldProps) {
  const id = useId();
  return (
    <>
      <label for={id}>{label}</label>
      <select id={id} name={name} class="field" data-testid={testid}>
        {options.map(([value, text]) => (
          <option key={value} value={value} selected={value === selected}>
            {text}
          </option>
        ))}
      </select>
    </>
  );
}

/** What the user has entered in the control `name` of the submitted form, without spaces around it. */
export function entered({ currentTarget }: SubmitEvent, name: string): string {
  return String(new FormData(currentTarget as HTMLFormElement).get(name) ?? "").trim();
}
