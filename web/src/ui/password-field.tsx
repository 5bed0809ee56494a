// A password field with the attributes that password managers need.

import { Field, type FieldProps } from "./field.tsx";

const CHARS_MIN = 8;

/** The gateway refuses shorter ones. */
export function isLongEnough(password: string): boolean {
  return [...password].length >= CHARS_MIN;
}

/** `is_new`: a new password is being chosen, not the current one entered. */
export function PasswordField({ is_new, ...props }: FieldProps & { is_new: boolean }) {
  return (
    <div class="field-row">
      <Field {...props} type="password" autocomplete={is_new ? "new-password" : "current-password"} />
    </div>
  );
}
