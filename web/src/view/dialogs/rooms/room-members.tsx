// The members of a room: who they are, adding and removing.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { Person } from "../../../generated/api.ts";
import * as api from "../../../http/api.ts";
import { words } from "../../../i18n/language.ts";
import { allWords } from "../../../i18n/on-demand/words.ts";
import { Avatar } from "../../elements/avatar.tsx";
import { tell } from "../../elements/toast.tsx";
import { PresenceDot } from "../../sidebar/presence-dot.tsx";
import { useWorkspace } from "../../use-workspace.ts";
import { ConfirmButton } from "../confirm.tsx";
import { Dialog } from "../dialog.tsx";
import { Failure } from "../failure.tsx";
import { FindField, HiddenCount, useFind } from "../find.tsx";
import { ChoosePerson } from "../people.tsx";
import type { RoomDialogProps } from "./room-notifications.tsx";
import { useCloseWithRoom } from "./use-close-with-room.ts";
import { useRequest } from "../use-request.ts";

/** Fewer are found at a glance. */
const FIND_MEMBERS_MIN = 10;

export function RoomMembers({ room, close }: RoomDialogProps) {
  const workspace = useWorkspace();
  useCloseWithRoom(close);
  const text = words.value.people.room;
  const people = useSignal<readonly Person[]>([]);
  const is_adding = useSignal(false);
  const { failure, send } = useRequest();
  const loading = useRequest();
  const current = people.value.map((person) => workspace.named(person));
  const { typed, shown, hidden_count } = useFind(current, (person) => person.name);
  const { members, log } = room;
  // Loaded again after each event, which may change the members. Only the latest answer is shown.
  useEffect(() => {
    let is_latest = true;
    void loading.send(async () => {
      const found = await api.members(room.id, workspace.engine.seen_slot);
      if (is_latest) people.value = found;
    });
    return () => {
      is_latest = false;
    };
  }, [members, log.last]);

  const deactivated = new Set(workspace.people.value.filter(({ active }) => !active).map(({ id }) => id));
  const may_change = room.kind !== "direct" && !room.is_system && workspace.me.value.role !== "guest";
  const may_remove = may_change && workspace.mayManage(room);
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
      <Failure of={loading.failure} />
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
        <ChoosePerson
          without={people.value.map(({ id }) => id)}
          choose={(chosen) => void add(chosen)}
        />
      ) : (
        people.value.length >= FIND_MEMBERS_MIN && (
          <FindField typed={typed} label={text.find} testid="find-member" />
        )
      )}
      <ul class="people-list" data-testid="members" hidden={is_adding.value}>
        {shown.map((one) => (
          <li key={one.id} data-person={one.name}>
            <Avatar id={one.id} name={one.name} colour={workspace.colourOf(one.id)} />
            <span class="people-name">{one.name}</span>
            {deactivated.has(one.id) ? (
              <span class="hint">{allWords.value.people.accounts.inactive}</span>
            ) : (
              <PresenceDot id={one.id} />
            )}
            {may_remove && one.id !== workspace.user.id && (
              <ConfirmButton
                action={text.remove}
                testid="remove-member"
                label={text.removeOne(one.name)}
                title={text.removeFrom(one.name, title)}
                warning={room.kind === "private" ? text.removeHintPrivate : text.removeHint}
                run={() => void remove(one)}
              />
            )}
          </li>
        ))}
      </ul>
      {!is_adding.value && <HiddenCount count={hidden_count} />}
    </Dialog>
  );
}
