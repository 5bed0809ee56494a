// A room in the sidebar. One mark per fact: bold for news, a number for mentions and direct messages.

import { Suspense } from "preact/compat";

import { words } from "../../core/i18n/language.ts";
import { huddles } from "../../core/store/huddles.ts";
import { GuestLabel } from "../../ui/guest-label.tsx";
import { showFromSidebar } from "../../ui/navigation/open-list.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { isUnread } from "../../core/sync/unread.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { BellOffIcon, HeadphonesIcon } from "../../ui/icons.tsx";
import { onDemand } from "../../ui/on-demand.ts";
import { badge } from "../../ui/badge.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { useIsBefore } from "../../ui/use-clock.ts";

const PresenceDot = onDemand(() => import("../status/presence-dot.tsx"), "PresenceDot");

interface RoomItemProps {
  room: RoomSync;
  is_open: boolean;
}

export function RoomItem({ room, is_open }: RoomItemProps) {
  const workspace = useWorkspace();
  const text = words.value;
  const unread = workspace.unread(room);
  const is_unread = isUnread(unread);
  const name = workspace.nameOf(room);
  const partner = workspace.partnerIn(room);
  const has_failed = workspace.outbox.value.some(
    (entry) => entry.stored.room === room.id && entry.progress === "failed",
  );
  const is_muted = useIsBefore(room.muted_until_ms) || room.level === "nothing";
  return (
    <li>
      <button
        type="button"
        class={`room-item ${is_unread ? "room-item-unread" : ""}`}
        data-testid="room-item"
        data-room-id={room.id}
        data-room-name={name}
        data-unread={is_unread}
        data-unread-count={badge(unread.count, unread.more)}
        data-mentions={unread.mentions}
        data-favourite={room.favourite}
        data-muted={is_muted}
        aria-current={is_open ? "page" : undefined}
        onClick={() => showFromSidebar(room.id)}
      >
        {partner === undefined ? (
          <span class="room-symbol" aria-hidden="true">
            {roomSymbol(room)}
          </span>
        ) : (
          <Avatar id={partner} name={name} colour={workspace.colourOf(partner)} small />
        )}
        <span class="room-item-name">{name}</span>
        {room.kind === "direct" && <GuestLabel of={room} />}
        {workspace.isNotes(room) && <span class="room-item-note">{text.sidebar.own}</span>}
        {partner !== undefined && (
          <Suspense fallback={null}>
            <PresenceDot id={partner} />
          </Suspense>
        )}
        <HuddleMark room={room} />
        {has_failed && (
          <span class="room-item-failed" title={text.states.failed}>
            !<span class="hidden-visually">{text.states.failed}</span>
          </span>
        )}
        {!is_open && workspace.storage.drafts.rooms.value.has(room.id) && (
          <span class="room-item-note" data-testid="draft">
            {text.sidebar.draft}
          </span>
        )}
        {is_muted && (
          <span class="room-item-note" title={text.sidebar.muted}>
            <BellOffIcon />
            <span class="hidden-visually">, {text.sidebar.muted}</span>
          </span>
        )}
        {is_unread && (
          <span class="hidden-visually">
            , {badge(unread.count, unread.more)} {text.rooms.unread}
          </span>
        )}
        {unread.mentions > 0 && (
          <span class="call-count" title={text.rooms.mentions(unread.mentions)}>
            <span aria-hidden="true">{badge(unread.mentions)}</span>
            <span class="hidden-visually">, {text.rooms.mentions(unread.mentions)}</span>
          </span>
        )}
      </button>
    </li>
  );
}

/** A component of its own, so that a change of participants does not render every room again. */
function HuddleMark({ room }: { room: RoomSync }) {
  if (!huddles.value.has(room.id)) return null;
  const text = words.value.sidebar.huddle;
  return (
    <span class="room-item-note" data-testid="huddle-mark" title={text}>
      <HeadphonesIcon />
      <span class="hidden-visually">, {text}</span>
    </span>
  );
}

/** Decorative, and hidden from screen readers. */
export function roomSymbol({ kind }: { kind?: RoomSync["kind"] | undefined }) {
  return kind === "direct" ? "@" : kind === "private" ? <i class="lock" /> : "#";
}
