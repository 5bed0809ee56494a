// Reads the time zone behind a time, such as `UTC`, `GMT+2`, `CET` or `Europe/Berlin`.
// Tests: test/features/slash-commands/reminder.test.ts

/** How many milliseconds the zone's clock is ahead of UTC at an instant; NaN if there is no such zone. */
export type Zone = (atMs: number) => number;

const MINUTE_MS = 60_000;
const OFFSET_MINUTES_MAX = 14 * 60;

/**
 * An abbreviation means the clock of its region, because people also write `PST` in summer. Those that
 * name several regions, such as `IST` and `CST`, are left out.
 */
const REGIONS: Readonly<Record<string, readonly string[]>> = {
  "Europe/Berlin": ["CET", "CEST", "MEZ", "MESZ"],
  "Europe/Athens": ["EET", "EEST"],
  "Europe/London": ["BST"],
  "America/New_York": ["ET", "EST", "EDT"],
  "America/Chicago": ["CDT"],
  "America/Denver": ["MST", "MDT"],
  "America/Los_Angeles": ["PT", "PST", "PDT"],
  "Asia/Tokyo": ["JST"],
  "Australia/Sydney": ["AEST", "AEDT"],
};

const OFFSET = /^(?:UTC|GMT)(?:([+−-])(\d\d?)(?::?([0-5]\d))?)?$/i;
/** A word that may be a zone, also in parentheses. */
const WORD = /^(\()?([a-z][\w/+−-]*(?::\d\d)?)(\))?(?![\p{L}\p{N}'’])/iu;

/** The zone with which `text` begins, and the length of its name. */
export function zoneAtStart(text: string): { zone: Zone; length: number } | undefined {
  const [whole = "", opening, name = "", closing] = WORD.exec(text) ?? [];
  if ((opening === undefined) !== (closing === undefined)) return undefined;
  const region = Object.keys(REGIONS).find((one) => REGIONS[one]?.includes(name));
  const zone = OFFSET.test(name) ? () => offsetOf(name) : regionZone(region ?? name);
  return zone && { zone, length: whole.length };
}

/** The instant at which the zone's clock shows the time that a clock in UTC shows at `clockMs`. */
export function instantOf(clockMs: number, zone: Zone): number {
  // The offset may change between the first guess and the instant, when the clocks change.
  return clockMs - zone(clockMs - zone(clockMs));
}

/** The device's own zone. */
export const deviceZone: Zone = (atMs) => -new Date(atMs).getTimezoneOffset() * MINUTE_MS;

/** A date whose local fields are what the zone's clock shows at `now`. */
export function clockIn(zone: Zone | undefined, now: Date): Date {
  if (zone === undefined) return now;
  const shown = new Date(now.getTime() + (zone(now.getTime()) || 0));
  return new Date(shown.toISOString().slice(0, -1));
}

function offsetOf(name: string): number {
  const [, sign = "+", hours = 0, minutes = 0] = OFFSET.exec(name) ?? [];
  const total = 60 * Number(hours) + Number(minutes);
  return total > OFFSET_MINUTES_MAX ? Number.NaN : (sign === "+" ? total : -total) * MINUTE_MS;
}

function regionZone(timeZone: string): Zone | undefined {
  // Browsers also know zones such as `Japan` and `Cuba`, which are more likely a part of the text.
  if (!timeZone.includes("/")) return undefined;
  try {
    const format = new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "longOffset" });
    return (atMs) => {
      // `formatToParts` throws for a date out of range, such as one in 10^20 days.
      if (Number.isNaN(new Date(atMs).getTime())) return Number.NaN;
      return offsetOf(format.formatToParts(atMs).find(({ type }) => type === "timeZoneName")?.value ?? "");
    };
  } catch {
    // The word only looks like a zone, as `CI/CD` does.
    return undefined;
  }
}
