// The header of the open room: its name and topic, its members, and what can be done with it.

import { Suspense } from "preact/compat";

import type { Person } from "../generated/api.ts";
import { words } from "../core/i18n/language.ts";
import { GuestLabel } from "../ui/guest-label.tsx";
import { leaveRoom } from "../ui/navigation/open-list.ts";
import { openDialog, panel } from "../ui/navigation/view-state.ts";
import type { RoomSync } from "../core/sync/room-sync.ts";
import { summary } from "../features/cluster/summary.ts";
import { Avatar } from "../ui/avatar.tsx";
import { IconButton } from "../ui/buttons.tsx";
import { BackIcon, BellIcon, BellOffIcon, MoreIcon, PinIcon, SearchIcon } from "../ui/icons.tsx";
import { onDemand } from "../ui/on-demand.ts";
import { Popover } from "../ui/popover.tsx";
import { roomSymbol } from "../features/rooms/room-item.tsx";
import { useWorkspace } from "../ui/use-workspace.ts";
import { useIsBefore } from "../ui/use-clock.ts";

const RoomMenu = onDemand(() => import("../features/rooms/room-menu.tsx"), "RoomMenu");
const RoomAbout = onDemand(() => import("../features/rooms/room-about.tsx"), "RoomAbout");
const CallButton = onDemand(() => import("./call-button.tsx"), "CallButton");

const FACES_MAX = 3;

export function RoomHeader({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const text = words.value;
  const isMuted = useIsBefore(room.muted_until_ms) || room.level === "nothing";
  const about = [
    room.archived ? text.people.room.isArchived : "",
    room.is_system ? summary(workspace.report.cluster.value) : room.topic,
  ]
    .filter((part) => part !== "")
    .join(" · ");
  return (
    <header class="bar">
      <button
        type="button"
        class="button-icon bar-back"
        aria-label={text.back}
        onClick={leaveRoom}
      >
        <BackIcon />
      </button>
      <div class="bar-heading">
        <h1>
          <span class="room-symbol" aria-hidden="true">
            {roomSymbol(room)}
          </span>
          {workspace.nameOf(room)}
          <GuestLabel of={room} />
        </h1>
        <Suspense fallback={<p>{about}</p>}>
          <RoomAbout room={room} about={about} />
        </Suspense>
      </div>
      {!room.is_system && (
        <>
          <button
            type="button"
            class="bar-members only-wide"
            data-testid="room-members"
            title={text.rooms.members(room.members)}
            onClick={() => openDialog("room-members")}
          >
            <span class="avatars">
              {latestAuthors(room, workspace.userCache.isPartial.value).map(({ id, name }) => (
                <Avatar key={id} id={id} name={name} colour={workspace.colourOf(id)} small />
              ))}
            </span>
            <span aria-hidden="true">{room.members}</span>
            <span class="hidden-visually">{text.rooms.members(room.members)}</span>
          </button>
          <Suspense fallback={null}>
            <CallButton room={room} />
          </Suspense>
          <IconButton
            class="only-wide"
            label={words.value.labelled({ label: text.header.notifications, value: text.people.notifications.levels[room.level] })}
            testid="room-notifications"
            onClick={() => openDialog("room-notifications")}
          >
            {isMuted ? <BellOffIcon /> : <BellIcon />}
          </IconButton>
          <IconButton
            class="only-wide"
            label={text.panel.pins}
            testid="show-pins"
            onClick={() => {
              panel.value =
                panel.value?.kind === "pins" ? undefined : { kind: "pins", room: room.id };
            }}
          >
            <PinIcon />
          </IconButton>
        </>
      )}
      <IconButton
        label={text.panel.search}
        testid="search"
        onClick={() => {
          panel.value = panel.value?.kind === "search" ? undefined : { kind: "search" };
        }}
      >
        <SearchIcon />
      </IconButton>
      {!room.is_system && (
        <IconButton label={text.header.more} testid="open-room-menu" popovertarget="room-menu">
          <MoreIcon />
        </IconButton>
      )}
      <Popover id="room-menu" label={text.header.more}>
        {() => <RoomMenu room={room} />}
      </Popover>
    </header>
  );
}

/** The latest authors among the loaded events. In a large team, a join must not load a profile. */
function latestAuthors(room: RoomSync, onlyMessages: boolean): Person[] {
  const found = new Map<number, Person>();
  for (const piece of room.log.pieces.toReversed()) {
    if (piece.kind === "gap") continue;
    for (const { author, kind } of piece.events.toReversed()) {
      if (author.id !== 0 && (kind === "message" || !onlyMessages)) found.set(author.id, author);
      if (found.size === FACES_MAX) return [...found.values()];
    }
  }
  return [...found.values()];
}
