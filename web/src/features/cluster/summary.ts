// Describes the state of the cluster in words.

import type { Cluster } from "../../generated/api.ts";
import { words } from "../../core/i18n/language.ts";

export function canSend(cluster: Cluster): boolean {
  return cluster.quorum && !cluster.read_only;
}

export function stateOf(cluster: Cluster | undefined): "unknown" | "good" | "degraded" | "paused" {
  if (cluster === undefined) return "unknown";
  if (!canSend(cluster)) return "paused";
  const is_whole = cluster.up === cluster.voters && spareReplicas(cluster) >= Math.floor((cluster.voters - 1) / 2);
  return is_whole ? "good" : "degraded";
}

/** How many more replicas can fail; negative while users cannot send. */
export function spareReplicas(cluster: Cluster): number {
  return canSend(cluster) ? cluster.may_fail : -1;
}

export function summary(cluster: Cluster | undefined): string {
  if (cluster === undefined) return words.value.cluster.unknown;
  const { up, voters } = cluster;
  if (voters === 1 && canSend(cluster)) return words.value.cluster.single;
  return words.value.cluster.summary({ up, voters, paused: !canSend(cluster), spare: spareReplicas(cluster) });
}
