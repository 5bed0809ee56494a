// Fault injection: buttons that break replicas, for owners and admins. Needs the setting `demo`.

import { useSignal } from "@preact/signals";

import type { Cluster, Replica } from "../../generated/api.ts";
import { injectFault, type ReplicaFault } from "../../core/http/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { spareReplicas } from "./summary.ts";

const FAULTS: ReplicaFault[] = ["kill", "pause", "cut_off"];

export function FaultButtons({ cluster }: { cluster: Cluster }) {
  const text = allWords.value.demo;
  /** A fault that would end the quorum, so its button must be pressed twice. */
  const unconfirmed = useSignal("");
  const failure = useSignal("");
  const spare = spareReplicas(cluster);

  const press = async (replica: Replica, fault: ReplicaFault) => {
    const key = `${replica.node} ${fault}`;
    failure.value = "";
    if (spare < 1 && replica.role !== "unreachable" && unconfirmed.value !== key) {
      unconfirmed.value = key;
      return;
    }
    unconfirmed.value = "";
    try {
      await injectFault(replica.node, fault);
    } catch (error) {
      failure.value = text.refused(error instanceof Error ? error.message : String(error));
    }
  };

  return (
    <section class="fault-buttons" data-testid="demo-buttons" aria-label={text.title}>
      <h3>{text.title}</h3>
      <p class="hint">{text.lead}</p>
      {cluster.replicas.map((replica) => (
        <div key={replica.node} class="fault-row" role="group" aria-label={text.of(replica.name)}>
          <span>{replica.name}</span>
          {FAULTS.map((fault) => (
            <button
              key={fault}
              type="button"
              class="button button-small"
              data-testid={`demo-${fault}-${replica.name}`}
              onClick={() => void press(replica, fault)}
            >
              {text.faults[fault]}
            </button>
          ))}
        </div>
      ))}
      <p class="hint" role="status" data-testid="demo-words">
        {unconfirmed.value !== "" ? text.sure : failure.value}
      </p>
    </section>
  );
}
