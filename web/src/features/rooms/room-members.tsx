// The members of a room: who they are, adding and removing them, and appointing managers.

import { useSignal } from "@preact/signals";
import { Suspense } from "preact/compat";
import { useEffect, useRef } from "preact/hooks";

import type { Person } from "../../generated/api.ts";
import * as api from "../../core/http/api.ts";
import { words } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { membersVersion } from "../../core/store/room-members.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { GuestLabel } from "../../ui/guest-label.tsx";
import { tell } from "../../ui/toast.tsx";
import { PasteIntoRoom } from "../bulk/paste-into-room.ts";
import { confirmGuests } from "../guests/confirm-guests.ts";
import { useGuests } from "../guests/use-guests.ts";
import { PresenceDot } from "../status/presence-dot.tsx";
import { useSearch } from "../../ui/use-search.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Confirm } from "../../ui/confirm.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { FindField, HiddenCount, useMatches } from "../../ui/find.tsx";
import { ChoosePerson } from "../people/people.tsx";
import type { RoomDialogProps } from "./room-notifications.tsx";
import { useCloseWithRoom } from "../../ui/use-close-with-room.ts";
import { useRequest } from "../../ui/use-request.ts";
import { canBeManager, managersOf } from "../../core/store/managers.ts";
import { mayManage } from "../../core/store/room-controls.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { MoreIcon, PersonIcon } from "../../ui/icons.tsx";
import { Menu, MenuItem } from "../../ui/menu.tsx";
import { LeaveIcon } from "../../ui/on-demand-icons.ts";
import { Popover } from "../../ui/popover.tsx";
import { confirmHooks, handOver, setManager, Unmanaged } from "./managers.tsx";
import { managerWords } from "./texts/words.ts";

/** Fewer are found at a glance. */
const FIND_MEMBERS_MIN = 10;

export function RoomMembers({ room, close }: RoomDialogProps) {
  const workspace = useWorkspace();
  useCloseWithRoom(close);
  const text = words.value.people.room;
  const is_adding = useSignal(false);
  const isPasting = useSignal(false);
  const managerText = managerWords.value;
  const { failure, send } = useRequest({ invalid_manager: managerText.invalid, too_many_managers: managerText.tooMany });
  const typed = useSignal("");
  const list = useSearch(typed.value, (query) => api.members(room.id, workspace.engine.seen_slot, query));
  const people = list.items;
  const managers = managersOf(workspace, room);
  // These come first, also if they are beyond the loaded pages of a large room.
  const first = [...managers, ...useGuests(room).map((id) => ({ id, name: "" }))];
  const current = [...new Map([...first, ...people.value].map((one) => [one.id, workspace.named(one)])).values()];
  const { shown, hidden_count, showMore, ...loading } = useMatches(
    typed.value,
    current,
    ({ name }) => name,
    list,
  );
  const { members } = room;
  const version = membersVersion(room);
  const loaded = useRef(version);
  useEffect(() => {
    if (loaded.current !== version) list.reload();
    loaded.current = version;
  }, [version]);

  const may_change = room.kind !== "direct" && !room.is_system && workspace.me.value.role !== "guest";
  const title = workspace.titleOf(room);
  const add = ({ id, name }: Person) =>
    send(
      () => confirmGuests(workspace, room, [id]).then(() => workspace.engine.addMember(room.id, id)),
      () => {
        is_adding.value = false;
        tell(text.added(name));
      },
    );

  return (
    <Dialog title={words.value.rooms.members(members)} close={close}>
      <p class="hint">{room.kind === "direct" ? text.directHint : title}</p>
      {room.kind !== "direct" && !room.is_system && <Unmanaged room={room} />}
      <Failure of={failure} />
      <Failure of={{ value: loading.failure }} />
      {may_change && !room.archived && !is_adding.value && (
        <button
          type="button"
          class="button button-small dialog-button"
          data-testid="add-member"
          onClick={() => {
            is_adding.value = true;
          }}
        >
          {text.add}
        </button>
      )}
      {is_adding.value && (
        <button
          type="button"
          class="button button-small dialog-button"
          data-testid="paste-members"
          onClick={() => {
            isPasting.value = true;
          }}
        >
          {managerText.paste}
        </button>
      )}
      {isPasting.value && (
        <Suspense fallback={null}>
          <PasteIntoRoom
            room={room.id}
            name={room.name}
            close={() => {
              isPasting.value = is_adding.value = false;
            }}
          />
        </Suspense>
      )}
      {is_adding.value ? (
        <ChoosePerson without={current.map(({ id }) => id)} choose={(chosen) => void add(chosen)} />
      ) : (
        Math.max(members, people.value.length) >= FIND_MEMBERS_MIN && (
          <FindField typed={typed} label={text.find} testid="find-member" />
        )
      )}
      <ul class="people-list" data-testid="members" hidden={is_adding.value}>
        {shown.map((one) => (
          <li key={one.id} data-person={one.name}>
            <Avatar id={one.id} name={one.name} colour={workspace.colourOf(one.id)} />
            <span class="people-name">
              {one.name}
              <GuestLabel of={one.id} />
              {workspace.userCache.get(one.id)?.role === "bot" && <span class="name-label">{words.value.timeline.bot}</span>}
              {managers.some(({ id }) => id === one.id) && (
                <span class="name-label" data-testid="manager-label">
                  {managerText.label}
                </span>
              )}
            </span>
            {workspace.userCache.get(one.id)?.active === false ? (
              <span class="hint">{allWords.value.people.accounts.inactive}</span>
            ) : (
              <PresenceDot id={one.id} />
            )}
            {may_change && mayManage(workspace.me.value, room) && <MemberMenu room={room} member={one} send={send} />}
          </li>
        ))}
      </ul>
      {!is_adding.value && <HiddenCount count={hidden_count} showMore={showMore} />}
    </Dialog>
  );
}

interface MemberMenuProps {
  room: RoomSync;
  member: Person;
  send: ReturnType<typeof useRequest>["send"];
}

function MemberMenu({ room, member: { id, name }, send }: MemberMenuProps) {
  const workspace = useWorkspace();
  const text = words.value.people.room;
  const { appoint, dismiss, stepDown, actionsFor } = managerWords.value;
  const isRemoving = useSignal(false);
  const isOwn = id === workspace.user.id;
  const isManager = room.managers.includes(id);
  const toggle = async () => {
    if (isManager) await confirmHooks(workspace, room, id, "manager");
    if (isOwn && isManager) await handOver(workspace, room);
    await setManager(room, id, !isManager);
  };
  const remove = () =>
    send(
      () => confirmHooks(workspace, room, id, "member").then(() => workspace.engine.removeMember(room.id, id)),
      () => tell(text.removed(name)),
    );
  return (
    <>
      <IconButton label={actionsFor(name)} testid="member-menu" popovertarget={`member-menu-${id}`}>
        <MoreIcon />
      </IconButton>
      <Popover id={`member-menu-${id}`} label={actionsFor(name)}>
        {() => (
          <Menu>
            {(isManager || canBeManager(workspace.userCache.get(id))) && (
              <MenuItem icon={PersonIcon} testid="toggle-manager" run={() => void send(toggle)}>
                {isManager ? (isOwn ? stepDown : dismiss(name)) : appoint(name)}
              </MenuItem>
            )}
            {!isOwn && (
              <MenuItem
                icon={LeaveIcon}
                testid="remove-member"
                run={() => {
                  isRemoving.value = true;
                }}
              >
                {text.removeOne(name)}
              </MenuItem>
            )}
          </Menu>
        )}
      </Popover>
      {isRemoving.value && (
        <Confirm
          title={text.removeFrom({ name, room: workspace.titleOf(room) })}
          action={text.remove}
          run={() => void remove()}
          close={() => {
            isRemoving.value = false;
          }}
        >
          <p>{room.kind === "private" ? text.removeHintPrivate : text.removeHint}</p>
        </Confirm>
      )}
    </>
  );
}
