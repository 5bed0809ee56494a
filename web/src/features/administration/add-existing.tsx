// Offers to add the existing accounts to a room that has just become a default room.

import type { VNode } from "preact";

import type { Person, RoomId, RoomSummary } from "../../generated/api.ts";
import { addingToRoom, allAccounts } from "../bulk/http.ts";
import { TaskDialog } from "../bulk/task-dialog.tsx";
import { bulkWords } from "../bulk/texts/words.ts";
import { manageWords } from "./texts/words.ts";

/** The people who would be in the room if it had always been a default room. */
export async function missingFrom(room: RoomId): Promise<Person[]> {
  const [everyone, members] = await Promise.all([allAccounts({ active: true }), allAccounts({ room })]);
  const inRoom = new Set(members.map(({ id }) => id));
  return everyone.filter(({ id, role }) => role !== "guest" && role !== "bot" && !inRoom.has(id));
}

interface AddExistingProps {
  room: RoomSummary;
  people: readonly Person[];
  close(): void;
}

export function AddExisting({ room, people, close }: AddExistingProps): VNode {
  const text = manageWords.value.addExisting;
  const { added, paste } = bulkWords.value;
  const about = { count: people.length, target: `#${room.name}` };
  return (
    <TaskDialog title={text.title(about.target)} close={close}>
      {(start) => (
        <>
          <p>{text.lead(about)}</p>
          <div class="dialog-actions">
            <button
              type="button"
              class="button"
              data-testid="add-existing-skip"
              data-autofocus
              onClick={close}
            >
              {text.skip}
            </button>
            <button
              type="button"
              class="button button-primary"
              data-testid="add-existing"
              onClick={() => start(addingToRoom(room.id, people), added(about))}
            >
              {paste.add(people.length)}
            </button>
          </div>
        </>
      )}
    </TaskDialog>
  );
}
