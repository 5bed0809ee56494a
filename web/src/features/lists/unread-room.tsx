// The card of a room in the list "Unread". Loads the events from the read marker on.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import { threadWords } from "../../core/i18n/threads/words.ts";
import { showRoom } from "../../ui/navigation/route.ts";
import { afterMarker, excerptOf } from "./unread-messages.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { PeopleIcon } from "../../ui/icons.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { MESSAGES_FIRST, MESSAGES_STEP, UnreadCard } from "./unread-card.tsx";

/** How far past the read marker a card looks for mentions. It only counts the later ones. */
const MENTION_SEARCH_EVENTS_MAX = 1_000;

export function UnreadRoomCard({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const limit = useSignal(MESSAGES_FIRST);
  const hasFailed = useSignal(false);
  const read = workspace.readSeq(room);
  const unread = workspace.engine.reads.unread(room);
  const { pieces, last } = room.log;
  const loaded = afterMarker(pieces, read);
  const excerpt = excerptOf({ ...loaded, ownId: workspace.user.id, limit: limit.value });
  const { missing } = loaded;
  const lacksMentions =
    room.kind !== "direct" &&
    excerpt.mentionCount < unread.mentions &&
    (missing ?? 0) - read < MENTION_SEARCH_EVENTS_MAX;
  const wanted = excerpt.first.length < limit.value || lacksMentions ? missing : undefined;
  const isBlocked = hasFailed.value;
  useEffect(() => {
    if (wanted === undefined || isBlocked) return;
    const startsGap = room.log.pieces.some(({ from }) => from === wanted);
    const request = startsGap ? room.fillGap(wanted, "after") : room.loadAround(wanted);
    request.catch(() => {
      hasFailed.value = true;
    });
  }, [room, wanted, isBlocked, hasFailed]);

  const title = workspace.titleOf(room);
  const partner = workspace.partnerIn(room);
  const isGroup = room.kind === "direct" && room.people.length > 2;
  const isLoading = wanted !== undefined || last < room.head;
  return (
    <UnreadCard
      testid="unread-room"
      room={room}
      title={title}
      symbol={
        partner === undefined ? (
          isGroup && <PeopleIcon />
        ) : (
          <Avatar id={partner} name={title} colour={workspace.colourOf(partner)} small />
        )
      }
      note={isGroup ? threadWords.value.group(room.people.length) : undefined}
      unread={unread}
      excerpt={excerpt}
      state={isBlocked ? "failed" : isLoading ? "loading" : "idle"}
      open={() => showRoom(room.id)}
      markRead={() => workspace.engine.reads.markRead(room.id, last)}
      showMore={() => {
        limit.value += MESSAGES_STEP;
      }}
      retry={() => {
        hasFailed.value = false;
      }}
    />
  );
}
