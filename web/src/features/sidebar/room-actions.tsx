// The items in the context menu of a room in the sidebar.

import type { ComponentChildren } from "preact";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { threadWords } from "../../core/i18n/threads/words.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { attempt } from "../../ui/attempt.ts";
import { copy } from "../../ui/clipboard.ts";
import { Confirm } from "../../ui/confirm.tsx";
import { BellIcon, BellOffIcon, CheckIcon, CloseIcon, icon, PlusIcon } from "../../ui/icons.tsx";
import { MenuItem } from "../../ui/menu.tsx";
import { roomLink } from "../../ui/navigation/open-list.ts";
import { LeaveIcon, LinkIcon } from "../../ui/on-demand-icons.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { ConversationActions } from "../blocking/controls.tsx";
import { StarIcon, useFavourite } from "../rooms/favourite.tsx";
import { leave, leaveWarning } from "../rooms/leave.ts";
import { moveToSection, reportFailedMove } from "./move-room.ts";
import type { SectionId } from "./placement.ts";
import { SectionName } from "./section-name.tsx";

const SectionIcon = icon("M3 5h5l2 2h7v9H3z");

interface RoomActionsProps {
  room: RoomSync;
  showDialog(dialog: ComponentChildren): void;
}

export function RoomActions({ room, showDialog }: RoomActionsProps) {
  const workspace = useWorkspace();
  const text = allWords.value;
  const favourite = useFavourite(room);
  const isMuted = room.level === "nothing" || room.muted_until_ms > Date.now();
  const toggleMute = () => {
    const unmuted = room.level === "nothing" ? "mentions" : room.level;
    void attempt(
      workspace.engine.setNotifications(room.id, isMuted ? unmuted : "nothing", room.favourite, 0),
    );
  };
  const confirmLeaving = () =>
    showDialog(
      <Confirm
        title={text.people.room.leaveTitle(workspace.titleOf(room))}
        action={text.rooms.leave}
        run={() => void attempt(leave(workspace, room))}
        close={() => showDialog(null)}
      >
        <p>{leaveWarning(room)}</p>
      </Confirm>,
    );
  return (
    <>
      <MenuItem icon={CheckIcon} testid="context-read" run={() => workspace.markRead(room)}>
        {threadWords.value.markRead}
      </MenuItem>
      <MenuItem icon={isMuted ? BellIcon : BellOffIcon} testid="context-mute" run={toggleMute}>
        {isMuted ? text.organise.unmute : text.organise.mute}
      </MenuItem>
      <MenuItem icon={StarIcon} testid="context-favourite" run={favourite.toggle}>
        {favourite.label}
      </MenuItem>
      <MenuItem icon={LinkIcon} testid="context-link" run={() => void copy(roomLink(room.id))}>
        {text.header.copyLink}
      </MenuItem>
      <hr />
      <MoveActions room={room} showDialog={showDialog} />
      <hr />
      {room.kind === "direct" ? (
        <ConversationActions room={room} />
      ) : (
        <MenuItem icon={LeaveIcon} testid="context-leave" run={confirmLeaving}>
          {text.rooms.leave}
        </MenuItem>
      )}
    </>
  );
}

function MoveActions({ room, showDialog }: RoomActionsProps) {
  const workspace = useWorkspace();
  const text = allWords.value.organise;
  const move = (section: SectionId) => moveToSection(workspace, room, section);
  return (
    <>
      {workspace.sections.value.map(({ name, rooms }) => {
        const isHere = !room.favourite && rooms.includes(room.id);
        return (
          <MenuItem
            key={name}
            icon={isHere ? CloseIcon : SectionIcon}
            testid="context-move"
            run={() => void move(isHere ? "rooms" : `own.${name}`).catch(reportFailedMove)}
          >
            {isHere ? text.removeFrom(name) : text.moveTo(name)}
          </MenuItem>
        );
      })}
      <MenuItem
        icon={PlusIcon}
        testid="context-new-section"
        run={() =>
          showDialog(<SectionName save={(name) => move(`own.${name}`)} close={() => showDialog(null)} />)
        }
      >
        {text.moveToNew}
      </MenuItem>
    </>
  );
}
