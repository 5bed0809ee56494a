// The page of a signed-in user: the sidebar, the open room and the dialogs. A phone shows
// either the sidebar or the room.

import { useComputed } from "@preact/signals";
import { Suspense } from "preact/compat";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";

import { lastTrigger } from "../core/http/triggers.ts";
import { words } from "../core/i18n/language.ts";
import { openList } from "../ui/navigation/open-list.ts";
import { inSidebar } from "../core/store/overview.ts";
import { oauthLink, openRoom, showRoom } from "../ui/navigation/route.ts";
import { team } from "../core/store/session.ts";
import { blocking, closeDialog, dialog, homeRoom, huddlePanel, inspecting, openDialog, panel, shown_image } from "../ui/navigation/view-state.ts";
import type { RoomSync } from "../core/sync/room-sync.ts";
import { ClusterPopover } from "../features/cluster/cluster-popover.tsx";
import { summary } from "../features/cluster/summary.ts";
import { Dialog, FocusSink } from "../ui/dialog.tsx";
import { Logo } from "../ui/icons.tsx";
import { loadAll, onDemand } from "../ui/on-demand.ts";
import { Sidebar } from "../features/sidebar/sidebar.tsx";
import { Tabs } from "../features/sidebar/tabs.tsx";
import { useWorkspace } from "../ui/use-workspace.ts";
import { badge, useIconBadge } from "../ui/badge.ts";
import { Banner } from "./banner.tsx";
import { useKeyboard } from "./keyboard.ts";
import { HANDLERS, PendingRequests } from "../features/messages/deferred-parts.ts";
import { RoomHeader } from "./room-header.tsx";
import { openPane, RoomPane } from "./room-pane.tsx";
import { isPhone } from "../ui/widths.ts";

// Dialogs and panels are not part of the first load.
const Palette = onDemand(() => import("./palette.tsx"), "Palette");
const SidePanel = onDemand(() => import("../features/side-panel/side-panel.tsx"), "SidePanel");
const ListPane = onDemand(() => import("../features/lists/list-pane.tsx"), "ListPane");
const OtherRoom = onDemand(() => import("./other-room.tsx"), "OtherRoom");
const AppModal = onDemand(() => import("../features/apps/modal.tsx"), "AppModal");
const AppTabs = onDemand(() => import("../features/apps/home.tsx"), "AppTabs");
const Account = onDemand(() => import("../features/account/account.tsx"), "Account");
const Status = onDemand(() => import("../features/status/status.tsx"), "Status");
const SignUps = onDemand(() => import("../features/invitations/sign-ups.tsx"), "SignUps");
const Administration = onDemand(
  () => import("../features/administration/administration.tsx"),
  "Administration",
);
const ConfirmBlock = onDemand(() => import("../features/blocking/controls.tsx"), "ConfirmBlock");
const Consent = onDemand(() => import("../features/bot-installation/consent.tsx"), "Consent", { preloaded: false });
const BrowseRooms = onDemand(() => import("../features/rooms/browse-rooms.tsx"), "BrowseRooms");
const CustomEmoji = onDemand(() => import("../features/emoji/custom-emoji.tsx"), "CustomEmoji");
const ImageViewer = onDemand(() => import("../features/files/image-viewer.tsx"), "ImageViewer");
const Help = onDemand(() => import("./help.tsx"), "Help");
const Install = onDemand(() => import("../features/installed-app/install.tsx"), "Install");
const Share = onDemand(() => import("../features/installed-app/share.tsx"), "Share");
const JumpToDate = onDemand(() => import("../features/jump-to-date/jump-to-date.tsx"), "JumpToDate");
const MemberWelcome = onDemand(() => import("../features/onboarding/member-welcome.tsx"), "MemberWelcome");
const NewPoll = onDemand(() => import("../features/polls/new-poll.tsx"), "NewPoll");
const NewRoom = onDemand(() => import("../features/rooms/new-room.tsx"), "NewRoom");
const SignOut = onDemand(() => import("../features/sign-in/sign-out.tsx"), "SignOut");
const MessageDetails = onDemand(() => import("../features/message-details/message-details.tsx"), "MessageDetails");
const NewDirect = onDemand(() => import("../features/people/people.tsx"), "NewDirect");
const PeopleBrowser = onDemand(() => import("../features/people/people-browser.tsx"), "PeopleBrowser");
const RoomMembers = onDemand(() => import("../features/rooms/room-members.tsx"), "RoomMembers", { preloaded: false });
const RoomNotifications = onDemand(
  () => import("../features/rooms/room-notifications.tsx"),
  "RoomNotifications",
);
const Notifications = onDemand(() => import("../features/account/account.tsx"), "Notifications");
const NotificationCentre = onDemand(() => import("../features/notifications/notifications.tsx"), "NotificationCentre");
const RoomSettings = onDemand(() => import("../features/rooms/room-settings.tsx"), "RoomSettings");

/** Takes the focus: what is typed while a dialog or the search is loading must not become a message. */
function LoadingDialog({ close }: { close(): void }) {
  return (
    <Dialog title={words.value.loading} close={close}>
      <FocusSink />
    </Dialog>
  );
}

function closeConsent(): void {
  oauthLink.value = undefined;
}

export function Shell() {
  const workspace = useWorkspace();
  const open = useComputed(() => workspace.room(openRoom.value));
  const room = open.value;
  const bot = useComputed(() => {
    const partner = open.value && workspace.partnerIn(open.value);
    return partner !== undefined && workspace.userCache.get(partner)?.role === "bot" ? partner : undefined;
  }).value;
  const modalTab = useComputed(() => lastTrigger.value?.tab).value;
  const list = openList.value;
  const HuddlePanel = huddlePanel.value;
  // The page never opens another room by itself: the user may be typing.
  const other = workspace.is_loaded.value && room === undefined ? openRoom.value : undefined;
  /** The room that was open until the user lost it. */
  const lost = useRef(room);
  if (lost.current?.id !== other || room !== undefined) lost.current = room;
  const visible = room ?? workspace.preview.value;
  const shown = panel.value;
  const panel_room_id = shown !== undefined && "room" in shown ? shown.room : undefined;
  const panel_room = workspace.readableRoom(panel_room_id);
  const has_panel = shown !== undefined && (panel_room_id === undefined || panel_room !== undefined);

  // Suspense keeps its fallback after a loading child is removed. A new key discards the fallback.
  const dialogsKey = (dialog.value ?? inspecting.value ?? shown_image.value ?? blocking.value) === undefined ? "closed" : "open";
  const panelKey = has_panel ? "open" : "closed";
  const closePanel = () => {
    panel.value = undefined;
  };
  const closeAll = () => {
    closeDialog();
    inspecting.value = shown_image.value = blocking.value = undefined;
  };

  const isLoaded = workspace.is_loaded.value;
  useEffect(() => {
    if (isLoaded) loadAll(HANDLERS);
  }, [isLoaded]);
  // The next user must not see a dialog that was left open, such as the sign-out confirmation.
  useLayoutEffect(() => closeAll, []);
  useKeyboard();
  useDefaultRoom();
  useTitle(visible);
  useIconBadge();
  useEffect(() => {
    // Not `room`: the default room may have been opened since this render.
    if (isLoaded) workspace.engine.setFocus(workspace.room(openRoom.peek())?.id);
    if (room !== undefined) workspace.storage.lastRoom = room.id;
  }, [room?.id, isLoaded]);

  return (
    <div
      class="shell"
      data-view={visible !== undefined ? "room" : list !== undefined || other !== undefined ? "list" : "rooms"}
      data-panel={has_panel}
    >
      <Sidebar open_id={room?.id} />
      {HuddlePanel !== undefined && <HuddlePanel />}
      <div class="sheet">
        <main class="pane" data-region="room" aria-label={visible?.name ?? words.value.regions.room}>
          {room !== undefined && <RoomHeader room={room} />}
          <Banner banner={workspace.report.banner.value} />
          <Suspense fallback={null}>
            <PendingRequests />
            <NotificationCentre />
          </Suspense>
          <Suspense fallback={null}>
            {room !== undefined && bot !== undefined && <AppTabs key={room.id} room={room} bot={bot} />}
          </Suspense>
          <Suspense fallback={null}>{room !== undefined && <MemberWelcome room={room} />}</Suspense>
          {room !== undefined && homeRoom.value !== room.id && (
            <RoomPane key={room.id} room={room} addPeople={() => openDialog("room-members")} />
          )}
          <Suspense fallback={null}>
            {list !== undefined && <ListPane key={list} name={list} />}
            {other !== undefined && <OtherRoom key={other} id={other} lost={lost.current} />}
          </Suspense>
          {(room ?? list ?? other) === undefined && workspace.is_loaded.value && <NoRoom />}
        </main>
        <Suspense key={panelKey} fallback={shown?.kind === "search" && <LoadingDialog close={closePanel} />}>
          {shown !== undefined && has_panel && <SidePanel shown={shown} room={panel_room} close={closePanel} />}
        </Suspense>
      </div>
      <Tabs />
      <ClusterPopover />
      <Suspense fallback={null}>{modalTab !== undefined && <AppModal key={modalTab} tab={modalTab} />}</Suspense>
      <Suspense fallback={null}>
        {oauthLink.value !== undefined && <Consent key={oauthLink.value} link={oauthLink.value} close={closeConsent} />}
      </Suspense>
      <Suspense key={dialogsKey} fallback={<LoadingDialog close={closeAll} />}>
        {dialog.value === "palette" && <Palette close={closeDialog} />}
        {dialog.value === "new-room" && <NewRoom close={closeDialog} />}
        {dialog.value === "new-poll" && <NewPoll close={closeDialog} toLatest={() => openPane.toLatest()} />}
        {dialog.value === "browse-rooms" && <BrowseRooms close={closeDialog} />}
        {inspecting.value !== undefined && (
          <MessageDetails
            event={inspecting.value}
            close={() => {
              inspecting.value = undefined;
            }}
          />
        )}
        {shown_image.value !== undefined && <ImageViewer />}
        {blocking.value !== undefined && <ConfirmBlock person={blocking.value} close={closeAll} />}
        {dialog.value === "help" && <Help close={closeDialog} />}
        {dialog.value === "install" && <Install close={closeDialog} />}
        {dialog.value === "share" && <Share close={closeDialog} />}
        {dialog.value === "account" && <Account close={closeDialog} />}
        {dialog.value === "sign-in" && <Account first="sign-in" close={closeDialog} />}
        {dialog.value === "status" && <Status close={closeDialog} />}
        {dialog.value === "notifications" && <Notifications close={closeDialog} />}
        {dialog.value === "sign-ups" && <SignUps close={closeDialog} />}
        {dialog.value === "administration" && <Administration close={closeDialog} />}
        {dialog.value === "accounts" && <Administration first="people" close={closeDialog} />}
        {dialog.value === "import" && <Administration first="import" close={closeDialog} />}
        {dialog.value === "custom-emoji" && <CustomEmoji close={closeDialog} />}
        {dialog.value === "new-direct" && <NewDirect close={closeDialog} />}
        {dialog.value === "people" && <PeopleBrowser close={closeDialog} />}
        {dialog.value === "room-members" && room !== undefined && (
          <RoomMembers key={room.id} room={room} close={closeDialog} />
        )}
        {dialog.value === "room-notifications" && room !== undefined && (
          <RoomNotifications key={room.id} room={room} close={closeDialog} />
        )}
        {dialog.value === "room-settings" && room !== undefined && (
          <RoomSettings key={room.id} room={room} close={closeDialog} />
        )}
        {dialog.value === "jump-to-date" && visible !== undefined && (
          <JumpToDate key={visible.id} room={visible} close={closeDialog} />
        )}
        {dialog.value === "sign-out" && <SignOut close={closeDialog} />}
      </Suspense>
    </div>
  );
}

/** Shown while no room is open. */
function NoRoom() {
  const workspace = useWorkspace();
  const text = words.value.rooms;
  const has_rooms = workspace.rooms.value.length > 0;
  const offersRooms = !has_rooms && workspace.me.value.role !== "guest";
  return (
    <div class="no-room">
      <Logo />
      <h1>{has_rooms ? text.choose : text.none}</h1>
      {offersRooms && <p>{text.noneText}</p>}
      {offersRooms && (
        <div class="no-room-actions">
          <button type="button" class="button button-primary" onClick={() => openDialog("new-room")}>
            {text.create}
          </button>
          <button type="button" class="button" onClick={() => openDialog("browse-rooms")}>
            {text.browse}
          </button>
        </div>
      )}
      <p class="cluster-line">{summary(workspace.report.cluster.value)}</p>
    </div>
  );
}

/**
 * Opens the room of the last visit, or the first one: on a wide screen whenever none is open, on a
 * phone only at the first visit, so that a new user lands among messages.
 */
function useDefaultRoom(): void {
  const workspace = useWorkspace();
  const { lastRoom } = workspace.storage;
  const has_place = (openList.value ?? openRoom.value) !== undefined;
  const rooms = has_place ? [] : inSidebar(workspace.overview.value);
  const wanted = (rooms.find(({ id }) => id === lastRoom) ?? rooms[0])?.id;
  useLayoutEffect(() => {
    if (wanted === undefined) return;
    if (lastRoom === undefined || !isPhone.peek()) showRoom(wanted, "replace");
  }, [wanted]);
}

/** Counts what wants the user: mentions and direct messages. */
function useTitle(room: RoomSync | undefined): void {
  const workspace = useWorkspace();
  const alerts = badge(workspace.overview.value.alerts);
  const name = room === undefined ? "" : `${workspace.nameOf(room)} · `;
  useEffect(() => {
    document.title = `${alerts === "" ? "" : `(${alerts}) `}${name}${team.value}`;
  }, [alerts, name, team.value]);
}
