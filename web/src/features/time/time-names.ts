// Names a time to come in full, so that the user sees what was understood.

import { language } from "../../core/i18n/language.ts";
import { timeWords } from "./texts/words.ts";
import { dateOf, dayOf, isoDate, timeOfDay, weekdayAndTime } from "../../ui/dates.ts";

/** Such as "tomorrow, Friday 18 December at 09:00", on the device's clock. */
export function fullTime(atMs: number): string {
  const text = timeWords.value;
  const now = new Date();
  const isInDays = (days: number) =>
    dayOf(atMs) === dayOf(new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, 12).getTime());
  const write = isInDays(0) ? text.today : isInDays(1) ? text.tomorrow : text.dayAt;
  return write({
    day: dateOf(atMs, new Date(atMs).getFullYear() !== now.getFullYear()),
    time: timeOfDay(atMs),
  });
}

/** The label of one of `all`. When the clocks go back, only the offset tells two times apart. */
export function choiceName(atMs: number, all: readonly number[] = []): string {
  const name = fullTime(atMs);
  const label = name.charAt(0).toUpperCase() + name.slice(1);
  const isShared = all.some((other) => other !== atMs && fullTime(other) === name);
  if (!isShared || isoDate(atMs) === undefined) return label;
  const parts = new Intl.DateTimeFormat(language.value, { timeZoneName: "shortOffset" }).formatToParts(atMs);
  return `${label} (${parts.find(({ type }) => type === "timeZoneName")?.value})`;
}

/** Within the coming week: "15:30" today, and "Mon 09:00" on other days. */
export function shortTime(atMs: number): string {
  if (dayOf(atMs) === dayOf(Date.now())) return timeOfDay(atMs);
  return weekdayAndTime(atMs);
}
