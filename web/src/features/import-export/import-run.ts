// The import of this page. It goes on while the administration is closed, and ends with the session.

import { effect, signal } from "@preact/signals";

import type { ImportProgress, ImportReport, OwnerCandidate } from "../../generated/api.ts";
import { type ImportListener, type ImportRequest, runImport } from "./http.ts";
import { secondsLeft } from "./time-left.ts";
import { RequestCancelled } from "../../core/sync/requests.ts";
import { session } from "../../core/store/session.ts";

export interface RunningImport {
  kind: "running";
  step: "uploading" | ImportProgress["step"];
  done: number;
  /** 0 while it is unknown. */
  total: number;
  secondsLeft?: number | undefined;
}

export type ImportState =
  | RunningImport
  | { kind: "finished"; report: ImportReport }
  | { kind: "failed"; error: unknown }
  | { kind: "stopped" }
  /** The gateway has imported nothing, because the user must first say who they are. */
  | { kind: "unanswered" };

export interface ImportRun {
  request: ImportRequest;
  state: ImportState;
}

/** The running import, or the last one. */
export const importRun = signal<ImportRun | undefined>(undefined);

/** The people of an export who could be the user, and the run that has found them. */
const ownerQuestion = signal<{ request: ImportRequest; candidates: OwnerCandidate[] } | undefined>(undefined);

/** As `ImportRequest.owner`. */
export const ownerAnswer = signal<string | undefined>(undefined);

/** Empty until a run has read this export, and if the user is already matched. */
export function candidatesFor(wanted: Partial<Record<keyof ImportRequest, unknown>>): OwnerCandidate[] {
  const { request, candidates = [] } = ownerQuestion.value ?? {};
  const parts = ["format", "file", "mapping", "source"] as const;
  return parts.every((part) => request?.[part] === wanted[part]) ? candidates : [];
}

function askOwner(request: ImportRequest, candidates: OwnerCandidate[]): void {
  const answer = candidatesFor(request).length > 0 ? ownerAnswer.value : undefined;
  const namesakes = candidates.filter((one) => one.same_name);
  ownerQuestion.value = { request, candidates };
  if (answer === "" || candidates.some(({ id }) => id === answer)) return;
  ownerAnswer.value = namesakes.length === 1 ? namesakes[0]?.id : undefined;
}

let running: AbortController | undefined;

/** Returns how it has ended; undefined if another one runs, or the session has ended. */
export async function startImport(request: ImportRequest): Promise<ImportState | undefined> {
  if (running !== undefined) return undefined;
  const own = new AbortController();
  running = own;
  const show = (state: ImportState): void => {
    if (running === own) importRun.value = { request, state };
  };
  let startedMs: number | undefined;
  let candidates: OwnerCandidate[] | undefined;
  const listener: ImportListener = {
    candidates: (found) => {
      candidates = found;
    },
    uploaded: (done, total) => {
      startedMs ??= performance.now();
      const left = secondsLeft(done, total, performance.now() - startedMs);
      show({ kind: "running", step: "uploading", done, total, secondsLeft: left });
    },
    progress: ({ step, done, total, seconds_left: left }) =>
      show({ kind: "running", step, done, total, secondsLeft: left }),
  };
  show({ kind: "running", step: "uploading", done: 0, total: 0 });
  // Closing the page stops the import.
  addEventListener("beforeunload", (event) => event.preventDefault(), { signal: own.signal });
  const state = await runImport(request, listener, own.signal).then(
    (report): ImportState => ({ kind: "finished", report }),
    (error: unknown): ImportState => {
      if (request.mode === "import" && request.owner === undefined && candidates?.length)
        return { kind: "unanswered" };
      return error instanceof RequestCancelled ? { kind: "stopped" } : { kind: "failed", error };
    },
  );
  if (running !== own) return undefined;
  const isImported = request.mode === "import" && state.kind === "finished";
  if (candidates !== undefined) askOwner(request, isImported ? [] : candidates);
  show(state);
  own.abort();
  running = undefined;
  return state;
}

export function stopImport(): void {
  running?.abort();
}

// A report names private rooms, so the next user of this browser must not see it.
effect(() => {
  void session.value;
  stopImport();
  running = undefined;
  importRun.value = undefined;
  ownerQuestion.value = undefined;
});
