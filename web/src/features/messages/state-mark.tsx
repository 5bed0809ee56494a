// The delivery state of an own message in plain words. The title names the technical step.

import { words } from "../../core/i18n/language.ts";
import type { Progress } from "../../core/outbox/outbox.ts";
import { CheckIcon } from "../../ui/icons.tsx";

export type DeliveryState = Progress | "applied";

interface StateMarkProps {
  state: DeliveryState;
  /** Without a connection. */
  is_waiting: boolean;
}

export function StateMark({ state, is_waiting }: StateMarkProps) {
  const text = words.value.states;
  const is_sent = state === "applied";
  const kind = is_sent ? "sent" : is_waiting ? "waiting" : "sending";
  return (
    <span class={`state-mark state-${kind}`} title={text[state]}>
      {is_sent && <CheckIcon />}
      <span>{is_sent ? text.applied : is_waiting ? text.waiting : text.proposed}</span>
    </span>
  );
}
