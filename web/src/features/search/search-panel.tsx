// The search panel: searches all rooms of the user. A hit leads to its message.

import { type Signal, useSignal } from "@preact/signals";
import { useEffect, useId, useLayoutEffect, useRef } from "preact/hooks";

import { bestMatches } from "../../core/text/rank.ts";
import type { SearchAnswer, SearchHit } from "../../generated/api.ts";
import * as api from "./http.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { panelWords } from "../../core/i18n/panels/words.ts";
import { type Panel, panel } from "../../ui/navigation/view-state.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { announce } from "../../ui/announcer.tsx";
import { Loading } from "../../ui/pages.tsx";
import { hand, isTyping } from "../../ui/typing-hand.ts";
import { usePeopleSearch } from "../../ui/use-search.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Hit } from "./hit.tsx";
import { recallSearch, rememberSearch } from "./search-memory.ts";
import { NO_FILTERS, type SearchFilters, searchQuery } from "./search-query.ts";
import { refusalText } from "./search-refusal.ts";
import "./search.css";

const DAYS = [1, 7, 30, 365];
const NAMES_MAX = 30;
/** The index of a server follows within moments. */
const LAG_RETRIES = 4;
const LAG_RETRY_MS = 300;
/** A server ends a page at its deadline. After this many empty pages, the user decides. */
const EMPTY_PAGES_MAX = 10;

export function SearchPanel({ shown }: { shown: Extract<Panel, { kind: "search" }> }) {
  const workspace = useWorkspace();
  const text = allWords.value.search;
  const field = useRef<HTMLInputElement>(null);
  const recalled = recallSearch(workspace, shown.last ?? shown.first);
  const typed = useSignal(recalled?.words ?? "");
  const filters = useSignal(recalled?.filters ?? NO_FILTERS);
  const order = useSignal(recalled?.order ?? "newest");
  const searched = useSignal("");
  const hits = useSignal<readonly SearchHit[]>([]);
  const last = useSignal<SearchAnswer | undefined>(undefined);
  const failure = useSignal<string | undefined>(undefined);
  const awaited = useSignal<"first page" | "more" | undefined>(undefined);
  /** Only the answer to the latest search is shown. */
  const latest = useRef(0);
  const running = useRef<string | undefined>(undefined);
  // Focused before it is painted, so that no typed character goes elsewhere.
  useLayoutEffect(() => {
    // Search also reopens after a restore, when the user may be typing in another field.
    if (!isTyping() || hand.field?.closest(".search-form")) field.current?.focus();
  }, []);

  const notes = panelWords.value.search;
  const unknownFilters = () => [...new Set(last.value?.unknown_filters)].map((one) => notes.unknownFilter(one));
  const summary = () => {
    const [count, more] = [hits.value.length, last.value?.next !== undefined];
    const is_partial = more || last.value?.indexed_percent !== undefined;
    return count === 0 && is_partial ? notes.noneRecent : text.found({ count, more });
  };
  const clear = () => {
    hits.value = [];
    last.value = undefined;
  };
  const find = async (query: string, cursor?: number) => {
    // Pressing Enter again does not start the same search twice.
    const sort = order.value;
    const search = `${sort} ${cursor} ${query}`;
    if (running.current === search) return;
    running.current = search;
    const number = (latest.current += 1);
    failure.value = undefined;
    awaited.value = cursor === undefined ? "first page" : "more";
    try {
      let answer: SearchAnswer;
      for (let attempt = 1; ; attempt += 1) {
        answer = await api.search(query, sort, cursor, workspace.engine.seen_slot);
        if (number !== latest.current) return;
        const follows_soon = answer.lags && answer.indexed_percent === undefined;
        if (answer.hits.length > 0 || !follows_soon || attempt > LAG_RETRIES) break;
        await new Promise((resolve) => setTimeout(resolve, LAG_RETRY_MS));
        if (number !== latest.current) return;
      }
      for (let page = 1; answer.hits.length === 0 && answer.next !== undefined && page < EMPTY_PAGES_MAX; page += 1) {
        answer = await api.search(query, sort, answer.next, workspace.engine.seen_slot);
        if (number !== latest.current) return;
      }
      hits.value = cursor === undefined ? answer.hits : [...hits.value, ...answer.hits];
      // An empty page of an index that lags is not the end.
      const is_end = cursor === undefined || answer.hits.length > 0 || !answer.lags;
      last.value = is_end ? answer : { next: cursor, ...answer };
      searched.value = query;
      announce([...unknownFilters(), summary()].join(" "));
    } catch (error) {
      if (number !== latest.current) return;
      failure.value = reasonOf(error);
      // The hits of the search before must not pass for the result of this one.
      if (cursor === undefined) clear();
    } finally {
      if (number === latest.current) running.current = awaited.value = undefined;
    }
  };
  const start = () => {
    const query = searchQuery(typed.value, filters.value, new Date());
    // A filter reports its change when it loses the focus, which a closing panel takes from it.
    if (panel.peek()?.kind !== "search") return;
    const search = { words: typed.value, filters: filters.value, order: order.value };
    panel.value = { ...shown, last: rememberSearch(workspace, search, shown.last) };
    if (query !== "") return void find(query);
    latest.current += 1;
    running.current = awaited.value = failure.value = undefined;
    clear();
  };
  useEffect(start, []);
  const set = (changed: Partial<SearchFilters>) => {
    filters.value = { ...filters.value, ...changed };
    start();
  };
  const next = last.value?.next;
  const { room, from, days } = filters.value;
  const has_filters = room !== "" || from !== "" || days > 0;
  return (
    <>
      <div class="search-form" role="search">
        {/* Enter submits a form without a button only if it has a single field. */}
        <form
          onSubmit={(event) => {
            event.preventDefault();
            start();
          }}
        >
          <input
            ref={field}
            class="field"
            type="search"
            data-testid="search-field"
            aria-label={text.label}
            placeholder={text.placeholder}
            value={typed.value}
            onInput={(event) => {
              typed.value = event.currentTarget.value;
            }}
          />
        </form>
        <div class="search-filters">
          <NameFilter
            testid="search-room"
            label={allWords.value.regions.room}
            value={room}
            names={() => workspace.rooms.value.map((one) => workspace.nameOf(one))}
            choose={(name) => set({ room: name })}
          />
          <NameFilter
            testid="search-from"
            label={text.from}
            value={from}
            names={() => workspace.people.value.map((person) => person.name)}
            isPerson
            choose={(name) => set({ from: name })}
          />
          <select
            data-testid="search-date"
            data-on={days > 0}
            aria-label={text.date}
            value={days}
            onChange={(event) => set({ days: Number(event.currentTarget.value) })}
          >
            <option value={0}>{text.date}</option>
            {DAYS.map((count) => (
              <option key={count} value={count}>
                {count === 1 ? allWords.value.timeline.today : text.lastDays(count)}
              </option>
            ))}
          </select>
        </div>
      </div>
      <div class="panel-list" tabIndex={0} data-testid="search-hits">
        {failure.value !== undefined && (
          <p class="hint hint-error" role="alert" data-testid="search-failure">
            {failure.value}
          </p>
        )}
        {last.value === undefined ? (
          <>
            <p class="panel-note">{text.start}</p>
            <p class="panel-note">{text.operators}</p>
          </>
        ) : (
          <div class="search-summary">
            <p class="panel-note">{awaited.value !== "first page" && summary()}</p>
            {(hits.value.length > 1 || order.value !== "newest") && (
              <select
                data-testid="search-order"
                aria-label={notes.order}
                value={order.value}
                onChange={(event) => {
                  order.value = event.currentTarget.value === "relevance" ? "relevance" : "newest";
                  // A cursor belongs to one order.
                  last.value = last.value && { hits: [], lags: false };
                  start();
                }}
              >
                <option value="newest">{notes.newest}</option>
                <option value="relevance">{notes.relevant}</option>
              </select>
            )}
          </div>
        )}
        {unknownFilters().length > 0 && (
          <p class="panel-note search-excerpt" data-testid="search-unknown">
            <strong>{unknownFilters().join(" ")}</strong> {text.operators}
          </p>
        )}
        {last.value !== undefined && hits.value.length === 0 && has_filters && (
          <button type="button" class="button" onClick={() => set(NO_FILTERS)}>
            {text.withoutFilters}
          </button>
        )}
        {last.value?.lags === true && (
          <p class="panel-note" data-testid="search-lags">
            {last.value.indexed_percent === undefined ? text.lags : notes.indexing(last.value.indexed_percent)}
          </p>
        )}
        {awaited.value !== "first page" && hits.value.map((hit) => <Hit key={`${hit.room}/${hit.seq}`} hit={hit} />)}
        {awaited.value !== undefined && <Loading />}
        {next !== undefined && (
          <button
            type="button"
            class="button"
            data-testid="search-more"
            onClick={() => void find(searched.value, next)}
          >
            {hits.value.length === 0 ? notes.older : text.more}
          </button>
        )}
      </div>
    </>
  );
}

function reasonOf(error: unknown): string {
  if (!(error instanceof RequestFailed)) return String(error);
  const { errors, search } = allWords.value;
  if (error.code === "too_large") return search.tooLong;
  if (error.code !== "bad_request") return errors[error.code];
  return refusalText(error, panelWords.value.search);
}

interface NameFilterProps {
  testid: string;
  label: string;
  value: string;
  names(): readonly string[];
  isPerson?: boolean;
  choose(name: string): void;
}

/** A field that offers names: all of them for a small team, and the best matches for a large one. */
function NameFilter({ testid, label, value, names, isPerson, choose }: NameFilterProps) {
  const list_id = useId();
  const typed: Signal<string> = useSignal(value);
  usePeopleSearch(isPerson ? typed.value : undefined);
  const shown = bestMatches(typed.value, names(), (name) => name, NAMES_MAX);
  return (
    <>
      <input
        type="search"
        data-testid={testid}
        data-on={value !== ""}
        aria-label={label}
        placeholder={label}
        list={list_id}
        value={value}
        onInput={(event) => {
          typed.value = event.currentTarget.value;
          // Chosen from the list, or cleared.
          if (typed.value === "" || shown.includes(typed.value)) choose(typed.value);
        }}
        onChange={(event) => choose(event.currentTarget.value)}
      />
      <datalist id={list_id}>
        {shown.map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </>
  );
}
