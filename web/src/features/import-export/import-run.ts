// The import of this page. It goes on while the administration is closed, and ends with the session.

import { effect, signal } from "@preact/signals";

import type { ImportProgress, ImportReport } from "../../generated/api.ts";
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
  | { kind: "stopped" };

export interface ImportRun {
  request: ImportRequest;
  state: ImportState;
}

/** The running import, or the last one. */
export const importRun = signal<ImportRun | undefined>(undefined);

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
  const listener: ImportListener = {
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
    (error: unknown): ImportState =>
      error instanceof RequestCancelled ? { kind: "stopped" } : { kind: "failed", error },
  );
  if (running !== own) return undefined;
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
});
