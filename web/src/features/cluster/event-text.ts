// Describes cluster events in words. Tests: test/features/cluster/event-text.test.ts

import type { NodeId } from "../../generated/api.ts";
import type { OnDemandWords } from "../../core/i18n/on-demand/words.ts";
import type { Language } from "../../core/i18n/language.ts";
import type { ClusterEvent } from "../../core/protocol/event.ts";

const HOUR_MS = 3_600_000;

export function clusterEventText(
  event: ClusterEvent,
  text: OnDemandWords["clusterEvents"],
  locale: Language,
): string {
  const time = (ms: number | undefined) => (ms === undefined ? undefined : duration(ms, locale));
  switch (event.what) {
    case "elected":
      return text.elected({ node: serverName(event.node), ballot: event.ballot, gap: time(event.gap_ms) });
    case "silent":
      return text.silent({ node: serverName(event.node), time: duration(event.for_ms, locale) });
    case "heard":
      return text.heard({ node: serverName(event.node), time: time(event.after_ms) });
    case "outage":
      return text.outage(duration(event.duration_ms, locale));
    case "voters":
      return text.voters({ change: changeOf(event, text, locale), epoch: event.epoch, voters: list(event.voters, locale) });
    case "skipped":
      return text.skipped(event.slot);
    case "finding":
      return text.finding;
  }
}

function changeOf(
  { added, removed }: Extract<ClusterEvent, { what: "voters" }>,
  text: OnDemandWords["clusterEvents"],
  locale: Language,
): string {
  if (added.length > 0 && removed.length > 0)
    return text.replaced({ added: list(added, locale), removed: list(removed, locale), count: added.length });
  if (added.length > 0) return text.added({ nodes: list(added, locale), count: added.length });
  if (removed.length > 0) return text.removed({ nodes: list(removed, locale), count: removed.length });
  return text.unchanged;
}

/** The name that the gateway and the command line use, too. */
export function serverName(node: NodeId): string {
  return `r${node}`;
}

function list(nodes: readonly NodeId[], locale: Language): string {
  return new Intl.ListFormat(locale, { type: "conjunction" }).format(nodes.map(serverName));
}

/** Such as 380 ms, 2.1 s, 34 s, 12 min, 5 hr or 41 days. */
export function duration(ms: number, locale: Language): string {
  const number = (value: number, digits: number) =>
    value.toLocaleString(locale, { maximumFractionDigits: digits });
  if (ms < 1_000) return `${number(ms, 0)} ms`;
  if (ms < 10_000) return `${number(ms / 1_000, 1)} s`;
  if (ms < 120_000) return `${number(ms / 1_000, 0)} s`;
  if (ms < 2 * HOUR_MS) return `${number(ms / 60_000, 0)} min`;
  const [value, unit] = ms < 48 * HOUR_MS ? [ms / HOUR_MS, "hour"] : [ms / (24 * HOUR_MS), "day"];
  return Math.floor(value).toLocaleString(locale, {
    style: "unit",
    unit,
    unitDisplay: unit === "day" ? "long" : "short",
  });
}

/** To the millisecond, so that the quick steps after a long wait differ: 380 ms, or 12 min 3.052 s. */
export function exactDuration(ms: number, locale: Language): string {
  if (ms < 1_000) return duration(ms, locale);
  const [hours, minutes] = [Math.floor(ms / HOUR_MS), Math.floor(ms / 60_000) % 60];
  const seconds = ((ms % 60_000) / 1_000).toLocaleString(locale, { maximumFractionDigits: 3 });
  return `${hours > 0 ? `${hours} h ` : ""}${ms >= 60_000 ? `${minutes} min ` : ""}${seconds} s`;
}
