// A proxy in front of the gateway may ask people to sign in, and that sign-in may end while the page
// is open. Sockets then fail without a reason, so the page asks over HTTP, and lets the browser show
// the sign-in page of the proxy.

import { computed, effect } from "@preact/signals";

import { backoffMs } from "../../core/socket/backoff.ts";
import { session } from "../../core/store/session.ts";
import { reload } from "../../ui/not-loaded.tsx";

const INTERVAL_MS = 10_000;

const is_disconnected = computed(
  () =>
    session.value.kind === "signed-in" && session.value.workspace.status.value.kind !== "ready",
);

export function noticeProxySignIn(): void {
  effect(() => {
    if (!is_disconnected.value) return;
    let timer: ReturnType<typeof setTimeout>;
    const schedule = (attempt: number) => {
      timer = setTimeout(
        () => {
          void check();
          schedule(attempt + 1);
        },
        INTERVAL_MS + backoffMs(attempt, Math.random),
      );
    };
    schedule(0);
    return () => clearTimeout(timer);
  });
}

async function check(): Promise<void> {
  const current = session.value;
  // A socket that reaches a busy gateway has passed the proxy.
  if (current.kind !== "signed-in" || current.workspace.engine.isGreeted) return;
  // The gateway answers this without a session.
  const answer = await fetch("api/v1/cluster", { redirect: "manual" }).catch(() => undefined);
  if (answer === undefined) return;
  if (answer.type === "opaqueredirect" || answer.status === 401 || answer.status === 403) reload();
  if (answer.ok) current.workspace.report.httpAnswered();
}
