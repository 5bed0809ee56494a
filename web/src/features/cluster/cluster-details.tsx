// The technical details of the servers in the side panel, which asks for slot numbers while it is open.

import type { ComponentChildren } from "preact";

import type { Cluster, Replica } from "../../generated/api.ts";
import { language } from "../../core/i18n/language.ts";
import { serverWords } from "./texts/words.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { CommitLatency } from "./commit-latency.tsx";
import { duration } from "./event-text.ts";
import { FaultButtons } from "./fault-buttons.tsx";
import { RecentEvents } from "./recent-events.tsx";
import { meaning } from "./meaning.ts";
import { summary } from "./summary.ts";
import { useLiveCluster } from "./use-live-cluster.ts";
import "./cluster-details.css";

export function ClusterDetails() {
  const workspace = useWorkspace();
  const cluster = useLiveCluster();
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: Keyboard users must be able to scroll the panel.
    <div class="panel-list cluster-details" tabIndex={0} data-testid="cluster-details">
      <p class="cluster-summary" data-testid="cluster-summary">
        <strong>{summary(cluster)}</strong> {cluster !== undefined && meaning(cluster)}
      </p>
      {cluster !== undefined && <Replicas cluster={cluster} />}
      {cluster?.demo === true && workspace.may_administer && <FaultButtons cluster={cluster} />}
      <RecentEvents />
      <CommitLatency />
    </div>
  );
}

function Replicas({ cluster }: { cluster: Cluster }) {
  const text = serverWords.value;
  return (
    <>
      <ol class="replicas">
        {cluster.replicas.map((replica) => (
          <ReplicaRow key={replica.node} replica={replica} />
        ))}
      </ol>
      <dl class="cluster-figures">
        <Figure label={text.gateway}>{cluster.gateway}</Figure>
        <Figure label={text.membership}>{cluster.membership ? text.answers : text.absent}</Figure>
        <Figure label={text.epoch}>{cluster.epoch}</Figure>
      </dl>
    </>
  );
}

function ReplicaRow({ replica }: { replica: Replica }) {
  const text = serverWords.value;
  const number = (value: number | undefined) => value?.toLocaleString(language.value) ?? "–";
  const is_up = replica.role !== "unreachable" && replica.problem === undefined;
  return (
    <li data-testid="replica" data-node={replica.node} data-role={replica.role}>
      <p class="replica-heading">
        <span class={is_up ? "dot" : "dot dot-down"} aria-hidden="true" />
        <b>{replica.name}</b>{" "}
        <span class={`replica-role role-${replica.role}`}>
          {text.roles[replica.role]}
          {replica.suspected && replica.role !== "unreachable" && (
            <span class="suspected">{text.suspected}</span>
          )}
          {replica.problem !== undefined && <span class="suspected">{text.problems[replica.problem]}</span>}
        </span>
      </p>
      <p class="replica-facts">{factsOf(replica)}</p>
      <dl class="cluster-figures">
        <Figure label={text.ballot}>{replica.ballot ?? "–"}</Figure>
        <Figure label={text.decided}>{number(replica.decided)}</Figure>
        <Figure label={text.applied}>{number(replica.applied)}</Figure>
        <Figure label={text.lag}>{number(replica.lag)}</Figure>
      </dl>
    </li>
  );
}

function Figure({ label, children }: { label: string; children: ComponentChildren }) {
  return (
    <div>
      <dt>{label}</dt>
      <dd>{children}</dd>
    </div>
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
