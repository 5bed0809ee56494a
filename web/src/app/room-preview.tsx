// A public room that the user has not joined: its header, its read-only history and the Join bar.

import { useRef } from "preact/hooks";

import { words } from "../core/i18n/language.ts";
import { History } from "../features/messages/history/history.tsx";
import { JoinBar } from "../features/public-rooms/join-bar.tsx";
import { usePreview } from "../features/public-rooms/use-preview.ts";
import { RoomAbout } from "../features/rooms/room-about.tsx";
import type { RoomSummary } from "../generated/api.ts";
import { IconButton } from "../ui/buttons.tsx";
import { BackIcon, PinIcon, SearchIcon } from "../ui/icons.tsx";
import { leaveRoom } from "../ui/navigation/open-list.ts";
import { openMessage, openRoom } from "../ui/navigation/route.ts";
import { type Panel, panel } from "../ui/navigation/view-state.ts";
import { FileIcon } from "../ui/on-demand-icons.ts";
import { UnsentTexts } from "./unsent-texts.tsx";

interface RoomPreviewProps {
  summary: RoomSummary;
  onDenied(): void;
}

export function RoomPreview({ summary, onDenied }: RoomPreviewProps) {
  const room = usePreview(summary, onDenied);
  const text = words.value;
  // The joined room has a history of its own, which would otherwise open at its end.
  const linked = useRef(openMessage.value);
  linked.current = openMessage.value ?? linked.current;
  const showLinked = () => {
    if (openRoom.value === room.id) openMessage.value = linked.current;
  };
  const toggle = (wanted: Panel) => () => {
    panel.value = panel.value?.kind === wanted.kind ? undefined : wanted;
  };
  return (
    <>
      <header class="bar">
        <IconButton class="bar-back" label={text.back} onClick={leaveRoom}>
          <BackIcon />
        </IconButton>
        <div class="bar-heading">
          <h1>
            <span class="room-symbol" aria-hidden="true">
              #
            </span>
            {room.name}
          </h1>
          <RoomAbout room={room} about={room.topic || text.rooms.members(room.members)} />
        </div>
        <IconButton
          label={text.panel.pins}
          testid="show-pins"
          onClick={toggle({ kind: "pins", room: room.id })}
        >
          <PinIcon />
        </IconButton>
        <IconButton label={text.panel.files} onClick={toggle({ kind: "files", room: room.id })}>
          <FileIcon />
        </IconButton>
        <IconButton label={text.panel.search} testid="search" onClick={toggle({ kind: "search" })}>
          <SearchIcon />
        </IconButton>
      </header>
      <History room={room} />
      <UnsentTexts room={room.id} />
      <JoinBar room={room} testid="join-other-room" onJoined={showLinked} />
    </>
  );
}
