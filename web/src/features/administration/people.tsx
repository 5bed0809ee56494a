// The table of all accounts.

import type { VNode } from "preact";
import { useState } from "preact/hooks";

import { type PeopleFilter, peopleTable } from "../../core/http/administration.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import type { PeopleTableAnswer, PersonEntry, UserId } from "../../generated/api.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { allAccounts } from "../bulk/http.ts";
import { AddToGroup, AddToRoom, ChangeAccounts, type PeopleDialogProps } from "./people-dialogs.tsx";
import { PersonRow } from "./person-row.tsx";
import { type Action, SelectionBar } from "./selection.tsx";
import { Table } from "./table.tsx";
import { useTable } from "./use-table.ts";

export { loadWords } from "./texts/words.ts";

type Filter = keyof typeof administration.value.people.filters;

function filterOf(filter: Filter): PeopleFilter {
  if (filter === "all") return {};
  return filter === "deactivated" ? { active: false } : { active: true, role: filter };
}

export function People(): VNode {
  const { userCache, me } = useWorkspace();
  const text = administration.value.people;
  const [selected, setSelected] = useState<ReadonlyMap<UserId, PersonEntry>>(new Map());
  // The dialog is not part of a row, because its change can remove that row from the table.
  const [asked, setAsked] = useState<{ action: Action; people: readonly PersonEntry[] }>();
  // Profiles change too often to reload the table each time in a large team, and while a dialog changes many.
  const isFollowing = !userCache.isPartial.value && asked === undefined;
  const state = useTable<PeopleTableAnswer, Filter>(
    (query, filter) => peopleTable(query, filterOf(filter)),
    isFollowing ? userCache.byId.value : undefined,
  );
  const isOnlyOwner = state.answer?.owners === 1 && me.value.role === "owner";
  const rows = state.answer?.rows ?? [];

  const select = (people: readonly PersonEntry[], isSelected: boolean): void =>
    setSelected((old) => {
      const next = new Map(old);
      for (const person of people) {
        if (isSelected) next.set(person.id, person);
        else next.delete(person.id);
      }
      return next;
    });
  const actOnSelected = (action: Action): void => {
    // The user cache has every account that has changed since it was selected.
    const current = new Map(userCache.people.value.map((person) => [person.id, person]));
    setAsked({ action, people: [...selected.values()].map((person) => current.get(person.id) ?? person) });
  };
  return (
    <>
      <Table
        testid="accounts"
        state={state}
        searchLabel={text.find}
        filters={text.filters}
        columns={{ detail: text.role, created: text.created, activity: text.activity }}
        count={(total) => (total === 0 ? text.none : text.count(total))}
        tools={
          (rows.length > 0 || selected.size > 0) && (
            <SelectionBar
              selected={selected}
              page={rows.map(({ person }) => person)}
              total={state.answer?.total ?? 0}
              loadMatches={() => allAccounts(filterOf(state.view.filter), state.view.q)}
              select={select}
              act={actOnSelected}
            />
          )
        }
      >
        {rows.map((row) => (
          <PersonRow
            key={row.person.id}
            row={row}
            isOnlyOwner={isOnlyOwner && row.person.id === me.value.id}
            isSelected={selected.has(row.person.id)}
            select={(isSelected) => select([row.person], isSelected)}
            ask={(action) => setAsked({ action, people: [row.person] })}
            changed={state.reload}
          />
        ))}
      </Table>
      {isOnlyOwner && (
        <p class="hint" data-testid="only-owner">
          {teamWords.value.onlyOwner}
        </p>
      )}
      {asked !== undefined && (
        <ActionDialog
          action={asked.action}
          selected={asked.people}
          done={() => select(asked.people, false)}
          close={() => {
            setAsked(undefined);
            state.reload();
          }}
        />
      )}
    </>
  );
}

function ActionDialog({ action, ...props }: PeopleDialogProps & { action: Action }): VNode {
  if (action === "room") return <AddToRoom {...props} />;
  return action === "group" ? <AddToGroup {...props} /> : <ChangeAccounts change={action} {...props} />;
}
