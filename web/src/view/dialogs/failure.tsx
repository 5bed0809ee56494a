// Why a request was refused, below the button or above the list that it belongs to.

import type { ReadonlySignal } from "@preact/signals";

export function Failure({ of }: { of: ReadonlySignal<string | undefined> }) {
  return (
    <p class="hint hint-error" hidden={of.value === undefined}>
      {of.value}
    </p>
  );
}
