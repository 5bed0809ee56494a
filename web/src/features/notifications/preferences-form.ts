// Converts between the notification preferences and the fields of their form.
// Tests: test/features/notifications/preferences-form.test.ts

import { withAsciiSeparators } from "../../core/text/separators.ts";
import type { NotificationPreferences } from "../../generated/api.ts";

export interface Fields {
  hasQuiet: boolean;
  from: string;
  until: string;
  /** Keeps the hours, but in the time zone of this device. */
  movesZone: boolean;
  keywords: string;
  hidesText: boolean;
}

/** The fields that the user has changed. All others follow the stored preferences. */
export type Edits = Partial<Fields>;

export function fieldsOf(stored: NotificationPreferences, edits: Edits = {}): Fields {
  const hadQuiet = stored.quiet_from !== stored.quiet_until;
  return {
    hasQuiet: hadQuiet || (edits.from ?? edits.until) !== undefined,
    // An empty field for a time looks broken.
    from: hadQuiet ? clock(stored.quiet_from) : "22:00",
    until: hadQuiet ? clock(stored.quiet_until) : "07:00",
    movesZone: false,
    keywords: stored.keywords.join(", "),
    hidesText: stored.hide_text,
    ...edits,
  };
}

/** `zone`: the time zone of this device, which applies to quiet hours that were entered here. */
export function withEdits(
  stored: NotificationPreferences,
  edits: Edits,
  zone: string,
): NotificationPreferences {
  const { hasQuiet, from, until, hidesText } = fieldsOf(stored, edits);
  return {
    ...stored,
    ...((edits.hasQuiet ?? edits.from ?? edits.until ?? edits.movesZone) !== undefined && {
      quiet_from: hasQuiet ? minutes(from) : 0,
      quiet_until: hasQuiet ? minutes(until) : 0,
      time_zone: zone,
    }),
    ...(edits.keywords !== undefined && {
      keywords: withAsciiSeparators(edits.keywords)
        .split(",")
        .map((word) => word.trim())
        .filter(Boolean),
    }),
    hide_text: hidesText,
  };
}

/** Of a time such as 22:30; without one, 0. */
export function minutes(time: string): number {
  const [hour = 0, minute = 0] = time.split(":").map(Number);
  return hour * 60 + minute;
}

function clock(minute: number): string {
  const two = (number: number) => String(number).padStart(2, "0");
  return `${two(Math.floor(minute / 60))}:${two(minute % 60)}`;
}
