// The members of a room: who they are, adding and removing.

import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

import type { Person } from "../../generated/api.ts";
import * as api from "../../core/http/api.ts";
import { words } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { membersVersion } from "../../core/store/room-members.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { tell } from "../../ui/toast.tsx";
import { PresenceDot } from "../status/presence-dot.tsx";
import { useSearch } from "../../ui/use-search.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { FindField, HiddenCount, useMatches } from "../../ui/find.tsx";
import { ChoosePerson } from "../people/people.tsx";
import type { RoomDialogProps } from "./room-notifications.tsx";
import { useCloseWithRoom } from "../../ui/use-close-with-room.ts";
import { useRequest } from "../../ui/use-request.ts";
import { mayManage } from "../../core/store/may-manage.ts";

/** Fewer are found at a glance. */
const FIND_MEMBERS_MIN = 10;

export function RoomMembers({ room, close }: RoomDialogProps) {
  const workspace = useWorkspace();
  useCloseWithRoom(close);
  const text = words.value.people.room;
  const is_adding = useSignal(false);
  const { failure, send } = useRequest();
  const typed = useSignal("");
  const list = useSearch(typed.value, (query) => api.members(room.id, workspace.engine.seen_slot, query));
  const people = list.items;
  const current = people.value.map((person) => workspace.named(person));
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
  const may_remove = may_change && mayManage(workspace, room);
  const title = workspace.titleOf(room);
  const remove = ({ id, name }: Person) =>
    send(
      () => workspace.engine.removeMember(room.id, id),
      () => tell(text.removed(name)),
    );
  const add = ({ id, name }: Person) =>
    send(
      () => workspace.engine.addMember(room.id, id),
      () => {
        is_adding.value = false;
        tell(text.added(name));
      },
    );

  return (
    <Dialog title={words.value.rooms.members(members)} close={close}>
      <p class="hint">{room.kind === "direct" ? text.directHint : title}</p>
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
      {is_adding.value ? (
        <ChoosePerson without={people.value.map(({ id }) => id)} choose={(chosen) => void add(chosen)} />
      ) : (
        Math.max(members, people.value.length) >= FIND_MEMBERS_MIN && (
          <FindField typed={typed} label={text.find} testid="find-member" />
        )
      )}
      <ul class="people-list" data-testid="members" hidden={is_adding.value}>
        {shown.map((one) => (
          <li key={one.id} data-person={one.name}>
            <Avatar id={one.id} name={one.name} colour={workspace.colourOf(one.id)} />
            <span class="people-name">{one.name}</span>
            {workspace.userCache.get(one.id)?.active === false ? (
              <span class="hint">{allWords.value.people.accounts.inactive}</span>
            ) : (
              <PresenceDot id={one.id} />
            )}
            {may_remove && one.id !== workspace.user.id && (
              <ConfirmButton
                action={text.remove}
                testid="remove-member"
                label={text.removeOne(one.name)}
                title={text.removeFrom({ name: one.name, room: title })}
                warning={room.kind === "private" ? text.removeHintPrivate : text.removeHint}
                run={() => void remove(one)}
              />
            )}
          </li>
        ))}
      </ul>
      {!is_adding.value && <HiddenCount count={hidden_count} showMore={showMore} />}
    </Dialog>
  );
}
