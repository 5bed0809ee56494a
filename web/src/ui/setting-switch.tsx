// A checkbox for a team setting that is saved at once.

import type { ComponentChildren } from "preact";

import { Failure } from "./failure.tsx";
import { tell } from "./toast.tsx";
import { useRequest } from "./use-request.ts";

interface SettingSwitchProps {
  testid: string;
  /** `enabled` and `disabled` confirm a change. */
  text: { label: string; enabled: string; disabled: string };
  hint: string;
  isOn: boolean;
  isReadOnly?: boolean;
  change(isOn: boolean): Promise<unknown>;
  /** Shown below the hint. */
  children?: ComponentChildren;
}

export function SettingSwitch({
  testid,
  text,
  hint,
  isOn,
  isReadOnly,
  change,
  children,
}: SettingSwitchProps) {
  const { busy, failure, send } = useRequest();
  return (
    <div class="dialog-part">
      <label class="choice">
        <input
          type="checkbox"
          data-testid={testid}
          aria-describedby={`${testid}-hint`}
          aria-disabled={busy.value}
          disabled={isReadOnly}
          checked={isOn}
          onClick={(event) => {
            // The box changes only once the server has accepted the change.
            event.preventDefault();
            void send(
              () => change(!isOn),
              () => tell(isOn ? text.disabled : text.enabled),
            );
          }}
        />
        {text.label}
      </label>
      <p id={`${testid}-hint`} class="hint">
        {hint}
      </p>
      {children}
      <Failure of={failure} />
    </div>
  );
}
