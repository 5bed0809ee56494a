// Owners place and lift legal holds, on people and on rooms that they need not be in.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useEffect, useState } from "preact/hooks";

import { newCid } from "../../core/store/session.ts";
import type { HeldPerson, HoldRoom, PersonEntry } from "../../generated/api.ts";
import { attempt } from "../../ui/attempt.ts";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { fullDate } from "../../ui/dates.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { FindField } from "../../ui/find.tsx";
import { Pages } from "../../ui/pages.tsx";
import { tell } from "../../ui/toast.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { ChoosePerson } from "../people/people.tsx";
import { type HoldRoomFilter, heldPeople, holdRooms, setHold } from "./http.ts";
import { retentionWords } from "./texts/words.ts";
import "../../ui/styles/data-pages.css";

const TYPING_DELAY_MS = 200;

interface Holds {
  /** Changes with every hold, so that the lists reload. */
  version: string;
  isBusy: boolean;
  set(list: "people" | "rooms", id: number, hold: boolean): void;
}

export function LegalHolds(): VNode {
  const text = retentionWords.value.holds;
  const isOwner = useWorkspace().me.value.role === "owner";
  const changes = useSignal(0);
  const busy = useSignal(false);
  if (!isOwner) return <p class="hint">{text.onlyOwners}</p>;

  const holds: Holds = {
    version: String(changes.value),
    isBusy: busy.value,
    // The result is a toast, because the button can be anywhere in a long list.
    set: async (list, id, hold) => {
      if (busy.value) return;
      busy.value = true;
      const isDone = await attempt(setHold(list, id, hold, newCid()));
      busy.value = false;
      if (!isDone) return;
      changes.value += 1;
      tell(hold ? text.placed : text.lifted);
    },
  };
  return (
    <div class="data-page">
      <p class="hint">{text.lead}</p>
      <RoomSearch holds={holds} />
      <HeldPeople holds={holds} />
      <section class="dialog-part" data-testid="held-rooms">
        <h4>{text.rooms}</h4>
        <RoomList holds={holds} filter={{ held: true }} empty={text.noRooms} />
      </section>
    </div>
  );
}

function HeldPeople({ holds }: { holds: Holds }): VNode {
  const text = retentionWords.value.holds;
  return (
    <section class="dialog-part" data-testid="held-people">
      <h4>{text.people}</h4>
      <div class="data-actions">
        <PersonButton
          label={text.holdPerson}
          hint={text.holdPersonHint}
          testid="hold-person"
          choose={({ id }) => holds.set("people", id, true)}
        />
      </div>
      <div class="browse-list">
        <Pages<HeldPerson>
          load={async (after) => {
            const { people, next } = await heldPeople(after);
            return { items: people, next };
          }}
          version={holds.version}
          empty={text.noPeople}
          row={({ id, name, since_ms }) => (
            <li key={id} data-subject={name}>
              <span class="browse-name">
                <bdi>{name}</bdi> <span class="browse-members">{text.since(fullDate(since_ms))}</span>
              </span>
              <HoldButton
                name={name}
                isHeld
                isBusy={holds.isBusy}
                run={() => holds.set("people", id, false)}
              />
            </li>
          )}
        />
      </div>
    </section>
  );
}

/** Searches by name or by person, since a direct conversation has no name of its own. */
function RoomSearch({ holds }: { holds: Holds }): VNode {
  const text = retentionWords.value.holds;
  const typed = useSignal("");
  const [filter, setFilter] = useState<{ name: string } | { person: PersonEntry }>();
  useEffect(() => {
    const name = typed.value.trim();
    const keepPerson = (old: typeof filter) => (old !== undefined && "person" in old ? old : undefined);
    const timer = setTimeout(() => setFilter(name === "" ? keepPerson : { name }), TYPING_DELAY_MS);
    return () => clearTimeout(timer);
  }, [typed.value]);
  const query = filter !== undefined && "person" in filter ? { person: filter.person.id } : filter;
  return (
    <section class="dialog-part" data-testid="hold-search">
      <h4>{text.find}</h4>
      <FindField typed={typed} label={text.findByName} testid="hold-find-room" keeps_focus />
      <div class="data-actions">
        <PersonButton
          label={text.findByPerson}
          hint={text.findByPersonHint}
          testid="hold-find-person"
          choose={(person) => {
            typed.value = "";
            setFilter({ person });
          }}
        />
      </div>
      {filter !== undefined && "person" in filter && <p>{text.conversationsOf(filter.person.name)}</p>}
      {query !== undefined && (
        <RoomList key={JSON.stringify(query)} holds={holds} filter={query} empty={text.notFound} />
      )}
    </section>
  );
}

function RoomList({ holds, filter, empty }: { holds: Holds; filter: HoldRoomFilter; empty: string }): VNode {
  const text = retentionWords.value.holds;
  const row = (room: HoldRoom): VNode => {
    const name = room.kind === "direct" ? room.name : `#${room.name}`;
    const facts = [text.kinds[room.kind], text.members(room.members)];
    if (room.hold) facts.push(text.onHold);
    if (room.person_hold) facts.push(text.personHold);
    return (
      <li key={room.id} data-subject={name}>
        <span class="browse-name">
          <bdi>{name}</bdi> <span class="browse-members">{facts.join(" · ")}</span>
        </span>
        <HoldButton
          name={name}
          isHeld={room.hold}
          isBusy={holds.isBusy}
          run={() => holds.set("rooms", room.id, !room.hold)}
        />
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
        version={holds.version}
        empty={empty}
        row={row}
      />
    </div>
  );
}

interface HoldButtonProps {
  name: string;
  isHeld: boolean;
  isBusy: boolean;
  run(): void;
}

/** Only lifting asks first, because it can delete messages. */
function HoldButton({ name, isHeld, isBusy, run }: HoldButtonProps): VNode {
  const text = retentionWords.value.holds;
  const action = isHeld ? text.lift : text.place;
  return (
    <ConfirmButton
      action={action}
      testid={isHeld ? "hold-lift" : "hold-place"}
      label={`${action}, ${name}`}
      title={text.liftTitle(name)}
      warning={isHeld ? text.liftWarning : undefined}
      isBusy={isBusy}
      run={run}
    />
  );
}

interface PersonButtonProps {
  label: string;
  hint: string;
  testid: string;
  choose(person: PersonEntry): void;
}

function PersonButton({ label, hint, testid, choose }: PersonButtonProps): VNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" class="button" data-testid={testid} onClick={() => setOpen(true)}>
        {label}
      </button>
      {isOpen && (
        <Dialog title={label} close={() => setOpen(false)}>
          <p class="hint">{hint}</p>
          <ChoosePerson
            without={[]}
            everyone
            choose={(person) => {
              setOpen(false);
              choose(person);
            }}
          />
        </Dialog>
      )}
    </>
  );
}
