// A password, address or token that is shown once, to be copied.

import { allWords } from "../core/i18n/on-demand/words.ts";
import { copy } from "./clipboard.ts";
import { Field } from "./field.tsx";

interface SecretProps {
  testid: string;
  label: string;
  value: string;
  hint: string;
}

export function Secret({ testid, label, value, hint }: SecretProps) {
  return (
    <div class="dialog-part" role="status">
      <Field
        label={label}
        testid={testid}
        readOnly
        value={value}
        hint={hint}
        onFocus={(event) => event.currentTarget.select()}
      >
        <button type="button" class="button" onClick={() => void copy(value)}>
          {allWords.value.people.signUps.copy}
        </button>
      </Field>
    </div>
  );
}
