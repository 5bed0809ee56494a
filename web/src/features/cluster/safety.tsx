// The status of the servers in plain words: what it means for messages, and each server.

import type { ComponentChildren } from "preact";

import type { Cluster, Replica } from "../../generated/api.ts";
import { language, words } from "../../core/i18n/language.ts";
import { dayName } from "../../ui/dates.ts";
import { CheckIcon, CloseIcon } from "../../ui/icons.tsx";
import { NextIcon } from "../../ui/on-demand-icons.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { useClusterEvents } from "./events.ts";
import { duration } from "./event-text.ts";
import { lastPause } from "./last-pause.ts";
import { meaning } from "./meaning.ts";
import { openClusterDetails } from "./open-details.ts";
import { canSend, stateOf } from "./summary.ts";
import { serverWords } from "./texts/words.ts";
import { useLiveCluster } from "./use-live-cluster.ts";

export function Safety() {
  const workspace = useWorkspace();
  const cluster = useLiveCluster();
  const text = words.value.safety;
  const locale = language.value;
  // Renders again when the outbox changes, because a new latency comes with an ack.
  workspace.outbox.value;
  const latency_ms = workspace.engine.latency.commits_ms.at(-1);
  const failure = lastPause(useClusterEvents(workspace));
  return (
    <div class="safety" data-state={stateOf(cluster)}>
      <h2>{title(cluster)}</h2>
      {cluster !== undefined && <p data-testid="safety-meaning">{meaning(cluster)}</p>}
      {cluster !== undefined && (
        <ol class="safety-servers">
          {cluster.replicas.map((replica) => (
            <Server key={replica.node} replica={replica} />
          ))}
        </ol>
      )}
      <dl class="safety-facts">
        {latency_ms !== undefined && (
          <Fact label={text.lastMessage}>{duration(latency_ms, locale)}</Fact>
        )}
        {failure !== undefined && (
          <Fact label={text.lastFailure}>
            {text.pause({ day: dayName(failure.ts), pause: duration(failure.pause_ms, locale) })}
          </Fact>
        )}
      </dl>
      <button type="button" class="safety-more" data-testid="safety-details" onClick={openClusterDetails}>
        {text.details}
        <NextIcon />
      </button>
    </div>
  );
}

function title(cluster: Cluster | undefined): string {
  const text = words.value;
  if (cluster === undefined) return text.cluster.unknown;
  return canSend(cluster) ? text.safety.title : text.safety.paused;
}

function Server({ replica }: { replica: Replica }) {
  const is_up = replica.role !== "unreachable" && replica.problem === undefined;
  return (
    <li class={is_up ? undefined : "safety-down"}>
      <span class="safety-mark">{is_up ? <CheckIcon /> : <CloseIcon />}</span>
      <b>{words.value.safety.server(replica.name)}</b>
      <span>{conditionOf(replica)}</span>
    </li>
  );
}

function conditionOf({ role, problem, uptime_ms }: Replica): string {
  const text = words.value.safety;
  if (role === "unreachable") return text.isDown;
  if (problem !== undefined) return serverWords.value.problems[problem];
  return uptime_ms === undefined ? text.isUp : text.up(duration(uptime_ms, language.value));
}

function Fact({ label, children }: { label: string; children: ComponentChildren }) {
  return (
    <div>
      <dt>{label}</dt>
      <dd>{children}</dd>
    </div>
  );
}
