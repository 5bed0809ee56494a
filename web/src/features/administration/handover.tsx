// Asks what happens to the rooms that lose their last manager when people are deactivated, erased or made guests,
// and names the webhooks that this suspends.

import type { VNode } from "preact";
import { useState } from "preact/hooks";

import { roomTable } from "../../core/http/administration.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { FIRST_ROOM } from "../../core/sync/first-room.ts";
import type { Person, PersonEntry, RoomId, RoomSummary, UserId } from "../../generated/api.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { useLoaded } from "../../ui/use-request.ts";
import { allItems, tablePage } from "../bulk/http.ts";
import type { Task } from "../bulk/tasks.ts";
import { hooksBy, StoppedHooks } from "../integrations/stopped-hooks.tsx";
import { isClosed, orphanedRooms } from "./changes.ts";
import { archiveRoom, setManager } from "./http.ts";
import { ChooseManager, RoomSymbol } from "./pickers.tsx";
import { manageWords } from "./texts/words.ts";

type Decision = Person | "archive" | undefined;

interface Handover {
  question: VNode;
  /** False after a failure too, because an admin must always be able to lock someone out. */
  isLoading: boolean;
  /** `hasLeft` is asked when a task runs: a room whose manager has stayed must not be archived. */
  tasks(hasLeft: (person: UserId) => boolean): Task[];
}

/** `people` is read once. */
export function useHandover(people: readonly PersonEntry[]): Handover {
  const text = manageWords.value.handover;
  const [leaving] = useState(
    () =>
      new Set(
        people.flatMap(({ id, active, role }) => (active && role !== "guest" && role !== "bot" ? id : [])),
      ),
  );
  const { found, failure, reload } = useLoaded(async () => {
    const [first] = leaving;
    if (first === undefined) return undefined;
    const filter = leaving.size === 1 ? { only_manager: first } : { private: true, archived: false };
    const [rooms, hooks] = await Promise.all([
      allItems((offset) => tablePage((page) => roomTable(page, filter), { offset })),
      hooksBy(people),
    ]);
    return { rooms, hooks };
  });
  const [decisions, setDecisions] = useState<ReadonlyMap<RoomId, Decision>>(new Map());
  const rows = orphanedRooms(found.value?.rooms ?? [], leaving);

  const tasks: Handover["tasks"] = (hasLeft) =>
    rows.flatMap(({ room, managers = [] }) => {
      const decision = decisions.get(room.id);
      if (decision === undefined) return [];
      const run = async (): Promise<void> => {
        if (!managers.every(({ id }) => hasLeft(id))) throw new Error(text.stayed);
        try {
          await (decision === "archive"
            ? archiveRoom(room.id, true)
            : setManager(room.id, decision.id, true));
        } catch (error) {
          // An erasure can delete the room together with its creator.
          if (!(error instanceof RequestFailed && error.reason === "room_not_found")) throw error;
        }
      };
      return { subjects: [{ id: room.id, name: `#${room.name}` }], run };
    });

  const question = (
    <>
      {failure.value !== undefined && (
        <p class="hint hint-error" role="alert">
          {text.notLoaded}{" "}
          <button type="button" class="button button-small" onClick={reload}>
            {allWords.value.failed.retry}
          </button>
        </p>
      )}
      <StoppedHooks stopped={found.value?.hooks ?? []} />
      {rows.length > 0 && (
        <>
          <h3 class="manage-heading">{text.title(rows.length)}</h3>
          <ul class="browse-list manage-rooms handover" data-testid="handover">
            {rows.map(({ room }) => (
              <RoomDecision
                key={room.id}
                room={room}
                leaving={leaving}
                decision={decisions.get(room.id)}
                decide={(decision) => setDecisions(new Map(decisions).set(room.id, decision))}
              />
            ))}
          </ul>
        </>
      )}
      {found.value?.rooms.some(({ room }) => isClosed(room)) && <p class="hint">{text.audited}</p>}
    </>
  );
  const isLoading = leaving.size > 0 && found.value === undefined && failure.value === undefined;
  return { question, isLoading, tasks };
}

interface RoomDecisionProps {
  room: RoomSummary;
  leaving: ReadonlySet<UserId>;
  decision: Decision;
  decide(decision: Decision): void;
}

function RoomDecision({ room, leaving, decision, decide }: RoomDecisionProps): VNode {
  const text = manageWords.value.handover;
  const [isChoosing, setChoosing] = useState(false);
  const successor = typeof decision === "object" ? decision : undefined;
  const value = successor ? "successor" : decision === "archive" ? "archive" : "skip";
  return (
    <li data-room={room.name}>
      <span class="browse-name">
        <RoomSymbol room={room} />
        <bdi>{room.name}</bdi>
      </span>
      <select
        class="field"
        aria-label={text.decide(room.name)}
        value={value}
        onChange={({ currentTarget }) => {
          const chosen = currentTarget.value;
          // The user may close the list of members without choosing.
          currentTarget.value = value;
          if (chosen === "choose") setChoosing(true);
          else if (chosen !== "successor") decide(chosen === "archive" ? chosen : undefined);
        }}
      >
        <option value="skip">{text.skip}</option>
        {room.id !== FIRST_ROOM && <option value="archive">{allWords.value.people.room.archive}</option>}
        {successor && <option value="successor">{text.successor(successor.name)}</option>}
        <option value="choose">{text.choose}</option>
      </select>
      {isChoosing && (
        <Dialog title={text.chooseTitle(room.name)} close={() => setChoosing(false)}>
          <ChooseManager
            room={room.id}
            without={leaving}
            choose={(person) => {
              decide(person);
              setChoosing(false);
            }}
          />
        </Dialog>
      )}
    </li>
  );
}
