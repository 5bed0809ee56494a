// The times that buttons offer. Tests: test/features/time/time.test.ts

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
/** When a day has no time. */
export const MORNING_HOUR = 9;
/** Before this hour people have not slept yet, so their "tomorrow" is the morning that comes. */
export const NIGHT_ENDS_HOUR = 5;

/** `hour` o'clock of the day that people call tomorrow. */
export function tomorrowAt(hour: number, now: Date): number {
  const days = now.getHours() < NIGHT_ENDS_HOUR ? 0 : 1;
  return new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, hour).getTime();
}

/** From 1 to 7. */
export function daysToNextWeek(now: Date): number {
  return 7 - ((now.getDay() + 6) % 7);
}

export const PRESETS = {
  minutes20: (now) => now.getTime() + 20 * MINUTE_MS,
  hour: (now) => now.getTime() + HOUR_MS,
  hours3: (now) => now.getTime() + 3 * HOUR_MS,
  tomorrow: (now) => tomorrowAt(MORNING_HOUR, now),
  nextWeek: (now) =>
    new Date(now.getFullYear(), now.getMonth(), now.getDate() + daysToNextWeek(now), MORNING_HOUR).getTime(),
} satisfies Record<string, (now: Date) => number>;

export type Preset = keyof typeof PRESETS;

/** Of presets with the same time, keeps the first: on a Sunday, the next week begins tomorrow. */
export function distinctPresets(presets: readonly Preset[], now: Date): Preset[] {
  const times = presets.map((name) => PRESETS[name](now));
  return presets.filter((name, index) => times.indexOf(PRESETS[name](now)) === index);
}
