// The fields for the options of a new poll, which the user can add and remove.

import { useLayoutEffect, useRef } from "preact/hooks";

import { IconButton } from "../../ui/buttons.tsx";
import { Field } from "../../ui/field.tsx";
import { CloseIcon, PlusIcon } from "../../ui/icons.tsx";
import { OPTION_CHARS_MAX, OPTIONS_MAX, OPTIONS_MIN, type Problems } from "./draft.ts";
import { pollWords } from "./texts/words.ts";

interface OptionFieldsProps {
  options: readonly string[];
  problems: Problems["options"];
  /** The first option gets the focus when the dialog opens. */
  takesFocus: boolean;
  change(options: readonly string[]): void;
}

export function OptionFields({ options, problems, takesFocus, change }: OptionFieldsProps) {
  const text = pollWords.value.form;
  const list = useRef<HTMLDivElement>(null);
  const focus = (index: number) => list.current?.querySelectorAll("input")[index]?.focus();
  /** The option that gets the focus after the next render. */
  const nextFocus = useRef<number | undefined>(undefined);
  useLayoutEffect(() => {
    if (nextFocus.current !== undefined) focus(nextFocus.current);
    nextFocus.current = undefined;
  });

  const add = () => {
    nextFocus.current = options.length;
    change([...options, ""]);
  };
  const remove = (index: number) => {
    nextFocus.current = Math.min(index, options.length - 2);
    change(options.toSpliced(index, 1));
  };
  // A poll cannot be edited, so Enter leads to the next option. It submits only from an empty last one.
  const onEnter = (event: KeyboardEvent, index: number) => {
    const isLast = index === options.length - 1;
    if (event.key !== "Enter" || event.isComposing || (isLast && options[index] === "")) return;
    event.preventDefault();
    if (!isLast) focus(index + 1);
    else if (options.length < OPTIONS_MAX) add();
  };

  return (
    <div ref={list} class="poll-form-options">
      {options.map((option, index) => {
        const problem = problems[index];
        return (
          <Field
            key={index}
            label={text.option(index + 1)}
            testid="poll-option-field"
            dir="auto"
            enterkeyhint="next"
            data-autofocus={(takesFocus && index === 0) || undefined}
            value={option}
            failure={problem === "tooLong" ? text.tooLong(OPTION_CHARS_MAX) : problem && text[problem]}
            onInput={({ currentTarget }) => change(options.with(index, currentTarget.value))}
            onKeyDown={(event) => onEnter(event, index)}
          >
            {options.length > OPTIONS_MIN && (
              <IconButton
                label={text.removeOption(index + 1)}
                testid="poll-remove-option"
                onClick={() => remove(index)}
              >
                <CloseIcon />
              </IconButton>
            )}
          </Field>
        );
      })}
      {options.length < OPTIONS_MAX ? (
        <button type="button" class="button button-small" data-testid="poll-add-option" onClick={add}>
          <PlusIcon />
          {text.addOption}
        </button>
      ) : (
        <p class="hint">{text.optionsMax(OPTIONS_MAX)}</p>
      )}
    </div>
  );
}
