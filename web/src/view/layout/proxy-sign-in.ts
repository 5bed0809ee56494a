// A proxy in front of the gateway may ask people to sign in, and that sign-in may end while the page
// is open. Sockets then fail without a reason, so the page asks over HTTP, and lets the browser show
// the sign-in page of the proxy.

import { computed, effect } from "@preact/signals";

import { session } from "../../store/session.ts";
import { reload } from "../elements/not-loaded.tsx";

const INTERVAL_MS = 10_000;

const is_disconnected = computed(
  () =>
    session.value.kind === "signed-in" && session.value.workspace.status.value.kind !== "ready",
);

export function noticeProxySignIn(): void {
  effect(() => {
    if (!is_disconnected.value) return;
    const timer = setInterval(() => void check(), INTERVAL_MS);
    return () => clearInterval(timer);
  });
}

async function check(): Promise<void> {
  // The gateway answers this without a session.
  const answer = await fetch("api/v1/cluster", { redirect: "manual" }).catch(() => undefined);
  if (answer === undefined) return;
  if (answer.type === "opaqueredirect" || answer.status === 401 || answer.status === 403) reload();
  const current = session.value;
  if (answer.ok && current.kind === "signed-in") current.workspace.report.httpAnswered();
}
