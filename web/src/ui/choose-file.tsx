// A button that opens the device's dialog for choosing a picture.

import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";

interface ChooseFileProps {
  testid: string;
  /** Media types. */
  accept: string;
  isBusy?: boolean;
  chosen(file: File): void;
  children: ComponentChildren;
}

export function ChooseFile({ testid, accept, isBusy = false, chosen, children }: ChooseFileProps) {
  const input = useRef<HTMLInputElement>(null);
  return (
    <>
      <button
        type="button"
        class="button button-small"
        data-testid={testid}
        aria-disabled={isBusy}
        onClick={() => isBusy || input.current?.click()}
      >
        {children}
      </button>
      <input
        ref={input}
        type="file"
        accept={accept}
        hidden
        data-testid={`${testid}-file`}
        // This event bubbles, and would close the dialog around the button.
        onCancel={(event) => event.stopPropagation()}
        onChange={({ currentTarget }) => {
          const file = currentTarget.files?.[0];
          // The same file can then be chosen again.
          currentTarget.value = "";
          if (file !== undefined) chosen(file);
        }}
      />
    </>
  );
}
