// The menu of the open room. On a phone it also has what stands in the header elsewhere.

import { roomExport } from "../import-export/http.ts";
import { language, words } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { roomLink } from "../../ui/navigation/open-list.ts";
import { openDialog, panel } from "../../ui/navigation/view-state.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { BellIcon, DownIcon, icon, PeopleIcon, PinIcon } from "../../ui/icons.tsx";
import { FileIcon, LinkIcon, SettingsIcon } from "../../ui/on-demand-icons.ts";
import { copy } from "../../ui/clipboard.ts";
import { download } from "../../ui/download.ts";
import { Menu, MenuItem } from "../../ui/menu.tsx";
import { ConversationActions } from "../blocking/controls.tsx";
import { jumpWords } from "../jump-to-date/texts/words.ts";
import { StarIcon, useFavourite } from "./favourite.tsx";

const CalendarIcon = icon("M3.5 5h13v11.5h-13zM3.5 8.5h13M7 3v3M13 3v3");

export function RoomMenu({ room }: { room: RoomSync }) {
  const text = words.value;
  const favourite = useFavourite(room);
  return (
    <Menu>
      <MenuItem
        class="only-phone"
        icon={PeopleIcon}
        testid="menu-members"
        run={() => openDialog("room-members")}
      >
        {text.rooms.members(room.members)}
      </MenuItem>
      <MenuItem
        class="only-phone"
        icon={BellIcon}
        testid="menu-notifications"
        run={() => openDialog("room-notifications")}
      >
        {text.header.notifications}
      </MenuItem>
      <MenuItem
        class="only-phone"
        icon={PinIcon}
        testid="menu-pins"
        run={() => {
          panel.value = { kind: "pins", room: room.id };
        }}
      >
        {text.panel.pins}
      </MenuItem>
      <MenuItem class="only-phone" icon={StarIcon} testid="menu-favourite" run={favourite.toggle}>
        {favourite.label}
      </MenuItem>
      <MenuItem
        icon={FileIcon}
        testid="menu-files"
        run={() => {
          panel.value = { kind: "files", room: room.id };
        }}
      >
        {text.panel.files}
      </MenuItem>
      <MenuItem icon={CalendarIcon} testid="menu-jump-to-date" run={() => openDialog("jump-to-date")}>
        {jumpWords.value.title}
      </MenuItem>
      <MenuItem icon={LinkIcon} testid="copy-room-link" run={() => void copy(roomLink(room.id))}>
        {text.header.copyLink}
      </MenuItem>
      <MenuItem icon={DownIcon} testid="save-room" run={() => download(roomExport(room.id, language.value))}>
        {allWords.value.saveRoom}
      </MenuItem>
      <MenuItem icon={SettingsIcon} testid="room-settings" run={() => openDialog("room-settings")}>
        {text.header.settings}
      </MenuItem>
      {room.kind === "direct" && <ConversationActions room={room} />}
    </Menu>
  );
}
