// Finds the pause that the server status shows. Tests: test/features/cluster/summary.test.ts

import type { ClusterEvent } from "../../core/protocol/event.ts";

const DAY_MS = 86_400_000;

interface Pause {
  ts: number;
  pause_ms: number;
}

/** The latest outage, or a later election once that outage is a day older. A planned handover must not hide it. */
export function lastPause(events: readonly { ts: number; notice: ClusterEvent }[]): Pause | undefined {
  let outage: Pause | undefined;
  let election: Pause | undefined;
  for (const { ts, notice } of events) {
    if (notice.what === "outage") outage = { ts, pause_ms: notice.duration_ms };
    if (notice.what === "elected" && notice.gap_ms !== undefined) election = { ts, pause_ms: notice.gap_ms };
  }
  if (outage === undefined || election === undefined) return outage ?? election;
  return election.ts - outage.ts > DAY_MS ? election : outage;
}
