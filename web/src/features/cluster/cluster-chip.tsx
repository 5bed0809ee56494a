// The state of the servers below the name of the team: one linked dot per voter, and its meaning.

import type { Cluster } from "../../generated/api.ts";
import { words } from "../../core/i18n/language.ts";
import { stateOf, summary } from "./summary.ts";

export const CLUSTER_PANEL_ID = "cluster-panel";

export function ClusterDots({ cluster }: { cluster: Cluster }) {
  return (
    <span class="dots" aria-hidden="true">
      {Array.from({ length: cluster.voters }, (_, index) => (
        <span key={index} class={index < cluster.up ? "dot" : "dot dot-down"} />
      ))}
    </span>
  );
}

export function ClusterChip({ cluster }: { cluster: Cluster | undefined }) {
  const label = summary(cluster);
  return (
    <button
      type="button"
      class="safety-chip"
      data-testid="cluster-chip"
      data-state={stateOf(cluster)}
      data-up={cluster?.up}
      data-voters={cluster?.voters}
      data-quorum={cluster?.quorum ?? false}
      popovertarget={CLUSTER_PANEL_ID}
      title={label}
    >
      {cluster !== undefined && <ClusterDots cluster={cluster} />}
      <span>{chipText(cluster)}</span>
    </button>
  );
}

function chipText(cluster: Cluster | undefined): string {
  const text = words.value;
  if (cluster === undefined) return text.cluster.unknown;
  const state = stateOf(cluster);
  if (state === "paused") return text.safety.paused;
  if (state === "good") return text.safety.good;
  const { up, voters } = cluster;
  return up < voters ? text.safety.down({ down: voters - up, voters }) : text.safety.attention;
}
