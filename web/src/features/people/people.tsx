// Selects people: one to add to a room, or several for a direct room.

import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

import type { PersonEntry, UserId } from "../../generated/api.ts";
import { language, words } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { GuestLabel, labelledName } from "../../ui/guest-label.tsx";
import { showRoom } from "../../ui/navigation/route.ts";
import { openDialog } from "../../ui/navigation/view-state.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { PresenceDot } from "../status/presence-dot.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { FindField, HiddenCount, useFindPeople } from "../../ui/find.tsx";
import { useRequest } from "../../ui/use-request.ts";

/** Including the user: the limit of the state machine. */
const DIRECT_PEOPLE_MAX = 8;

interface ChoosePersonProps {
  /** People who are not in the list. */
  without: readonly UserId[];
  /** Also lists deactivated people. */
  everyone?: boolean;
  choose(person: PersonEntry): void;
  /** Enter without a text. With a text, it chooses the first person. */
  finish?: () => void;
}

export function ChoosePerson({ without, everyone = false, choose, finish }: ChoosePersonProps) {
  const workspace = useWorkspace();
  const text = allWords.value.people.room;
  useEffect(() => void workspace.loadPeople(), []);
  const hidden = new Set(without);
  const people = workspace.people.value.filter(
    ({ active, id }) => (active || everyone) && !hidden.has(id),
  );
  const { compare } = new Intl.Collator(language.value);
  if (everyone) people.sort((a, b) => compare(a.name, b.name));
  const { typed, shown, hidden_count, pending } = useFindPeople(people, ({ name }) => name);
  const row = useRef<HTMLDivElement>(null);
  const pick = (person: PersonEntry) => {
    typed.value = "";
    choose(person);
    // The chosen button disappears. On a touch screen, the focus would open the keyboard.
    if (matchMedia("(pointer: fine)").matches) row.current?.querySelector("input")?.focus();
  };
  const first = finish !== undefined && typed.value.trim() !== "" ? shown[0] : undefined;
  const enter = () => {
    if (first !== undefined) pick(first);
    else if (typed.value.trim() === "") finish?.();
  };
  return (
    <div ref={row} class="field-row">
      <FindField typed={typed} label={text.find} testid="find-person" enter={enter} />
      <ul class="people-list">
        {shown.map((person) => (
          <li key={person.id}>
            <button
              type="button"
              class="people-button"
              data-testid="choose-person"
              data-person={person.name}
              data-first={person === first}
              onClick={() => pick(person)}
            >
              <Avatar id={person.id} name={person.name} colour={person.colour} />
              <span class="people-name">
                {person.name}
                <GuestLabel of={person.id} />
                {person.role === "bot" && <span class="name-label">{words.value.timeline.bot}</span>}
              </span>
              {!person.active && <span class="hint">{allWords.value.people.accounts.inactive}</span>}
              <PresenceDot id={person.id} />
            </button>
          </li>
        ))}
      </ul>
      <HiddenCount count={hidden_count} />
      {shown.length === 0 && <p class="browse-empty">{pending ?? text.notFound}</p>}
    </div>
  );
}

export function NewDirect({ close }: { close(): void }) {
  const workspace = useWorkspace();
  const text = allWords.value.people.direct;
  const chosen = useSignal<readonly PersonEntry[]>([]);
  const { busy, failure, send } = useRequest();
  useEffect(() => () => workspace.engine.requests.cancel((frame) => frame.t === "direct"), []);
  const open = (people = chosen.value.map((one) => one.id)) =>
    send(
      () => workspace.untilJoined(workspace.engine.openDirect(people)),
      (room) => {
        showRoom(room);
        close();
      },
    );
  // The list may be older than the latest account.
  const is_loaded = useSignal(false);
  useEffect(() => {
    void workspace.loadPeople().then(() => {
      is_loaded.value = true;
    });
  }, []);
  const activeCount = workspace.userCache.isPartial.value
    ? Infinity
    : workspace.people.value.filter(({ active }) => active).length;
  const notes = (
    <button type="button" class="button" data-testid="open-notes" onClick={() => void open([workspace.user.id])}>
      {allWords.value.organise.notes}
    </button>
  );
  if (activeCount <= 1)
    return (
      <Dialog title={text.title} close={close}>
        <p>{is_loaded.value ? text.alone : allWords.value.loading}</p>
        <Failure of={failure} />
        <div class="dialog-actions">
          {notes}
          {is_loaded.value && workspace.may_administer && (
            <button
              type="button"
              class="button button-primary"
              data-testid="invite"
              onClick={() => openDialog("sign-ups")}
            >
              {allWords.value.people.signUps.open}
            </button>
          )}
        </div>
      </Dialog>
    );
  return (
    <Dialog title={text.title} close={close}>
      {chosen.value.length > 0 && (
        <ul class="chips" aria-label={text.chosen}>
          {chosen.value.map((person) => (
            <li key={person.id}>
              <button
                type="button"
                class="chip"
                aria-label={text.without(person.name)}
                onClick={() => {
                  chosen.value = chosen.value.filter((one) => one.id !== person.id);
                }}
              >
                {labelledName(workspace, person)} ×
              </button>
            </li>
          ))}
        </ul>
      )}
      {chosen.value.length > 0 && (
        <div class="dialog-actions">
          <button
            type="button"
            class="button button-primary"
            data-testid="open-direct"
            aria-disabled={busy.value}
            onClick={() => void open()}
          >
            {text.open}
          </button>
        </div>
      )}
      <Failure of={failure} />
      {chosen.value.length < Math.min(DIRECT_PEOPLE_MAX, activeCount) - 1 && (
        <ChoosePerson
          without={[workspace.user.id, ...chosen.value.map((one) => one.id)]}
          choose={(person) => {
            chosen.value = [...chosen.value, person];
          }}
          finish={() => {
            if (chosen.value.length > 0) void open();
          }}
        />
      )}
      {chosen.value.length === 0 && <div class="dialog-actions">{notes}</div>}
    </Dialog>
  );
}
