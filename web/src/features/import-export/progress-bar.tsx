// How far a long task is.

import type { VNode } from "preact";

import { language } from "../../core/i18n/language.ts";

interface ProgressBarProps {
  label: string;
  done: number;
  /** 0 while it is unknown. */
  total: number;
  note?: string | undefined;
}

export function ProgressBar({ label, done, total, note }: ProgressBarProps): VNode {
  const percent = new Intl.NumberFormat(language.value, { style: "percent" });
  const share = total > 0 ? percent.format(Math.min(100, Math.floor((100 * done) / total)) / 100) : undefined;
  return (
    <div class="import-export-progress" data-testid="progress">
      <p>
        <span role="status">{label}</span>
        <span class="hint">{[share, note].filter(Boolean).join(", ")}</span>
      </p>
      {/* A bar that has had a value cannot return to having none. */}
      {total > 0 ? (
        <progress key="known" aria-label={label} value={done} max={total} />
      ) : (
        <progress key="unknown" aria-label={label} />
      )}
    </div>
  );
}
