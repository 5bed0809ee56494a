// The public rooms that every new member joins.

import { useEffect, useRef, useState } from "preact/hooks";

import * as api from "../../core/http/api.ts";
import { team } from "../../core/http/team.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { changeTeam } from "../../core/store/team.ts";
import { FIRST_ROOM } from "../../core/sync/first-room.ts";
import type { Person, RoomSummary } from "../../generated/api.ts";
import { AddExisting, missingFrom } from "./add-existing.tsx";
import { SubmitButton } from "../../ui/buttons.tsx";
import { entered, SelectField } from "../../ui/field.tsx";
import { tell } from "../../ui/toast.tsx";
import "../../ui/styles/team.css";
import { Failure } from "../../ui/failure.tsx";
import { useLoaded, useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

/** The limit of the state machine. */
const DEFAULT_ROOMS_MAX = 20;

export function DefaultRooms({ chosen }: { chosen: readonly number[] }) {
  const text = administration.value.defaultRooms;
  const { engine } = useWorkspace();
  const loading = useLoaded(api.rooms);
  const { busy, failure, send, refuse } = useRequest({ bad_request: text.refused });
  const heading = useRef<HTMLHeadingElement>(null);
  const [offer, setOffer] = useState<{ room: RoomSummary; people: readonly Person[] }>();
  const rooms = loading.found.value?.filter(({ kind, archived }) => kind === "public" && !archived) ?? [];
  const joined = rooms.filter(({ id }) => id === FIRST_ROOM || chosen.includes(id));
  const others = rooms.filter((room) => !joined.includes(room)).sort((a, b) => a.name.localeCompare(b.name));
  // Another admin may have chosen a room that was created after the list was loaded.
  useEffect(() => {
    if (chosen.some((id) => !rooms.some((room) => room.id === id))) loading.reload();
  }, [chosen]);

  const save = (room: number, added?: RoomSummary) => {
    const changed = (list: readonly number[]) =>
      [...list.filter((id) => id !== room), ...(added ? [room] : [])].filter((id) => id !== FIRST_ROOM);
    if (changed(chosen).length > DEFAULT_ROOMS_MAX) return refuse(text.tooMany(DEFAULT_ROOMS_MAX));
    void send(
      async () => {
        // Loaded first, so that an error never follows a change that was saved.
        const people = added ? await missingFrom(added.id) : [];
        // The list on the screen may lack what another admin has just added.
        await changeTeam({ default_rooms: changed((await team(engine.seen_slot)).default_rooms) });
        return people;
      },
      (people) => {
        tell(allWords.value.people.account.saved);
        if (added && people.length > 0) setOffer({ room: added, people });
        // The button that had the focus is gone after a removal, and after adding the last room.
        if (added === undefined || others.length === 1) heading.current?.focus();
      },
    );
  };
  const add = (event: SubmitEvent) => {
    event.preventDefault();
    const room = others.find(({ id }) => id === Number(entered(event, "room")));
    if (room !== undefined) save(room.id, room);
  };

  return (
    <section class="dialog-part team-setting">
      <h4 ref={heading} tabIndex={-1}>
        {text.title}
      </h4>
      <p class="hint">{text.hint}</p>
      <ul class="chips" data-testid="default-rooms" aria-label={text.title}>
        {joined.map(({ id, name }) => (
          <li key={id}>
            {id === FIRST_ROOM ? (
              <span class="chip">#{name}</span>
            ) : (
              <button type="button" class="chip" aria-label={text.remove(name)} onClick={() => save(id)}>
                #{name} ×
              </button>
            )}
          </li>
        ))}
      </ul>
      {others.length > 0 && (
        <form class="add-default-room" onSubmit={add}>
          <SelectField
            label={text.choose}
            testid="default-room"
            name="room"
            options={others.map(({ id, name }) => [id, name])}
          />
          <SubmitButton testid="default-room-add" isBusy={busy.value}>
            {text.add}
          </SubmitButton>
        </form>
      )}
      <Failure of={failure} />
      <Failure of={loading.failure} />
      {offer !== undefined && <AddExisting {...offer} close={() => setOffer(undefined)} />}
    </section>
  );
}
