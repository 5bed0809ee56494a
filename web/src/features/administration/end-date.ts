// Converts between the value of a date field and a guest's end date. Tests: test/features/administration/changes.test.ts

/** The last millisecond of a day such as `2027-03-28`, in the user's time zone. */
export function endOfDay(day: string): number {
  const [year = 0, month = 1, date = 1] = day.split("-").map(Number);
  // Not 24 hours after its start: a day has 23 or 25 when the clocks change.
  return new Date(year, month - 1, date + 1).getTime() - 1;
}

/** Empty for a time outside the range of `Date`. */
export function dayValue(ms: number): string {
  return new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toJSON()?.slice(0, 10) ?? "";
}
