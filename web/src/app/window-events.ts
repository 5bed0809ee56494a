// Forwards the window's events to a workspace until it stops.

import type { Workspace } from "../core/store/workspace.ts";
import { INPUT_EVENTS } from "../core/sync/away.ts";

export function forwardWindowEvents(workspace: Workspace): void {
  const { engine, report } = workspace;
  const options = { signal: workspace.stopped, passive: true };
  const on = <Type extends keyof WindowEventMap>(
    type: Type,
    listener: (event: WindowEventMap[Type]) => void,
  ) => addEventListener(type, listener, options);

  if (!navigator.onLine) report.networkChanged(false);
  on("online", () => {
    report.networkChanged(true);
    engine.probe();
  });
  on("offline", () => {
    report.networkChanged(false);
    engine.interrupt();
  });
  on("pageshow", () => engine.probe());
  on("pagehide", () => workspace.flush());
  on("storage", (event) => workspace.storage.drafts.storageChanged(event));

  // The same input as in ui/seen.ts, so that a user who reads is not shown as away.
  const input = () => workspace.activity.peek()?.presence.userInput();
  for (const type of INPUT_EVENTS) addEventListener(type, input, { ...options, capture: true });
  on("focus", input);
  const visibilityChanged = () => {
    if (document.visibilityState !== "visible") return;
    engine.probe();
    input();
  };
  document.addEventListener("visibilitychange", visibilityChanged, options);
}
