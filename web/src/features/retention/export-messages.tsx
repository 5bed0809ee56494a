// An owner exports the messages of chosen people, rooms and dates, including what a legal hold has kept.

import { type Signal, useSignal } from "@preact/signals";
import type { VNode } from "preact";

import { SubmitButton } from "../../ui/buttons.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { download } from "../../ui/download.ts";
import { Failure } from "../../ui/failure.tsx";
import { Field } from "../../ui/field.tsx";
import { CheckField } from "../../ui/labelled-controls.tsx";
import { tell } from "../../ui/toast.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { messageExport } from "./http.ts";
import { PersonButton, RoomSearch, roomTitle } from "./pickers.tsx";
import { retentionWords } from "./texts/words.ts";
import "../../ui/styles/data-pages.css";
import "./retention.css";

/** The gateway's limit for each list. */
const CHOSEN_MAX = 100;

type Chosen = Signal<readonly { id: number; name: string }[]>;

function add(chosen: Chosen, id: number, name: string): void {
  if (!chosen.value.some((one) => one.id === id)) chosen.value = [...chosen.value, { id, name }];
}

export function ExportMessages(): VNode {
  const text = retentionWords.value.exporting;
  const people: Chosen = useSignal([]);
  const rooms: Chosen = useSignal([]);
  const conversations = useSignal(false);
  const isFindingRoom = useSignal(false);
  const { busy, failure, send, refuse } = useRequest();
  const zone = new Intl.DateTimeFormat().resolvedOptions().timeZone;

  const submit = (event: SubmitEvent & { currentTarget: HTMLFormElement }): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const [from, to] = [String(form.get("from")), String(form.get("to"))];
    if (to !== "" && from > to) {
      refuse(text.wrongOrder);
      return;
    }
    const selection = {
      people: people.value.map(({ id }) => id).join(),
      conversations: String(conversations.value && people.value.length > 0),
      rooms: rooms.value.map(({ id }) => id).join(),
      from,
      to,
      time_zone: zone,
    };
    void send(
      () => messageExport(selection),
      (address) => {
        download(address);
        tell(text.started);
      },
    );
  };
  const closeSearch = (): void => {
    isFindingRoom.value = false;
  };
  return (
    <section class="dialog-part export-messages" data-testid="export-messages">
      <h4>{text.title}</h4>
      <p class="hint">{text.lead}</p>
      <ChosenList label={text.people} all={text.everyone} chosen={people} testid="export-people">
        <PersonButton
          label={text.addPerson}
          hint={text.addPersonHint}
          testid="export-add-person"
          withHeld
          choose={({ id, name }) => add(people, id, name)}
        />
      </ChosenList>
      {people.value.length > 0 && (
        <CheckField
          label={text.conversations}
          testid="export-conversations"
          isChecked={conversations.value}
          change={(isChecked) => {
            conversations.value = isChecked;
          }}
        />
      )}
      <ChosenList label={text.rooms} all={text.allRooms} chosen={rooms} testid="export-rooms">
        <button
          type="button"
          class="button"
          data-testid="export-add-room"
          onClick={() => {
            isFindingRoom.value = true;
          }}
        >
          {text.addRoom}
        </button>
      </ChosenList>
      {isFindingRoom.value && (
        <Dialog title={text.addRoom} close={closeSearch}>
          <RoomSearch
            version=""
            action={(room) => (
              <button
                type="button"
                class="button button-small"
                data-testid="export-choose-room"
                aria-label={`${text.add}, ${roomTitle(room)}`}
                onClick={() => {
                  add(rooms, room.id, roomTitle(room));
                  closeSearch();
                }}
              >
                {text.add}
              </button>
            )}
          />
        </Dialog>
      )}
      <form onSubmit={submit}>
        <div class="export-days">
          {(["from", "to"] as const).map((name) => (
            <div key={name} class="field-row">
              <Field label={text[name]} testid={`export-${name}`} name={name} type="date" max="9999-12-31" />
            </div>
          ))}
        </div>
        <p class="hint">{text.daysHint(zone)}</p>
        <SubmitButton testid="export-messages-start" class="button-primary dialog-button" isBusy={busy.value}>
          {text.start}
        </SubmitButton>
        <Failure of={failure} />
      </form>
    </section>
  );
}

interface ChosenListProps {
  label: string;
  /** What an empty list means. */
  all: string;
  chosen: Chosen;
  testid: string;
  /** The button that adds to the list. */
  children: VNode;
}

function ChosenList({ label, all, chosen, testid, children }: ChosenListProps): VNode {
  const text = retentionWords.value.exporting;
  return (
    <fieldset class="export-chosen" data-testid={testid}>
      <legend>{label}</legend>
      {chosen.value.length === 0 && <span class="hint">{all}</span>}
      {chosen.value.map(({ id, name }) => (
        <button
          key={id}
          type="button"
          class="chip"
          aria-label={text.remove(name)}
          onClick={() => {
            chosen.value = chosen.value.filter((one) => one.id !== id);
          }}
        >
          <bdi>{name}</bdi> ×
        </button>
      ))}
      {chosen.value.length < CHOSEN_MAX && children}
    </fieldset>
  );
}
