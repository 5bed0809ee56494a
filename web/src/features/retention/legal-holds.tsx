// Owners place and lift legal holds, on people and on rooms that they need not be in.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";

import { newCid } from "../../core/store/session.ts";
import type { HeldPerson, HoldRoom } from "../../generated/api.ts";
import { attempt } from "../../ui/attempt.ts";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { fullDate } from "../../ui/dates.ts";
import { Pages } from "../../ui/pages.tsx";
import { tell } from "../../ui/toast.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { loadHeldPeople, setHold } from "./http.ts";
import { PersonButton, RoomList, RoomSearch, roomTitle } from "./pickers.tsx";
import { retentionWords } from "./texts/words.ts";
import "../../ui/styles/data-pages.css";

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
  const action = (room: HoldRoom): VNode => (
    <HoldButton
      name={roomTitle(room)}
      isHeld={room.hold}
      isBusy={holds.isBusy}
      run={() => holds.set("rooms", room.id, !room.hold)}
    />
  );
  return (
    <div class="data-page">
      <p class="hint">{text.lead}</p>
      <section class="dialog-part" data-testid="hold-search">
        <h4>{text.find}</h4>
        <RoomSearch version={holds.version} action={action} />
      </section>
      <HeldPeople holds={holds} />
      <section class="dialog-part" data-testid="held-rooms">
        <h4>{text.rooms}</h4>
        <RoomList version={holds.version} action={action} filter={{ held: true }} empty={text.noRooms} />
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
          load={loadHeldPeople}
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
