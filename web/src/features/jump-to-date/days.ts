// The times at which days begin in the device's time zone. Tests: test/features/jump-to-date/days.test.ts

export const PRESETS = ["today", "yesterday", "lastWeek", "lastMonth", "beginning"] as const;
export type Preset = (typeof PRESETS)[number];

/** Counts calendar days, because a day has 23 or 25 hours when the clocks change. */
export function startOfPreset(preset: Preset, now: Date): number {
  const [year, month, day] = [now.getFullYear(), now.getMonth(), now.getDate()];
  switch (preset) {
    case "today":
      return new Date(year, month, day).getTime();
    case "yesterday":
      return new Date(year, month, day - 1).getTime();
    case "lastWeek":
      return new Date(year, month, day - 7).getTime();
    case "lastMonth":
      // A month before 31 March is the last day of February.
      return new Date(year, month - 1, Math.min(day, new Date(year, month, 0).getDate())).getTime();
    case "beginning":
      return 0;
  }
}

/** `date` is the value of a date field, such as `2026-11-26`. Undefined if the field is empty. */
export function startOfDate(date: string): number | undefined {
  // Without a time of day, the date would be read as UTC.
  const ms = Date.parse(`${date}T00:00`);
  return Number.isNaN(ms) ? undefined : Math.max(0, ms);
}
