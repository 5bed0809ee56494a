// Formats dates and times in the language and the time zone of the user.
// Tests: test/ui/dates.test.ts

import { signal } from "@preact/signals";

import { language, words, writtenForm } from "../core/i18n/language.ts";

/** Renders the times on the page again after the device has changed its zone: after-start.ts. */
export const zoneOffset = signal(new Date().getTimezoneOffset());

export function dayOf(ts: number): string {
  const date = new Date(ts);
  return `${date.getFullYear()}-${date.getMonth() + 1}-${date.getDate()}`;
}

export function dayName(ts: number): string {
  const now = new Date();
  if (dayOf(ts) === dayOf(now.getTime())) return words.value.timeline.today;
  // Not 24 hours ago: a day has 23 or 25 when the clocks change. At noon they never do.
  const yesterday = new Date(now.getFullYear(), now.getMonth(), now.getDate() - 1, 12);
  if (dayOf(ts) === dayOf(yesterday.getTime())) return words.value.timeline.yesterday;
  return dateOf(ts, new Date(ts).getFullYear() !== now.getFullYear());
}

/** "Friday 18 December 2026", also for today. */
export function dateOf(ts: number, has_year = true): string {
  return format(ts, {
    weekday: "long",
    day: "numeric",
    month: "long",
    ...(has_year && { year: "numeric" }),
  });
}

/** In the user's own zone, unless `timeZone` names another. */
export function timeOfDay(ts: number, timeZone?: string): string {
  return format(ts, { timeStyle: "short", timeZone });
}

/** Such as "Today, 09:00". */
export function dayAndTime(ts: number): string {
  return words.value.timeline.dayAndTime({ day: dayName(ts), time: timeOfDay(ts) });
}

/** Such as "Mon 09:00". */
export function weekdayAndTime(ts: number, timeZone?: string): string {
  return `${format(ts, { weekday: "short", timeZone })} ${timeOfDay(ts, timeZone)}`;
}

/** For lists. */
export function shortDate(ts: number): string {
  return format(ts, { dateStyle: "medium", timeStyle: "short" });
}

export function fullDate(ts: number): string {
  return format(ts, { dateStyle: "full", timeStyle: "short" });
}

/** "Today", or a date such as "18 Dec 2026". */
export function shortDay(ts: number): string {
  return dayOf(ts) === dayOf(Date.now()) ? dayName(ts) : format(ts, { dateStyle: "medium" });
}

/** With seconds, to compare it with logs. */
export function exactDate(ts: number): string {
  return format(ts, { dateStyle: "full", timeStyle: "medium" });
}

/** For `<time dateTime>`. Undefined for a time outside the range of `Date`, where `toISOString` would throw. */
export function isoDate(ts: number): string | undefined {
  return new Date(ts).toJSON() ?? undefined;
}

/** By locale and options: creating one takes longer than rendering the row that needs it. */
const formatters = new Map<string, Intl.DateTimeFormat>();

function format(ts: number, options: Intl.DateTimeFormatOptions): string {
  void zoneOffset.value;
  // A formatter keeps the zone in which it was created, whereas `Date` follows the device. So local
  // times are shifted by the device's offset and formatted as UTC.
  const shiftMs = options.timeZone ? 0 : new Date(ts).getTimezoneOffset() * 60_000;
  const key = JSON.stringify([language.value, navigator.languages, options]);
  let formatter = formatters.get(key);
  if (formatter === undefined) {
    formatter = new Intl.DateTimeFormat(locale(), { ...options, timeZone: options.timeZone || "UTC" });
    formatters.set(key, formatter);
  }
  // Users and imports supply times. One outside the range of `Date` would throw, and crash the app.
  const shown = new Date(ts - shiftMs);
  return Number.isNaN(shown.getTime()) ? "–" : formatter.format(shown);
}

/** With the region from the browser's settings, if any: en-GB has 15:04, en-US has 3:04 PM. */
function locale(): string {
  const tags = navigator.languages.filter(writtenForm);
  const regional = tags.find((tag) => writtenForm(tag) === writtenForm(language.value)) ?? language.value;
  if (language.value !== "en") return regional;
  // English also stands in for languages without a translation, whose speakers keep their own clock.
  const { hour12 } = new Intl.DateTimeFormat(tags[0] ?? "en", { hour: "numeric" }).resolvedOptions();
  return new Intl.Locale(regional, { hourCycle: hour12 ? "h12" : "h23" }).toString();
}
