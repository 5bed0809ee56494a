// Appoints and dismisses the managers of a room, without joining it.

import type { VNode } from "preact";

import type { Person, RoomTableRow } from "../../generated/api.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { tell } from "../../ui/toast.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { setManager } from "./http.ts";
import { ChooseManager } from "./pickers.tsx";
import { manageWords } from "./texts/words.ts";

const MANAGERS_MAX = 50;

interface RoomManagersProps {
  row: RoomTableRow;
  changed(): void;
  close(): void;
}

export function RoomManagers({ row: { room, managers = [] }, changed, close }: RoomManagersProps): VNode {
  const workspace = useWorkspace();
  const text = manageWords.value.managers;
  const { busy, failure, send } = useRequest({ bad_request: text.refused(MANAGERS_MAX) });
  const set = ({ id, name }: Person, isManager: boolean): void =>
    void send(
      () => setManager(room.id, id, isManager),
      () => tell((isManager ? text.appointed : text.dismissed)({ name, room: room.name })),
    ).then(changed);
  return (
    <Dialog title={text.title(room.name)} close={close}>
      <p class="hint">{text.lead}</p>
      {managers.length === 0 && <p class="browse-empty">{text.none}</p>}
      <ul class="people-list manage-managers" data-testid="room-managers">
        {managers.map((person) => (
          <li key={person.id} data-person={person.name}>
            <Avatar id={person.id} name={person.name} colour={workspace.colourOf(person.id)} />
            <bdi class="people-name">{person.name}</bdi>
            <button
              type="button"
              class="button button-small"
              aria-label={text.dismissOne(person.name)}
              aria-disabled={busy.value}
              onClick={({ detail }) => detail < 2 && set(person, false)}
            >
              {text.dismiss}
            </button>
          </li>
        ))}
      </ul>
      <Failure of={failure} />
      <h3 class="manage-heading">{text.appoint}</h3>
      <ChooseManager
        room={room.id}
        without={new Set(managers.map(({ id }) => id))}
        choose={(person) => set(person, true)}
      />
    </Dialog>
  );
}
