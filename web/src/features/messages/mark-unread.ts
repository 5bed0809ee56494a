// Makes a message and the later ones unread, by the marker that it is read by.

import { words } from "../../core/i18n/language.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { MessageEvent, RoomId } from "../../core/protocol/event.ts";
import { tell } from "../../ui/toast.tsx";
import { attempt } from "../../ui/attempt.ts";

export async function markUnread(workspace: Workspace, room: RoomId, event: MessageEvent): Promise<void> {
  const { seq, reply_to: thread } = event;
  if (event.thread_only && thread !== undefined) {
    const request = workspace.threads.peek()?.markers.markUnread(room, thread, seq - 1);
    if (request === undefined) return tell(words.value.recovery.notLoaded, "failed");
    if (!(await attempt(request))) return;
  } else {
    workspace.engine.reads.markUnread(room, seq - 1);
  }
  tell(words.value.actions.markedUnread);
}
