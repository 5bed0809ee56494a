// The bar above the table of people: how many are selected, and what to do with them.

import type { VNode } from "preact";

import { administration } from "../../core/i18n/administration/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { PersonEntry, UserId } from "../../generated/api.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { Failure } from "../../ui/failure.tsx";
import { CloseIcon, PeopleIcon, PersonIcon, PlusIcon, RetryIcon } from "../../ui/icons.tsx";
import { Menu, MenuItem } from "../../ui/menu.tsx";
import { LeaveIcon } from "../../ui/on-demand-icons.ts";
import { Popover } from "../../ui/popover.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { type AccountChange, rolesGrantedBy } from "./changes.ts";
import { manageWords } from "./texts/words.ts";

export type Action = AccountChange | "room" | "group";

interface SelectionBarProps {
  selected: ReadonlyMap<UserId, PersonEntry>;
  page: readonly PersonEntry[];
  /** The number of matches on all pages. */
  total: number;
  loadMatches(): Promise<readonly PersonEntry[]>;
  select(people: readonly PersonEntry[], isSelected: boolean): void;
  act(action: Action): void;
}

export function SelectionBar({ selected, page, total, loadMatches, select, act }: SelectionBarProps): VNode {
  const { role: ownRole } = useWorkspace().me.value;
  const text = manageWords.value.selection;
  const { accounts } = allWords.value.people;
  const { table, people } = administration.value;
  const { busy, failure, send } = useRequest();
  const onPage = page.filter(({ id }) => selected.has(id)).length;
  const hasPage = onPage > 0 && onPage === page.length;
  return (
    <div class="selection-bar">
      <label class="row-check">
        <input
          type="checkbox"
          id="select-page"
          data-testid="select-page"
          aria-label={text.page}
          checked={hasPage}
          indeterminate={onPage > 0 && !hasPage}
          onChange={() => select(page, !hasPage)}
        />
      </label>
      <span role="status" data-testid="selected-count">
        {selected.size === 0 ? <label for="select-page">{text.page}</label> : text.count(selected.size)}
      </span>
      {hasPage && total > page.length && (
        <button
          type="button"
          class="button button-small selection-all"
          data-testid="select-all"
          aria-disabled={busy.value}
          onClick={() => void send(loadMatches, (matches) => select(matches, true))}
        >
          {text.all(total)}
        </button>
      )}
      {selected.size > 0 && (
        <>
          <IconButton label={text.clear} onClick={() => select([...selected.values()], false)}>
            <CloseIcon />
          </IconButton>
          <button
            type="button"
            class="button button-small button-primary"
            data-testid="selection-actions"
            popovertarget="selection-menu"
          >
            {table.actions}
          </button>
          <Popover id="selection-menu" label={table.actions}>
            {() => (
              <Menu>
                <MenuItem icon={PlusIcon} testid="selection-room" run={() => act("room")}>
                  {text.addToRoom}
                </MenuItem>
                <MenuItem icon={PeopleIcon} testid="selection-group" run={() => act("group")}>
                  {text.addToGroup}
                </MenuItem>
                {rolesGrantedBy(ownRole).map((role) => (
                  <MenuItem
                    key={role}
                    icon={PersonIcon}
                    testid={`selection-${role}`}
                    run={() => act({ role })}
                  >
                    {text.role(people.roles[role])}
                  </MenuItem>
                ))}
                <MenuItem icon={RetryIcon} testid="selection-reactivate" run={() => act({ active: true })}>
                  {accounts.activate}
                </MenuItem>
                <MenuItem
                  icon={LeaveIcon}
                  testid="selection-deactivate"
                  class="row-menu-danger"
                  run={() => act({ active: false })}
                >
                  {accounts.deactivate}
                </MenuItem>
              </Menu>
            )}
          </Popover>
        </>
      )}
      <Failure of={failure} />
    </div>
  );
}
