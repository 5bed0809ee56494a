// Lets an owner choose any person, and any room or conversation, also without being in it.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useEffect, useState } from "preact/hooks";

import type { HeldPerson, HoldRoom, Person } from "../../generated/api.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { FindField } from "../../ui/find.tsx";
import { Pages } from "../../ui/pages.tsx";
import { ChoosePerson } from "../people/people.tsx";
import { type HoldRoomFilter, holdRooms, loadHeldPeople } from "./http.ts";
import { retentionWords } from "./texts/words.ts";

const TYPING_DELAY_MS = 200;

export const roomTitle = ({ kind, name }: HoldRoom): string => (kind === "direct" ? name : `#${name}`);

interface RoomActions {
  /** The list reloads when this changes. */
  version: string;
  /** The button beside a room. */
  action(room: HoldRoom): VNode;
}

/** Searches by name or by person, since a direct conversation has no name of its own. */
export function RoomSearch(actions: RoomActions): VNode {
  const text = retentionWords.value.holds;
  const typed = useSignal("");
  const [filter, setFilter] = useState<{ name: string } | { person: Person }>();
  useEffect(() => {
    const name = typed.value.trim();
    const keepPerson = (old: typeof filter) => (old !== undefined && "person" in old ? old : undefined);
    const timer = setTimeout(() => setFilter(name === "" ? keepPerson : { name }), TYPING_DELAY_MS);
    return () => clearTimeout(timer);
  }, [typed.value]);
  const query = filter !== undefined && "person" in filter ? { person: filter.person.id } : filter;
  return (
    <>
      <FindField typed={typed} label={text.findByName} testid="hold-find-room" keeps_focus />
      <div class="data-actions">
        <PersonButton
          label={text.findByPerson}
          hint={text.findByPersonHint}
          testid="hold-find-person"
          withHeld
          choose={(person) => {
            typed.value = "";
            setFilter({ person });
          }}
        />
      </div>
      {filter !== undefined && "person" in filter && <p>{text.conversationsOf(filter.person.name)}</p>}
      {query !== undefined && (
        <RoomList key={JSON.stringify(query)} {...actions} filter={query} empty={text.notFound} />
      )}
    </>
  );
}

export function RoomList(props: RoomActions & { filter: HoldRoomFilter; empty: string }): VNode {
  const { version, action, filter, empty } = props;
  const text = retentionWords.value.holds;
  const row = (room: HoldRoom): VNode => {
    const facts = room.deleted ? [text.deleted] : [text.kinds[room.kind], text.members(room.members)];
    if (room.hold) facts.push(text.onHold);
    if (room.person_hold) facts.push(text.personHold);
    return (
      <li key={room.id} data-subject={roomTitle(room)}>
        <span class="browse-name">
          <bdi>{roomTitle(room)}</bdi> <span class="browse-members">{facts.join(" · ")}</span>
        </span>
        {action(room)}
      </li>
    );
  };
  return (
    <div class="browse-list">
      <Pages<HoldRoom>
        load={async (after) => {
          const { rooms, next } = await holdRooms(filter, after);
          return { items: rooms, next };
        }}
        version={version}
        empty={empty}
        row={row}
      />
    </div>
  );
}

interface PersonButtonProps {
  label: string;
  hint: string;
  testid: string;
  /** Also offers the people on hold, since an erased person has their name only there. */
  withHeld?: boolean;
  choose(person: Person): void;
}

export function PersonButton({ label, hint, testid, withHeld, choose }: PersonButtonProps): VNode {
  const [isOpen, setOpen] = useState(false);
  const text = retentionWords.value.holds;
  const chosen = (person: Person): void => {
    setOpen(false);
    choose(person);
  };
  const heldRow = (person: HeldPerson): VNode => (
    <li key={person.id}>
      <button
        type="button"
        class="button button-small"
        data-testid="choose-held"
        onClick={() => chosen(person)}
      >
        <bdi>{person.name}</bdi>
      </button>
    </li>
  );
  return (
    <>
      <button type="button" class="button" data-testid={testid} onClick={() => setOpen(true)}>
        {label}
      </button>
      {isOpen && (
        <Dialog title={label} close={() => setOpen(false)}>
          <p class="hint">{hint}</p>
          {withHeld && (
            <details class="held-choices browse-list">
              <summary>{text.people}</summary>
              <Pages<HeldPerson> load={loadHeldPeople} version="" empty={text.noPeople} row={heldRow} />
            </details>
          )}
          <ChoosePerson without={[]} everyone choose={chosen} />
        </Dialog>
      )}
    </>
  );
}
