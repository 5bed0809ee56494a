// What a huddle's card says. Tests: test/features/huddles/card.test.ts

import type { MessageEvent } from "../../../core/protocol/event.ts";
import type { RoomKind } from "../../../generated/api.ts";

export type Outcome = "running" | "calling" | "ended" | "missed" | "noAnswer";

interface Viewer {
  roomKind: RoomKind | undefined;
  isCaller: boolean;
  /** Whether the caller is the only participant. */
  isCallerAlone: boolean;
}

export function outcomeOf(huddle: NonNullable<MessageEvent["huddle"]>, viewer: Viewer): Outcome {
  const isUnanswered = viewer.roomKind === "direct" && !huddle.answered;
  if (huddle.ended_ms === undefined)
    return isUnanswered && viewer.isCallerAlone && !viewer.isCaller ? "calling" : "running";
  if (!isUnanswered) return "ended";
  return viewer.isCaller ? "noAnswer" : "missed";
}

/** Such as "40 seconds", "12 minutes" or "1 hour, 5 minutes". */
export function durationOf(ms: number, language: string): string {
  const count = (value: number, unit: string) =>
    value.toLocaleString(language, { style: "unit", unit, unitDisplay: "long" });
  const seconds = Math.max(1, Math.round(ms / 1000));
  if (seconds < 60) return count(seconds, "second");
  const total = Math.round(seconds / 60);
  const [hours, minutes] = [Math.floor(total / 60), total % 60];
  const parts = [hours > 0 && count(hours, "hour"), minutes > 0 && count(minutes, "minute")];
  return new Intl.ListFormat(language, { type: "unit" }).format(parts.filter((part) => part !== false));
}
