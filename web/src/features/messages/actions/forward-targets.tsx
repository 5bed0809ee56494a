// The rooms and people that a message can be forwarded to.

import { useEffect } from "preact/hooks";

import { mayPost } from "../../../core/store/room-controls.ts";
import type { PersonEntry } from "../../../generated/api.ts";
import { GuestLabel } from "../../../ui/guest-label.tsx";
import { laterWords } from "../../later/texts/words.ts";
import { isDeserted } from "../../../core/store/deserted.ts";
import type { Workspace } from "../../../core/store/workspace.ts";
import type { RoomId } from "../../../core/protocol/event.ts";
import { FindField, HiddenCount, useFindPeople } from "../../../ui/find.tsx";
import { Avatar } from "../../../ui/avatar.tsx";
import { roomSymbol } from "../../rooms/room-item.tsx";
import { useWorkspace } from "../../../ui/use-workspace.ts";

/** `person`: one with whom the user has no conversation yet. */
export type Target = { title: string } & ({ room: RoomId } | { person: PersonEntry });

export function ChooseTarget({ choose }: { choose(target: Target): void }) {
  const workspace = useWorkspace();
  const text = laterWords.value.forward;
  useEffect(() => void workspace.loadPeople(), [workspace]);
  const { typed, shown, hidden_count, pending } = useFindPeople(targetsOf(workspace), ({ title }) => title);
  const first = typed.value.trim() === "" ? undefined : shown[0];
  return (
    <>
      <FindField typed={typed} label={text.find} testid="forward-find" enter={() => first && choose(first)} />
      <ul class="forward-targets">
        {shown.map((target) => (
          <li key={"room" in target ? target.room : `@${target.person.id}`}>
            <button
              type="button"
              class="people-button"
              data-testid="forward-target"
              data-first={target === first}
              onClick={() => choose(target)}
            >
              <TargetName target={target} />
            </button>
          </li>
        ))}
      </ul>
      <HiddenCount count={hidden_count} />
      {shown.length === 0 && <p class="browse-empty">{pending ?? text.noResults}</p>}
    </>
  );
}

/** With the face or the symbol that it has in the sidebar. */
function TargetName({ target }: { target: Target }) {
  const workspace = useWorkspace();
  const room = "room" in target ? workspace.room(target.room) : undefined;
  const person = "person" in target ? target.person.id : room && workspace.partnerIn(room);
  return (
    <>
      {person === undefined ? (
        <span class="room-symbol" aria-hidden="true">
          {roomSymbol({ kind: room?.kind })}
        </span>
      ) : (
        <Avatar id={person} name={target.title} colour={workspace.colourOf(person)} small />
      )}
      <span>
        <bdi>{room === undefined ? target.title : workspace.nameOf(room)}</bdi>
        <GuestLabel of={room ?? person} />
      </span>
    </>
  );
}

/** The rooms with the latest activity first. */
function targetsOf(workspace: Workspace): Target[] {
  const rooms = workspace.rooms.value;
  const partners = new Set([workspace.user.id, ...rooms.map((room) => workspace.partnerIn(room))]);
  return [
    ...rooms
      .filter(
        (room) =>
          !room.is_system &&
          !room.archived &&
          mayPost(workspace.me.value, room) &&
          !isDeserted(workspace, room),
      )
      .sort((a, b) => (workspace.latestIn(b) ?? 0) - (workspace.latestIn(a) ?? 0))
      .map((room) => ({ title: workspace.titleOf(room), room: room.id })),
    ...workspace.people.value
      .filter(({ id, active, role }) => active && role !== "bot" && !partners.has(id))
      .map((person) => ({ title: person.name, person })),
  ];
}
