// The contents of the cluster panel, which ask the gateway for slot numbers while the panel is open.

import type { Signal } from "@preact/signals";

import type { Cluster, Replica } from "../../generated/api.ts";
import { language, words } from "../../core/i18n/language.ts";
import { serverWords } from "./texts/words.ts";
import { CloseIcon } from "../../ui/icons.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { CLUSTER_PANEL_ID } from "./cluster-chip.tsx";
import { CommitLatency } from "./commit-latency.tsx";
import { duration } from "./event-text.ts";
import { FaultButtons } from "./fault-buttons.tsx";
import { RecentEvents } from "./recent-events.tsx";
import { Safety } from "./safety.tsx";
import { meaning } from "./meaning.ts";
import { summary } from "./summary.ts";
import { useLiveCluster } from "./use-live-cluster.ts";

export function PanelContents({ is_detailed }: { is_detailed: Signal<boolean> }) {
  const workspace = useWorkspace();
  const cluster = useLiveCluster();
  if (!is_detailed.value)
    return (
      <Safety
        cluster={cluster}
        showDetails={() => {
          is_detailed.value = true;
        }}
      />
    );
  return (
    <>
      <header>
        <h2>{words.value.cluster.title}</h2>
        <button
          type="button"
          class="button-icon"
          popovertarget={CLUSTER_PANEL_ID}
          popovertargetaction="hide"
          aria-label={words.value.close}
        >
          <CloseIcon />
        </button>
      </header>
      <p class="cluster-summary" data-testid="cluster-summary">
        <strong>{summary(cluster)}</strong> {cluster !== undefined && meaning(cluster)}
      </p>
      {cluster !== undefined && <Replicas cluster={cluster} />}
      {cluster?.demo === true && workspace.may_administer && <FaultButtons cluster={cluster} />}
      <CommitLatency />
      <RecentEvents />
    </>
  );
}

function Replicas({ cluster }: { cluster: Cluster }) {
  const text = serverWords.value;
  return (
    <>
      <table class="replicas">
        <thead>
          <tr>
            <th scope="col">{text.replica}</th>
            <th scope="col">{text.role}</th>
            <th scope="col">{text.ballot}</th>
            <th scope="col">{text.decided}</th>
            <th scope="col">{text.applied}</th>
            <th scope="col">{text.lag}</th>
          </tr>
        </thead>
        <tbody>
          {cluster.replicas.map((replica) => (
            <ReplicaRow key={replica.node} replica={replica} />
          ))}
        </tbody>
      </table>
      <dl class="cluster-facts">
        <div>
          <dt>{text.gateway}</dt>
          <dd>{cluster.gateway}</dd>
        </div>
        <div>
          <dt>{text.membership}</dt>
          <dd>{cluster.membership ? text.answers : text.absent}</dd>
        </div>
        <div>
          <dt>{text.epoch}</dt>
          <dd>{cluster.epoch}</dd>
        </div>
      </dl>
    </>
  );
}

function ReplicaRow({ replica }: { replica: Replica }) {
  const text = serverWords.value;
  const number = (value: number | undefined) => value?.toLocaleString(language.value) ?? "–";
  const is_up = replica.role !== "unreachable" && replica.problem === undefined;
  return (
    <tr data-testid="replica" data-node={replica.node} data-role={replica.role}>
      <th scope="row">
        <span class={is_up ? "dot" : "dot dot-down"} aria-hidden="true" />
        {replica.name}
        <span class="replica-facts">{factsOf(replica)}</span>
      </th>
      <td class={`role role-${replica.role}`}>
        {text.roles[replica.role]}
        {replica.suspected && replica.role !== "unreachable" && (
          <span class="suspected">{text.suspected}</span>
        )}
        {replica.problem !== undefined && <span class="suspected">{text.problems[replica.problem]}</span>}
      </td>
      <td>{replica.ballot ?? "–"}</td>
      <td>{number(replica.decided)}</td>
      <td>{number(replica.applied)}</td>
      <td>{number(replica.lag)}</td>
    </tr>
  );
}

/** Such as "up 3 min · log 1.2 MB · disk 2.1 ms". */
function factsOf({ uptime_ms, log_bytes, disk_us }: Replica): string {
  const text = serverWords.value;
  const locale = language.value;
  const number = (value: number) => value.toLocaleString(locale, { maximumFractionDigits: 1 });
  return [
    ...(uptime_ms === undefined ? [] : [text.uptime(duration(uptime_ms, locale))]),
    ...(log_bytes === undefined ? [] : [text.log(`${number(log_bytes / 1_000_000)} MB`)]),
    ...(disk_us === undefined ? [] : [text.disk(`${number(disk_us / 1_000)} ms`)]),
  ].join(" · ");
}
