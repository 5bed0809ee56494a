// What the banner above the room reports: a problem of the connection or the cluster, and that it
// has ended. Tests: test/core/store/connection-report.test.ts

import { batch, computed, effect, type ReadonlySignal, signal, untracked } from "@preact/signals";

import type { Cancel, Clock } from "../clock/clock.ts";
import type { Cluster } from "../../generated/api.ts";
import type { OutboxEntry } from "../outbox/outbox.ts";
import type { ConnectionStatus } from "../socket/connection.ts";

/** Shorter interruptions are not shown, unless the device itself reports that it is offline. */
export const RECONNECTING_AFTER_MS = 2_000;
/** A page whose first connection has failed this often has a problem, and is not merely loading. */
export const FIRST_FAILURES_MAX = 3;
/** A gateway that hangs makes no attempt fail for a long time. A busy one answers within 10 s. */
export const LOADING_SHOWN_MS = 11_000;
export const RECOVERED_SHOWN_MS = 6_000;
/** A normal election is over well before this, and is not shown. */
export const ELECTION_SHOWN_AFTER_MS = 2_000;
/** Servers that are up but have no leader for this long probably cannot reach each other. */
export const ELECTION_MS_MAX = 10_000;

export type Banner =
  | { kind: "stopped"; reason: string }
  | { kind: "offline" }
  /** The first connection takes long. */
  | { kind: "loading" }
  | { kind: "reconnecting" }
  /** The gateway answers requests, but no socket opens: a proxy does not forward them. */
  | { kind: "blocked" }
  /** A majority of the servers is up, but has no leader yet. */
  | { kind: "electing" }
  | { kind: "no-quorum"; cluster?: Cluster; waiting: number }
  /** `missed`: messages of others that were loaded. `sent`: own messages that had waited. */
  | { kind: "back"; from: "connection" | "no-quorum"; missed: number; sent: number };

export interface ConnectionReportOptions {
  clock: Clock;
  status: ReadonlySignal<ConnectionStatus>;
  cluster: ReadonlySignal<Cluster | undefined>;
  /** A request failed for lack of a quorum. */
  lacks_quorum: ReadonlySignal<boolean>;
  outbox: ReadonlySignal<readonly OutboxEntry[]>;
}

export class ConnectionReport {
  readonly banner: ReadonlySignal<Banner | undefined>;
  /** The cluster as shown to the user, for whom an election is not a loss of the quorum. */
  readonly cluster: ReadonlySignal<Cluster | undefined>;

  private readonly options: ConnectionReportOptions;
  private readonly is_offline = signal(false);
  private readonly is_interrupted = signal(false);
  private readonly recovered = signal<{ from: "connection" | "no-quorum"; missed: number } | undefined>(
    undefined,
  );
  /** The `cid` of each own message that waited during the problem. */
  private readonly waited = signal<ReadonlySet<string>>(new Set());
  /** Progress of the proof: an answer over HTTP, a refused socket after it, another answer. */
  private readonly blocked = signal<"unknown" | "answered" | "refused" | "proven">("unknown");
  /** The attempts that the first connection has left; none after it. */
  private readonly first_attempts = signal(FIRST_FAILURES_MAX);
  /** The first connection waits for its turn at a busy gateway, which is no problem to report. */
  private readonly isQueued = signal(false);
  /** The gateway closed the last socket itself. If there is no quorum, that is the reason. */
  private readonly isBehind = signal(false);
  private readonly lacking = computed(() => {
    const cluster = this.options.cluster.value;
    if (cluster?.quorum !== false) return "nothing";
    return cluster.up > cluster.voters / 2 ? "leader" : "majority";
  });
  private readonly election = signal<"brief" | "slow" | "stuck">("brief");
  private readonly endElectionEffect: () => void;
  private last_problem: Banner["kind"] | undefined;
  private was_ready = false;
  private cancelInterrupted: Cancel | undefined;
  private cancelRecovered: Cancel | undefined;
  private readonly endEffect: () => void;

  constructor(options: ConnectionReportOptions) {
    this.options = options;
    this.banner = computed(() => this.current());
    this.cluster = computed(() => {
      const cluster = options.cluster.value;
      return cluster && this.isElecting() ? { ...cluster, quorum: true } : cluster;
    });
    this.endElectionEffect = effect(() => this.timeElection());
    this.endEffect = effect(() => this.watchOutbox());
  }

  stop(): void {
    this.endEffect();
    this.endElectionEffect();
    this.cancelInterrupted?.();
    this.cancelRecovered?.();
  }

  /** The device reports that it has no network, or has one again. */
  networkChanged(is_online: boolean): void {
    batch(() => {
      this.is_offline.value = !is_online;
      if (!is_online) this.is_interrupted.value = true;
    });
  }

  /**
   * The gateway answered a request while no socket was open. A gateway that just started does that,
   * too, so one answer proves nothing.
   */
  httpAnswered(): void {
    const { blocked } = this;
    if (blocked.value === "unknown") blocked.value = "answered";
    else if (blocked.value === "refused") blocked.value = "proven";
  }

  statusChanged(status: ConnectionStatus): void {
    if (status.kind === "ready") this.blocked.value = "unknown";
    else if (status.kind === "waiting" && !status.is_refused) this.blocked.value = "unknown";
    else if (status.kind === "waiting" && this.blocked.value === "answered")
      this.blocked.value = "refused";
    if (status.kind === "waiting") {
      this.isQueued.value = status.isOverloaded === true && !this.was_ready;
      this.isBehind.value = status.isBehind === true;
      this.first_attempts.value -= 1;
    }
    if (status.kind !== "ready") {
      this.cancelInterrupted ??= this.options.clock.after(RECONNECTING_AFTER_MS, () => {
        this.is_interrupted.value = true;
        if (!this.was_ready) this.options.clock.after(LOADING_SHOWN_MS, () => (this.first_attempts.value = 0));
      });
      return;
    }
    this.cancelInterrupted?.();
    this.cancelInterrupted = undefined;
    // Later, `caughtUp` ends the interruption.
    if (!this.was_ready) this.is_interrupted.value = false;
    this.was_ready = true;
    this.isQueued.value = false;
    this.first_attempts.value = 0;
  }

  /** All messages that others wrote during the interruption are known. */
  caughtUp(missed: number): void {
    if (!this.is_interrupted.value && missed === 0) return;
    batch(() => {
      this.is_interrupted.value = false;
      this.recover("connection", missed);
    });
  }

  private recover(from: "connection" | "no-quorum", missed: number): void {
    this.recovered.value = { from, missed };
    this.scheduleEnd();
  }

  private scheduleEnd(): void {
    this.cancelRecovered?.();
    this.cancelRecovered = this.options.clock.after(RECOVERED_SHOWN_MS, () => {
      batch(() => {
        this.recovered.value = undefined;
        if (this.problem() === undefined) this.waited.value = new Set();
      });
    });
  }

  private timeElection(): Cancel | undefined {
    // When a lost majority returns, sending stays paused until there is a leader.
    const lacking = this.lacking.value;
    if (lacking !== "leader") this.election.value = lacking === "majority" ? "stuck" : "brief";
    if (lacking !== "leader" || this.election.peek() === "stuck") return undefined;
    const { clock } = this.options;
    const cancelSlow = clock.after(ELECTION_SHOWN_AFTER_MS, () => (this.election.value = "slow"));
    const cancelStuck = clock.after(ELECTION_MS_MAX, () => (this.election.value = "stuck"));
    return () => {
      cancelSlow();
      cancelStuck();
    };
  }

  private isElecting(): boolean {
    return this.lacking.value === "leader" && this.election.value !== "stuck";
  }

  private problem(): Banner | undefined {
    const status = this.options.status.value;
    if (status.kind === "stopped")
      return { kind: "stopped", reason: status.reason || String(status.code) };
    const isExplained = this.isBehind.value && !this.is_offline.value && this.lacking.value !== "nothing";
    if (this.is_interrupted.value && !isExplained) {
      if (this.is_offline.value && status.kind !== "ready") return { kind: "offline" };
      if (this.blocked.value === "proven") return { kind: "blocked" };
      return { kind: this.first_attempts.value > 0 || this.isQueued.value ? "loading" : "reconnecting" };
    }
    if (this.isElecting()) return this.election.value === "slow" ? { kind: "electing" } : undefined;
    const cluster = this.options.cluster.value;
    const waiting = unsent(this.options.outbox.value).length;
    if (cluster?.quorum === false) return { kind: "no-quorum", cluster, waiting };
    return this.options.lacks_quorum.value ? { kind: "no-quorum", waiting } : undefined;
  }

  private current(): Banner | undefined {
    const problem = this.problem();
    const recovered = this.recovered.value;
    if (problem !== undefined || recovered === undefined) return problem;
    const waiting = new Set(unsent(this.options.outbox.value));
    const sent = [...this.waited.value].filter((cid) => !waiting.has(cid)).length;
    return { kind: "back", ...recovered, sent };
  }

  /** Remembers what waits during a problem, to report later that it was sent. */
  private watchOutbox(): void {
    const problem = this.problem();
    const outbox = this.options.outbox.value;
    untracked(() => {
      const failed = new Set(
        outbox.filter(({ progress }) => progress === "failed").map(({ stored }) => stored.cid),
      );
      const added = problem === undefined ? [] : unsent(outbox);
      // A new problem counts only what waits because of it, not what was sent after the last one.
      const last_problem = this.last_problem;
      this.last_problem = problem?.kind;
      const is_new = problem !== undefined && last_problem === undefined;
      const earlier = is_new ? [] : this.waited.value;
      const waited = [...earlier, ...added].filter((cid) => !failed.has(cid));
      if (waited.length !== this.waited.value.size || added.length > 0)
        this.waited.value = new Set(waited);
      if (problem === undefined && last_problem === "no-quorum" && waited.length > 0)
        this.recover("no-quorum", 0);
      // A message that is sent while the banner is shown gives it its full time again.
      else if (this.recovered.value !== undefined && waited.length > 0) this.scheduleEnd();
    });
  }
}

/** Messages without an answer, except failed ones. */
function unsent(outbox: readonly OutboxEntry[]): string[] {
  return outbox
    .filter((entry) => entry.progress !== "failed" && entry.seq === undefined)
    .map((entry) => entry.stored.cid);
}
