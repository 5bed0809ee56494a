// Tells screen readers about new messages and reactions.

import { words } from "../core/i18n/language.ts";
import { contentOf } from "../features/message-view/summary.ts";
import { labelledName } from "../ui/guest-label.tsx";
import { openRoom } from "../ui/navigation/route.ts";
import { isThreadOpen } from "../ui/navigation/view-state.ts";
import { isSilenced } from "../core/store/blocked.ts";
import { newEvents, session } from "../core/store/session.ts";
import type { Workspace } from "../core/store/workspace.ts";
import type { MessageEvent, RoomEvent } from "../core/protocol/event.ts";
import type { RoomSync } from "../core/sync/room-sync.ts";
import { ROOM_MENTION } from "../core/sync/unread.ts";
import { announce } from "../ui/announcer.tsx";

/** An imported reaction has no mark but its old time. The margin allows for a wrong clock of the device. */
const REACTION_AGE_MS_MAX = 60 * 60_000;

export function announceEvents(): void {
  newEvents.listener = (room, event) => {
    const current = session.peek();
    if (current.kind !== "signed-in") return;
    const { workspace } = current;
    const isInOpenThread = event.kind === "message" && isThreadOpen(room.id, event.reply_to ?? 0);
    if (room.id === openRoom.value || isInOpenThread) announceEvent(workspace, room, event);
    else if (!isSilenced(workspace.blocked.peek(), room, event)) announceCall(workspace, room, event);
  };
}

/** What happens in the open room or thread: new messages, own reactions and those to own messages. */
function announceEvent(workspace: Workspace, { log }: RoomSync, event: RoomEvent): void {
  const own_id = workspace.user.id;
  const is_own = event.author.id === own_id;
  const { name } = event.author;
  if (event.kind === "message" && !is_own) announce(spoken(workspace, event));
  if (event.kind !== "reaction_added") return;
  const of = log.find(event.of);
  if (of?.kind === "message" && of.imported && Date.now() - event.ts > REACTION_AGE_MS_MAX) return;
  const text = words.value.timeline;
  if (is_own) announce(text.reactedYourself(event.emoji));
  else if (of?.kind === "message" && of.author.id === own_id)
    announce(text.reacted({ name, emoji: event.emoji, text: contentOf(of) }));
}

/** Messages in other rooms that the sidebar counts in colour: direct ones and mentions. */
function announceCall(workspace: Workspace, room: RoomSync, event: RoomEvent): void {
  const own_id = workspace.user.id;
  if (event.kind !== "message" || event.author.id === own_id || room.level === "nothing") return;
  const is_direct = room.kind === "direct";
  if (!is_direct && event.mentions?.some((user) => user === own_id || user === ROOM_MENTION) !== true) return;
  const where = is_direct ? words.value.people.direct.title : workspace.titleOf(room);
  announce(`${where}, ${spoken(workspace, event)}`);
}

function spoken(workspace: Workspace, message: MessageEvent): string {
  const name = message.shown_name ?? labelledName(workspace, message.author);
  const text = contentOf(message);
  return message.reply_to === undefined ? `${name}: ${text}` : words.value.timeline.replied({ name, text });
}
