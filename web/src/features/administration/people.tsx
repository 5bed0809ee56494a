// The people of the team: roles, deactivation, ways back in.

import { useSignal } from "@preact/signals";
import { useEffect, useMemo } from "preact/hooks";

import type { PersonEntry } from "../../generated/api.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { language } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { useEveryone, usePeopleSearch } from "../../ui/use-search.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { FindField, HiddenCount, useMatches } from "../../ui/find.tsx";
import { OnlyOwnerNote } from "../people/only-owner.tsx";
import { PersonRow } from "./person-row.tsx";

type Filter = keyof typeof administration.value.people.filters;

/** Those with a role are active: a former admin is none. */
function isShown({ active, role }: PersonEntry, filter: Filter): boolean {
  if (filter === "all") return true;
  return filter === "deactivated" ? !active : active && role === filter;
}

export function People() {
  const workspace = useWorkspace();
  const text = allWords.value.people.accounts;
  const { people: own } = administration.value;
  const filter = useSignal<Filter>("all");
  useEffect(() => void workspace.loadPeople(), []);
  const typed = useSignal("");
  const isFiltered = filter.value !== "all";
  const hasEveryone = useEveryone(isFiltered);
  const search = usePeopleSearch(hasEveryone ? undefined : typed.value);
  const people = workspace.people.value;
  const listed = useMemo(() => {
    const { compare } = new Intl.Collator(language.value);
    const found = people.filter((person) => isShown(person, filter.value));
    // The server pages by id. In another order, each page would add rows above the ones that were read.
    return hasEveryone ? found.sort((a, b) => compare(a.name, b.name)) : found;
  }, [people, hasEveryone, filter.value, language.value]);
  const { shown, hidden_count, showMore, pending } = useMatches(typed.value, listed, ({ name }) => name, hasEveryone ? undefined : search);
  const total = shown.length + Math.max(0, hidden_count);
  const count = Number.isFinite(total) ? own.count(total) : own.first(shown.length);
  const owners = people.filter(({ role, active }) => role === "owner" && active);
  return (
    <>
      <OnlyOwnerNote />
      <div class="administration-filters">
        <FindField typed={typed} label={text.find} testid="accounts-find" keeps_focus />
        <select
          class="field"
          data-testid="accounts-filter"
          aria-label={own.filter}
          value={filter.value}
          onChange={(event) => {
            filter.value = event.currentTarget.value as Filter;
          }}
        >
          {Object.entries(own.filters).map(([name, label]) => (
            <option key={name} value={name}>
              {label}
            </option>
          ))}
        </select>
      </div>
      <p class="hint" role="status" data-testid="accounts-count">
        {isFiltered && !hasEveryone ? allWords.value.loading : (pending ?? (total === 0 ? own.none : count))}
      </p>
      <ul class="accounts-list" data-testid="accounts">
        {shown.map((person) => (
          <PersonRow
            key={person.id}
            person={person}
            is_only_owner={hasEveryone && owners.length === 1 && owners[0]?.id === person.id}
          />
        ))}
      </ul>
      <HiddenCount count={hidden_count} showMore={showMore} />
    </>
  );
}
