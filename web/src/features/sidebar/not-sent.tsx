// Links to messages that failed in a room that is no longer in the sidebar, such as after a removal or a restore.

import type { VNode } from "preact";

import { words } from "../../core/i18n/language.ts";
import { RetryIcon } from "../../ui/icons.tsx";
import { showFromSidebar } from "../../ui/navigation/open-list.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

export function NotSent(): VNode[] {
  const workspace = useWorkspace();
  const rooms = workspace.outbox.value
    .filter(({ progress, stored }) => progress === "failed" && workspace.room(stored.room) === undefined)
    .map(({ stored }) => stored.room);
  return [...new Set(rooms)].map((room) => (
    <li key={room}>
      <button
        type="button"
        class="room-item room-item-unread"
        data-testid="not-sent"
        onClick={() => showFromSidebar(room)}
      >
        <RetryIcon />
        <span class="room-item-name">{words.value.states.failed}</span>
        <span class="call-count">{rooms.filter((one) => one === room).length}</span>
      </button>
    </li>
  ));
}
