// A user's status beside the name, such as "🌴 On holiday". It disappears when it ends.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { UserId } from "../generated/api.ts";
import { allWords } from "../core/i18n/on-demand/words.ts";
import { useWorkspace } from "./use-workspace.ts";
import { fullDate } from "./dates.ts";

/** The longest delay of a browser's timer. */
const TIMER_MAX_MS = 2 ** 31 - 1;

export function UserStatus({ id }: { id: UserId }) {
  const workspace = useWorkspace();
  const activity = workspace.activity.value;
  useEffect(() => activity?.presence.watch([id]), [activity, id]);
  const status = workspace.statusOf(id);
  const until_ms = status?.until_ms ?? 0;
  const timers = useSignal(0);
  useEffect(() => {
    const remaining_ms = until_ms - Date.now();
    if (remaining_ms <= 0) return;
    const timer = setTimeout(() => timers.value++, Math.min(remaining_ms, TIMER_MAX_MS));
    return () => clearTimeout(timer);
  }, [until_ms, timers.value]);
  if (status === undefined || (until_ms > 0 && until_ms <= Date.now())) return null;
  const end = until_ms > 0 ? `, ${allWords.value.people.account.statusEnds(fullDate(until_ms))}` : "";
  return (
    <span class="user-status" data-testid="user-status" title={`${status.text}${end}`}>
      <span aria-hidden={status.emoji === "" ? true : undefined}>{status.emoji || "💬"}</span>
      <span class="user-status-text" dir="auto">
        {status.text}
      </span>
    </span>
  );
}
