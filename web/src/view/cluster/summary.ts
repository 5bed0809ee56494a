// Describes the state of the cluster in words.

import type { Cluster } from "../../generated/api.ts";
import { words } from "../../i18n/language.ts";

/** How many more replicas can fail; negative without a quorum. */
function spareReplicas(cluster: Cluster): number {
  const majority = Math.floor(cluster.voters / 2) + 1;
  return cluster.quorum ? Math.max(0, cluster.up - majority) : -1;
}

export function summary(cluster: Cluster | undefined): string {
  if (cluster === undefined) return words.value.cluster.unknown;
  return words.value.cluster.summary(cluster.up, cluster.voters, spareReplicas(cluster));
}

/** What the state means for messages, for users who do not know the word "quorum". */
export function meaning(cluster: Cluster): string {
  const text = words.value.cluster;
  const majority = Math.floor(cluster.voters / 2) + 1;
  const spare = spareReplicas(cluster);
  if (spare < 0) return text.meaningNone(majority);
  return spare === 0 && cluster.voters > 1 ? text.meaningLast : text.meaningWell(majority, cluster.voters);
}
