// Explains the state of the cluster in its panel.

import type { Cluster } from "../../generated/api.ts";
import { serverWords } from "./texts/words.ts";
import { spareReplicas } from "./summary.ts";

/** What the state means for messages, for users who do not know the word "quorum". */
export function meaning(cluster: Cluster): string {
  const text = serverWords.value;
  const majority = Math.floor(cluster.voters / 2) + 1;
  const spare = spareReplicas(cluster);
  if (cluster.read_only) return text.meaningFull;
  if (spare < 0) return text.meaningNone(majority);
  const { voters } = cluster;
  if (voters === 1) return text.meaningSingle;
  return spare === 0 ? text.meaningLast : text.meaningWell({ majority, voters, spare });
}
