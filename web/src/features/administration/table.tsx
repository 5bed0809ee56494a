// The parts that the tables of people and rooms share.

import type { ComponentChildren, VNode } from "preact";

import type { TableQuery } from "../../core/http/administration.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { shortDay } from "../../ui/dates.ts";
import { DownIcon, MoreIcon } from "../../ui/icons.tsx";
import { Menu } from "../../ui/menu.tsx";
import { Failed, Loading } from "../../ui/pages.tsx";
import { Popover } from "../../ui/popover.tsx";
import "./table.css";
import { PAGE_SIZE, type TableState } from "./use-table.ts";

const SEARCH_CHARS_MAX = 100;

interface TableProps<Filter extends string> {
  testid: string;
  state: TableState<{ total: number }, Filter>;
  searchLabel: string;
  filters: Record<Filter, string>;
  /** The headings of the columns between the name and the actions. */
  columns: Record<"detail" | "created" | "activity", string>;
  count(total: number): string;
  /** Shown above the rows. */
  tools?: ComponentChildren;
  children: ComponentChildren;
}

export function Table<Filter extends string>(props: TableProps<Filter>): VNode {
  const { testid, searchLabel, columns } = props;
  const { view, answer, hasFailed, change, reload } = props.state;
  const { table: text, people } = administration.value;
  const total = answer?.total ?? 0;
  const heading = (sort: TableQuery["sort"], title: string): VNode => {
    const isSorted = view.sort === sort;
    const order = view.descending ? "descending" : "ascending";
    return (
      <th scope="col" aria-sort={isSorted ? order : undefined}>
        <button
          type="button"
          onClick={() => change({ sort, descending: isSorted ? !view.descending : sort !== "name" })}
        >
          {title}
          <DownIcon />
        </button>
      </th>
    );
  };
  const pageButton = (offset: number, title: string): VNode => {
    const exists = offset >= 0 && offset < total;
    return (
      <button
        type="button"
        class="button button-small"
        aria-disabled={!exists}
        onClick={() => exists && change({ offset })}
      >
        {title}
      </button>
    );
  };
  return (
    <div class="admin-table">
      <div class="administration-filters">
        <input
          class="field"
          data-testid={`${testid}-find`}
          aria-label={searchLabel}
          placeholder={searchLabel}
          enterkeyhint="search"
          autocomplete="off"
          spellcheck={false}
          maxLength={SEARCH_CHARS_MAX}
          value={view.q}
          onInput={(event) => change({ q: event.currentTarget.value })}
        />
        <select
          class="field"
          data-testid={`${testid}-filter`}
          aria-label={people.filter}
          value={view.filter}
          onChange={(event) => change({ filter: event.currentTarget.value as Filter })}
        >
          {Object.entries<string>(props.filters).map(([name, label]) => (
            <option key={name} value={name}>
              {label}
            </option>
          ))}
        </select>
      </div>
      <div class="admin-table-bar">
        <p role="status" data-testid={`${testid}-count`}>
          {answer && props.count(total)}
        </p>
        {total > PAGE_SIZE && (
          <>
            <p role="status">
              {text.page({ page: view.offset / PAGE_SIZE + 1, pages: Math.ceil(total / PAGE_SIZE) })}
            </p>
            {pageButton(view.offset - PAGE_SIZE, text.previous)}
            {pageButton(view.offset + PAGE_SIZE, text.next)}
          </>
        )}
      </div>
      {props.tools}
      {answer === undefined && (hasFailed ? <Failed retry={reload} /> : <Loading />)}
      {total > 0 && (
        <table>
          <thead>
            <tr>
              {heading("name", text.name)}
              <th scope="col">{columns.detail}</th>
              {heading("created", columns.created)}
              {heading("activity", columns.activity)}
              <th scope="col">
                <span class="hidden-visually">{text.actions}</span>
              </th>
            </tr>
          </thead>
          <tbody data-testid={testid}>{props.children}</tbody>
        </table>
      )}
    </div>
  );
}

interface DateCellProps {
  /** Repeats the column's heading on narrow screens. */
  label: string;
  ms: number | undefined;
  /** Shown if there is no date. */
  none?: string;
}

export function DateCell({ label, ms, none }: DateCellProps): VNode {
  return <td data-label={label}>{ms === undefined ? none : shortDay(ms)}</td>;
}

export function RowMenu({
  id,
  name,
  children,
}: {
  id: number;
  name: string;
  children: ComponentChildren;
}): VNode {
  const label = administration.value.table.actionsFor(name);
  return (
    <>
      <IconButton label={label} testid="row-menu" popovertarget={`row-menu-${id}`}>
        <MoreIcon />
      </IconButton>
      <Popover id={`row-menu-${id}`} label={label}>
        {() => (
          <Menu>
            <p class="row-menu-title">
              <bdi>{name}</bdi>
            </p>
            {children}
          </Menu>
        )}
      </Popover>
    </>
  );
}
