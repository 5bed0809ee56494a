// Follows a link to a message of the open room: loads the message, scrolls to it and opens its thread.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import { words } from "../../../core/i18n/language.ts";
import type { Seq } from "../../../core/protocol/event.ts";
import { changesOf, isExpired } from "../../../core/sync/current-message.ts";
import type { RoomSync } from "../../../core/sync/room-sync.ts";
import { openMessage, showRoom } from "../../../ui/navigation/route.ts";
import { panel } from "../../../ui/navigation/view-state.ts";
import { tell } from "../../../ui/toast.tsx";
import { isTyping } from "../../../ui/typing-hand.ts";
import { panelCoversRoom } from "../../../ui/widths.ts";
import { firstSeq, items } from "../row-window.ts";
import type { Viewport } from "./use-viewport.ts";

interface MessageLinkOptions {
  isLoaded: boolean;
  isOffline: boolean;
  /** The linked message has been loaded, or cannot be. */
  settled(): void;
}

/** Returns the `seq` of the row to highlight. */
export function useMessageLink(viewport: Viewport, options: MessageLinkOptions): Seq | undefined {
  const { room, scroller } = viewport;
  const { isLoaded, isOffline, settled } = options;
  const target = useSignal<Seq | undefined>(undefined);

  const follow = async (seq: Seq) => {
    const exists = await room.loadAround(seq).catch(() => undefined);
    settled();
    if (exists === undefined) return tell(words.value.errors.internal, "failed");
    if (!exists) return tell(words.value.panel.notThere, "failed");
    // The user has opened another room meanwhile.
    if (!scroller.current?.isConnected) return;
    const event = room.log.find(seq);
    if (event?.kind === "message" && isExpired(event, changesOf(room.log.pieces)))
      tell(words.value.actions.deleted);
    const thread = event?.kind === "message" ? event.reply_to : undefined;
    if (thread !== undefined) {
      // Back must lead from the thread to the room. The reply's URL would open the thread again.
      showRoom(room.id, "replace");
      panel.value = { kind: "thread", room: room.id, seq: thread, reply: seq };
    } else if (panelCoversRoom.value) panel.value = undefined;
    const row = rowOf(room, seq);
    target.value = row;
    viewport.jump(row, (list) => {
      // The card of a forwarded message has the `seq` of its original, which may be in another room.
      const found = list.querySelector<HTMLElement>(`[data-seq="${row}"]:not(.message-view)`);
      found?.scrollIntoView({ block: "center" });
      if (thread === undefined && !isTyping()) found?.focus({ preventScroll: true });
    });
  };

  useEffect(() => {
    const link = openMessage.value;
    if (link?.room !== room.id) return;
    // A link to a message that is not on the device waits for the connection.
    if (!isLoaded && !(isOffline && room.log.find(link.seq))) return;
    openMessage.value = undefined;
    void follow(link.seq);
  }, [openMessage.value, isLoaded, isOffline]);

  return target.value;
}

/** A reply has a row of its own only if it was also sent to the room, or if its thread begins far above. */
function rowOf(room: RoomSync, seq: Seq): Seq {
  const event = room.log.find(seq);
  if (event?.kind !== "message" || event.also_in_room) return seq;
  const late = items(room.log.pieces).find(
    (item) => item.kind === "replies" && item.events.some((reply) => reply.seq === seq),
  );
  return late === undefined ? (event.reply_to ?? seq) : firstSeq(late);
}
