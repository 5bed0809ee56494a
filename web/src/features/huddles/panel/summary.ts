// What the panel says about a call. Tests: test/features/huddles/summary.test.ts

import { listOf } from "../../../core/i18n/language.ts";
import type { Texts } from "../../../generated/texts/huddle/index.ts";
import type { CallParticipant, CallStatus } from "../call/state.ts";

type Other = Pick<CallParticipant, "id" | "name" | "connection" | "screen">;

/** The call counts as connected only while someone can hear the user. */
export function summaryOf({ kind }: CallStatus, others: readonly Other[]): keyof Texts["status"] {
  const has = (wanted: Other["connection"]) => others.some(({ connection }) => connection === wanted);
  if (kind === "servers_unreachable")
    return has("connected") ? "serversUnreachable" : "serversUnreachableAlone";
  if (has("connected")) return "connected";
  if (kind === "connecting" || has("connecting")) return "connecting";
  if (has("reconnecting")) return "reconnecting";
  return has("failed") ? "failed" : "waiting";
}

/** The sentences for screen readers. A person who moves to another device neither leaves nor joins. */
export function changesOf(
  before: readonly Other[],
  after: readonly Other[],
  text: Texts["events"],
): string[] {
  const missing = (from: readonly Other[], among: readonly Other[]) =>
    from.filter(({ id }) => !among.some((other) => other.id === id)).map(({ name }) => name);
  const sharing = (people: readonly Other[]) => people.filter(({ screen }) => screen !== undefined);
  const [joined, left] = [missing(after, before), missing(before, after)];
  return [
    ...(joined.length > 0 ? [text.joined(listOf(joined))] : []),
    ...(left.length > 0 ? [text.left(listOf(left))] : []),
    ...missing(sharing(after), sharing(before)).map((name) => text.sharing(name)),
  ];
}
