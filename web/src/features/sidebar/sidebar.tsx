// The sidebar: the team, the search, the lists, the user's rooms and the own account.

import { useSignal } from "@preact/signals";
import type { ComponentChildren, ComponentType } from "preact";
import { Suspense } from "preact/compat";
import { useRef } from "preact/hooks";

import { words } from "../../core/i18n/language.ts";
import { type ListName, openList, showList } from "../../ui/navigation/open-list.ts";
import { team } from "../../core/store/session.ts";
import { openDialog } from "../../ui/navigation/view-state.ts";
import type { RoomId } from "../../core/protocol/event.ts";
import { ClusterChip } from "../cluster/cluster-chip.tsx";
import { Avatar } from "../../ui/avatar.tsx";
import { IconButton } from "../../ui/buttons.tsx";
import {
  AtIcon,
  BookmarkIcon,
  EditIcon,
  MoreIcon,
  PeopleIcon,
  PlusIcon,
  SearchIcon,
  ThreadIcon,
  UnreadIcon,
} from "../../ui/icons.tsx";
import { TeamLogo } from "../../ui/team-logo.tsx";
import { onDemand } from "../../ui/on-demand.ts";
import { Popover } from "../../ui/popover.tsx";
import { badge } from "../../ui/badge.ts";
import { PictureOffer } from "../messages/deferred-parts.ts";
import { isPhone } from "../../ui/widths.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { NotSent } from "./not-sent.tsx";
import { RoomSection } from "./room-section.tsx";

const MoreUnread = onDemand(() => import("./more-unread.tsx"), "MoreUnread");
const LaterCount = onDemand(() => import("../later/later-count.tsx"), "LaterCount");
const AwayMark = onDemand(() => import("../status/away-mark.tsx"), "AwayMark");
const SidebarMenus = onDemand(() => import("./sidebar-menus.tsx"), "SidebarMenus");
const PauseMark = onDemand(() => import("../notifications/paused.tsx"), "PauseMark");
const AccountMenu = onDemand(() => import("./account-menu.tsx"), "AccountMenu");

export function Sidebar({ open_id }: { open_id: RoomId | undefined }) {
  const workspace = useWorkspace();
  const text = words.value;
  const me = workspace.me.value;
  const isGuest = me.role === "guest";
  // On a phone the sidebar is a screen of its own.
  const Name = isPhone.value && open_id === undefined ? "h1" : "span";
  const list = useRef<HTMLDivElement>(null);
  const isDragging = useSignal(false);
  const { favourites, own, rooms, direct, mentions, unreadConversations, unreadThreads, threadAlerts } =
    workspace.overview.value;
  return (
    <nav class="sidebar" data-region="rooms" aria-label={text.regions.rooms}>
      <div class="team">
        <TeamLogo />
        <div>
          <Name class="team-name">{team.value}</Name>
          <ClusterChip cluster={workspace.report.cluster.value} />
        </div>
        <button
          type="button"
          class="team-compose"
          data-testid="compose"
          aria-label={text.sidebar.compose}
          title={text.sidebar.compose}
          onClick={() => openDialog("new-direct")}
        >
          <EditIcon />
        </button>
      </div>
      <button
        type="button"
        class="sidebar-find"
        data-testid="open-palette"
        onClick={() => openDialog("palette")}
      >
        <SearchIcon />
        <span>{text.sidebar.palette}</span>
        <kbd aria-hidden="true">{text.sidebar.paletteKeys}</kbd>
      </button>
      <div class="room-list" ref={list} data-testid="room-list" data-dragging={isDragging.value}>
        <ul>
          <NotSent />
          <ListItem name="unread" icon={UnreadIcon} is_new={unreadConversations > 0}>
            {unreadConversations > 0 && <span class="room-item-note">{unreadConversations}</span>}
          </ListItem>
          <ListItem name="mentions" icon={AtIcon} is_new={mentions > 0}>
            {mentions > 0 && <span class="call-count">{badge(mentions)}</span>}
          </ListItem>
          <ListItem name="threads" icon={ThreadIcon} is_new={unreadThreads > 0}>
            {unreadThreads > 0 && <span class="hidden-visually">, {text.rooms.unread}</span>}
            {threadAlerts > 0 && <span class="call-count">{badge(threadAlerts)}</span>}
          </ListItem>
          <ListItem name="later" icon={BookmarkIcon}>
            <Suspense fallback={null}>
              <LaterCount />
            </Suspense>
          </ListItem>
          <li>
            <button type="button" class="room-item" data-testid="open-directory" onClick={() => openDialog("people")}>
              <PeopleIcon />
              <span class="room-item-name">{text.sidebar.people}</span>
            </button>
          </li>
        </ul>
        <RoomSection
          id="favourites"
          open_id={open_id}
          title={text.sidebar.favourites}
          section={favourites}
          hidesWhenEmpty={!isDragging.value}
        />
        {own.map(({ name, ...section }) => (
          <RoomSection key={name} id={`own.${name}`} isOwn open_id={open_id} title={name} section={section}>
            <IconButton label={text.sidebar.sectionMenu(name)} testid="section-menu" data-section={name}>
              <MoreIcon />
            </IconButton>
          </RoomSection>
        ))}
        <RoomSection id="rooms" open_id={open_id} title={text.rooms.title} section={rooms} fold={text.sidebar.quiet}>
          {!isGuest && (
            <IconButton label={text.rooms.create} testid="new-room" onClick={() => openDialog("new-room")}>
              <PlusIcon />
            </IconButton>
          )}
        </RoomSection>
        <button
          type="button"
          class="room-section-fold"
          data-testid="browse-rooms"
          hidden={isGuest}
          onClick={() => openDialog("browse-rooms")}
        >
          {text.rooms.browse}
        </button>
        <RoomSection
          id="direct"
          open_id={open_id}
          title={text.sidebar.direct}
          section={direct}
          fold={text.sidebar.quietDirect}
        >
          <IconButton
            label={text.people.direct.title}
            testid="new-direct"
            onClick={() => openDialog("new-direct")}
          >
            <PlusIcon />
          </IconButton>
        </RoomSection>
        <Suspense fallback={null}>
          <MoreUnread list={list} />
        </Suspense>
      </div>
      <Suspense fallback={null}>
        <PictureOffer />
        <SidebarMenus list={list} isDragging={isDragging} />
      </Suspense>
      <footer class="account" aria-label={text.regions.account}>
        <button
          type="button"
          class="account-button"
          data-testid="open-account-menu"
          popovertarget="account-menu"
          title={text.sidebar.menu}
          aria-label={`${me.name}, ${text.sidebar.menu}`}
        >
          <Avatar id={me.id} name={me.name} colour={me.colour} />
          <span class="account-name">{me.name}</span>
        </button>
        <Suspense fallback={null}>
          <PauseMark />
          <AwayMark />
        </Suspense>
        {workspace.may_administer && (
          <button
            type="button"
            class="button button-small"
            data-testid="sign-ups"
            onClick={() => openDialog("sign-ups")}
          >
            {text.sidebar.invite}
          </button>
        )}
      </footer>
      <Popover id="account-menu" label={text.sidebar.menu}>
        {() => <AccountMenu />}
      </Popover>
    </nav>
  );
}

interface ListItemProps {
  name: Exclude<ListName, "you">;
  icon: ComponentType;
  is_new?: boolean;
  children?: ComponentChildren;
}

function ListItem({ name, icon: Icon, is_new = false, children }: ListItemProps) {
  return (
    <li class={name === "threads" || name === "later" ? undefined : "only-wide"}>
      <button
        type="button"
        class={is_new ? "room-item room-item-unread" : "room-item"}
        data-testid={`list-${name}`}
        aria-current={openList.value === name ? "page" : undefined}
        onClick={() => showList(name)}
      >
        <Icon />
        <span class="room-item-name">{words.value.sidebar[name]}</span>
        {children}
      </button>
    </li>
  );
}
