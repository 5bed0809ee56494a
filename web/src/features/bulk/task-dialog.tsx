// A dialog that asks about a change to many people, shows its progress, and lists for whom it has failed.

import type { ComponentChildren, VNode } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";

import { listOf, words } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import type { ErrorReason } from "../../generated/api.ts";
import { reasonOf } from "../../ui/attempt.ts";
import { FormDialog } from "../../ui/form-dialog.tsx";
import { tell } from "../../ui/toast.tsx";
import { countOf, runTasks, type Task, type Unfinished } from "./tasks.ts";
import { bulkWords } from "./texts/words.ts";
import "./bulk.css";

interface TaskDialogProps {
  title: string;
  /** Whether closing the dialog would discard what the user has entered. */
  hasChanges?: boolean;
  /** Called before `close`, if every task has succeeded. */
  done?(): void;
  close(): void;
  /** The question, which is shown until it calls `start`. */
  children(start: (tasks: readonly Task[], success: string) => void): ComponentChildren;
}

interface Run {
  total: number;
  count: number;
  success: string;
  unfinished?: readonly Unfinished[];
}

export function TaskDialog({ title, hasChanges = false, done, close, children }: TaskDialogProps): VNode {
  const [run, setRun] = useState<Run>();
  const running = useRef<AbortController | undefined>(undefined);
  const isOpen = useRef(true);
  useEffect(
    () => () => {
      isOpen.current = false;
      running.current?.abort();
    },
    [],
  );

  const start = async (tasks: readonly Task[], success: string, total = countOf(tasks)): Promise<void> => {
    if (running.current !== undefined) return;
    running.current = new AbortController();
    const progress = (count: number): void =>
      setRun({ total, success, count: total - countOf(tasks) + count });
    progress(0);
    const unfinished = await runTasks(tasks, { stop: running.current.signal, progress });
    running.current = undefined;
    const count = total - countOf(unfinished);
    if (unfinished.length === 0) {
      tell(success);
      done?.();
      if (isOpen.current) close();
    } else if (isOpen.current) setRun({ total, count, success, unfinished });
    else tell(bulkWords.value.progress({ count, total }), "failed");
  };

  return (
    <FormDialog title={title} hasChanges={hasChanges && run === undefined} close={close}>
      {run === undefined ? (
        children(start)
      ) : (
        <Progress
          run={run}
          stop={() => running.current?.abort()}
          retry={(tasks) => void start(tasks, run.success, run.total)}
          close={close}
        />
      )}
    </FormDialog>
  );
}

interface ProgressProps {
  run: Run;
  stop(): void;
  retry(tasks: readonly Task[]): void;
  close(): void;
}

function Progress({ run: { count, total, unfinished }, stop, retry, close }: ProgressProps): VNode {
  const text = bulkWords.value;
  const status = useRef<HTMLParagraphElement>(null);
  // The button that had the focus has disappeared.
  useLayoutEffect(() => status.current?.focus(), [unfinished]);
  const label = text.progress({ count, total });
  return (
    <div class="bulk-progress">
      <p ref={status} tabIndex={-1} data-testid="bulk-progress">
        {label}
      </p>
      <progress aria-label={label} value={count} max={total} />
      {unfinished !== undefined && (
        <dl data-testid="bulk-failures">
          {byReason(unfinished).map(([reason, names]) => (
            <div key={reason}>
              <dt class="hint hint-error">{reason}</dt>
              <dd>{listOf(names)}</dd>
            </div>
          ))}
        </dl>
      )}
      <div class="dialog-actions">
        {/* The second click of a double click was meant for the button that has started the run. */}
        <button
          type="button"
          class="button"
          data-testid="bulk-stop"
          onClick={({ detail }) => detail < 2 && (unfinished === undefined ? stop() : close())}
        >
          {unfinished === undefined ? text.stop : words.value.close}
        </button>
        {unfinished !== undefined && (
          <button
            type="button"
            class="button button-primary"
            data-testid="bulk-retry"
            onClick={({ detail }) => detail < 2 && retry(unfinished)}
          >
            {allWords.value.failed.retry}
          </button>
        )}
      </div>
    </div>
  );
}

export function byReason(unfinished: readonly Unfinished[]): [reason: string, names: string[]][] {
  const groups = new Map<string, string[]>();
  for (const { subjects, error } of unfinished) {
    const reason = explain(error);
    const names = groups.get(reason) ?? [];
    for (const { name } of subjects) names.push(name);
    groups.set(reason, names);
  }
  return [...groups];
}

function explain(error: unknown): string {
  const text = bulkWords.value;
  if (!(error instanceof RequestFailed)) return error instanceof Error ? error.message : text.stopped;
  const reasons: Partial<Record<ErrorReason, string>> = text.reasons;
  return reasons[error.reason] ?? reasonOf(error);
}
