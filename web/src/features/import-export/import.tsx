// Brings in the history of another chat: the form, the progress and the result of a run.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

import type { ErrorCode } from "../../generated/api.ts";
import type { ImportMode, ImportRequest } from "./http.ts";
import { language } from "../../core/i18n/language.ts";
import { importExportWords } from "./texts/words.ts";
import { durationText } from "./time-left.ts";
import { type ImportRun, importRun, type RunningImport, startImport, stopImport } from "./import-run.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { tell } from "../../ui/toast.tsx";
import { reasonOf } from "../../ui/attempt.ts";
import "../../ui/styles/data-pages.css";
import "./import-export.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { ImportForm } from "./import-form.tsx";
import { Report } from "./import-report.tsx";
import { ProgressBar } from "./progress-bar.tsx";
import { Unclaimed } from "./unclaimed.tsx";

export function Import(): VNode {
  const text = importExportWords.value.importing;
  const isOwner = useWorkspace().me.value.role === "owner";
  const run = importRun.value;
  const isRunning = run?.state.kind === "running";
  const result = useRef<HTMLDivElement>(null);
  const question = useRef<HTMLFieldSetElement>(null);
  /** Whether the user has started a run since this section was opened. */
  const hasStarted = useSignal(false);
  useLayoutEffect(() => {
    // The progress and the result are below the form, and on a phone below the screen.
    if (!hasStarted.value) return;
    const isAsking = !isRunning && run?.request.owner === undefined;
    const next = (isAsking && question.current) || result.current;
    next?.focus({ preventScroll: true });
    next?.scrollIntoView({ block: "start" });
  }, [isRunning]);
  const start = async (request: ImportRequest): Promise<void> => {
    hasStarted.value = true;
    const state = await startImport(request);
    // The user may have closed the window long ago.
    if (state?.kind === "finished") {
      const { ended, incomplete } = importExportWords.peek().report;
      const { missing } = state.report;
      if (missing > 0 && request.mode !== "dry_run") tell(incomplete(missing), "failed");
      else tell(ended[request.mode]);
    }
    if (result.current !== null) return;
    if (state?.kind === "unanswered") tell(importExportWords.peek().importing.owner.notImported, "failed");
    if (state?.kind === "failed") tell(failureOf(state.error), "failed");
  };
  return (
    <div class="data-page">
      <section class="dialog-part">
        <p class="hint">{isOwner ? text.lead : text.onlyOwners}</p>
        {isOwner && (
          <ImportForm
            last={run?.request}
            isBusy={isRunning}
            question={question}
            start={(request) => void start(request)}
          />
        )}
      </section>
      {isOwner && run !== undefined && (
        <div
          ref={result}
          class="dialog-part data-result"
          tabIndex={-1}
          data-testid="import-run"
          data-state={run.state.kind}
          hidden={run.state.kind === "unanswered"}
        >
          <Run {...run} />
        </div>
      )}
      {/* An import that has ended in any way may have added people. */}
      <Unclaimed key={isRunning && run.request.mode === "import"} />
    </div>
  );
}

function Run({ request, state }: ImportRun): VNode | null {
  const text = importExportWords.value.importing;
  switch (state.kind) {
    case "running":
      return <Progress mode={request.mode} state={state} />;
    case "finished":
      return <Report request={request} report={state.report} />;
    case "stopped":
      return <p>{text.stopped}</p>;
    case "unanswered":
      // The question says so.
      return null;
    case "failed":
      return (
        <div role="alert">
          <p class="hint-error">{failureOf(state.error)}</p>
          {state.error instanceof RequestFailed && (
            <p class="hint" lang="en">
              {state.error.message}
            </p>
          )}
        </div>
      );
  }
}

function failureOf(error: unknown): string {
  const texts: Partial<Record<ErrorCode, string>> = importExportWords.value.importing.errors;
  return (error instanceof RequestFailed && texts[error.code]) || reasonOf(error);
}

function Progress({ mode, state }: { mode: ImportMode; state: RunningImport }): VNode {
  const text = importExportWords.value.importing;
  const { step, done, total, secondsLeft } = state;
  const left = secondsLeft === undefined ? undefined : text.left(durationText(secondsLeft, language.value));
  return (
    <>
      <h4>{text.running[mode]}</h4>
      <ProgressBar label={text.steps[step]} done={done} total={total} note={left} />
      <p class="hint">{text.keepOpen}</p>
      <button type="button" class="button dialog-button" data-testid="import-stop" onClick={stopImport}>
        {text.stop}
      </button>
    </>
  );
}
