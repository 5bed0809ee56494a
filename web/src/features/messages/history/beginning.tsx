// What the history shows above the first message of a room.

import type { VNode } from "preact";
import { Suspense } from "preact/compat";

import { words } from "../../../core/i18n/language.ts";
import type { RoomSync } from "../../../core/sync/room-sync.ts";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import { Welcome } from "../deferred-parts.ts";

interface BeginningProps {
  room: RoomSync;
  addPeople: (() => void) | undefined;
}

export function Beginning({ room, addPeople }: BeginningProps): VNode {
  const workspace = useWorkspace();
  const { role } = workspace.me.value;
  const text = words.value.timeline;
  const needsPeople = room.members === 1 && room.kind !== "direct" && !room.is_system;
  return (
    <>
      <p class="beginning">
        {workspace.isNotes(room)
          ? text.beginningNotes
          : text[room.kind === "direct" ? "beginningDirect" : "beginning"](workspace.titleOf(room))}
        {addPeople && needsPeople && role !== "guest" && (
          <button type="button" class="button button-small" data-testid="beginning-add" onClick={addPeople}>
            {words.value.people.room.add}
          </button>
        )}
      </p>
      <Suspense fallback={null}>{role === "owner" && !room.isPreview && <Welcome room={room} />}</Suspense>
    </>
  );
}

/** Explains why a room has no events. */
export function EmptyRoom({ room, isOffline }: { room: RoomSync; isOffline: boolean }): VNode | null {
  if (isOffline)
    return (
      <p class="beginning" data-testid="not-stored">
        {words.value.connection.notStored}
      </p>
    );
  return room.is_system && !room.isStale ? <p class="beginning">{words.value.timeline.nothing}</p> : null;
}
