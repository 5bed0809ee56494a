// The number beside "Later" in the sidebar. Loaded on demand, and starts to follow the lists.

import { laterWords } from "./texts/words.ts";
import { laterOf } from "./store.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

export function LaterCount() {
  const later = laterOf(useWorkspace());
  const { scheduled = [], reminders = [] } = later.lists.value ?? {};
  const failed = scheduled.filter((one) => one.failed !== undefined).length;
  const count = later.saved.value.length + reminders.length + scheduled.length;
  if (count === 0) return null;
  return (
    <span
      class={failed > 0 ? "call-count" : "room-item-note"}
      data-testid="later-count"
      title={failed > 0 ? laterWords.value.failedHere(failed) : undefined}
    >
      {failed || count}
    </span>
  );
}
