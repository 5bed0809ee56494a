// The section of the settings that lists the people whom the user has blocked.

import { useRef } from "preact/hooks";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { Person } from "../../generated/api.ts";
import { FindField, HiddenCount, useFind } from "../../ui/find.tsx";
import { labelledName } from "../../ui/guest-label.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { unblock } from "./requests.ts";
import { blockingWords } from "./texts/words.ts";

/** A shorter list needs no search field. */
const FIND_FROM = 10;

export function BlockedPeople() {
  const workspace = useWorkspace();
  const text = blockingWords.value;
  const lead = useRef<HTMLParagraphElement>(null);
  const people = [...workspace.blocked.value]
    // A guest no longer gets the name of someone who shares no room with them.
    .map((id) => ({ id, name: workspace.userCache.get(id)?.name ?? text.unknown }))
    .sort((a, b) => a.name.localeCompare(b.name));
  const { typed, shown, hidden_count, showMore } = useFind(people, ({ name }) => name);
  const remove = async (person: Person) => {
    // The button that had the focus is gone.
    if (await unblock(workspace, person)) lead.current?.focus();
  };
  return (
    <>
      <p ref={lead} class="hint" tabIndex={-1}>
        {people.length === 0 ? text.none : text.lead}
      </p>
      {(people.length >= FIND_FROM || typed.value !== "") && (
        <FindField typed={typed} label={allWords.value.people.room.find} testid="find-blocked" keeps_focus />
      )}
      <ul class="browse-list" data-testid="blocked-people">
        {shown.map((person) => (
          <li key={person.id}>
            <bdi class="browse-name">{labelledName(workspace, person)}</bdi>
            <button
              type="button"
              class="button button-small"
              aria-label={text.unblockPerson(person.name)}
              onClick={() => void remove(person)}
            >
              {text.unblock}
            </button>
          </li>
        ))}
      </ul>
      <HiddenCount count={hidden_count} showMore={showMore} />
    </>
  );
}
