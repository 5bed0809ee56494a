// The time that an upload or an import still needs. Tests: test/features/import-export/time-left.test.ts

/** An estimate from less time than this would jump about. */
const MEASURED_MS_MIN = 2_000;

/** Undefined until there is a basis for it. */
export function secondsLeft(done: number, total: number, elapsedMs: number): number | undefined {
  if (done <= 0 || elapsedMs < MEASURED_MS_MIN) return undefined;
  return ((Math.max(0, total - done) / done) * elapsedMs) / 1000;
}

/** Rounded up, such as "3 minutes". */
export function durationText(seconds: number, language: string): string {
  const [unit, count] =
    seconds < 60
      ? ["second", Math.max(5, Math.ceil(seconds / 5) * 5)]
      : seconds < 120 * 60
        ? ["minute", Math.ceil(seconds / 60)]
        : ["hour", Math.ceil(seconds / 3600)];
  return new Intl.NumberFormat(language, { style: "unit", unit, unitDisplay: "long" }).format(count);
}
