// The list of people, for everyone: who they are, whether they are around, and a way to write to them.

import { useSignal } from "@preact/signals";
import { Fragment } from "preact";
import { useEffect, useMemo, useRef } from "preact/hooks";

import { bestMatches } from "../../core/text/rank.ts";
import type { PersonEntry } from "../../generated/api.ts";
import { language } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import { GuestLabel } from "../../ui/guest-label.tsx";
import { showRoom } from "../../ui/navigation/route.ts";
import { composerField } from "../../ui/composer-field.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { isTouch } from "../../ui/typing-hand.ts";
import { PresenceDot } from "../status/presence-dot.tsx";
import "./people-browser.css";
import { useEveryone } from "../../ui/use-search.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { FindField } from "../../ui/find.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { localTime } from "../../ui/local-time.ts";
import { useMinute } from "../../ui/use-clock.ts";

/** The list has pages, because a connection can follow the presence of only 500 users. */
const PAGE_ROWS = 50;

export function PeopleBrowser({ close }: { close(): void }) {
  const workspace = useWorkspace();
  const text = teamWords.value.people;
  const typed = useSignal("");
  const withDeactivated = useSignal(false);
  const isLoading = useSignal(true);
  // The focus in a field would open the keyboard, which covers the list or the room.
  const { failure, send } = useRequest();
  useEffect(() => {
    void workspace.loadPeople().then(() => {
      isLoading.value = false;
    });
    return () => workspace.engine.requests.cancel((frame) => frame.t === "direct");
  }, []);

  // The list is sorted by name and searched by title and role, which the server does not do.
  const hasEveryone = useEveryone(true);
  const everyone = hasEveryone ? workspace.people.value : [];
  const listed = useMemo(() => {
    const { compare } = new Intl.Collator(language.value, { numeric: true });
    return everyone
      .filter(({ role, active }) => role !== "bot" && (active || withDeactivated.value))
      .sort((a, b) => compare(a.name, b.name));
  }, [everyone, withDeactivated.value, language.value]);
  const found = matches(typed.value.trim(), listed);

  const write = ({ id }: PersonEntry) =>
    send(
      () => workspace.untilJoined(workspace.engine.openDirect([id])),
      (room) => {
        showRoom(room);
        close();
        // The dialog returns the focus first.
        if (!isTouch()) setTimeout(() => composerField()?.focus());
      },
    );

  const noList = isLoading.value || !hasEveryone ? allWords.value.loading : text.notLoaded;
  return (
    <Dialog title={allWords.value.sidebar.people} close={close}>
      <div
        class="people-browser"
        data-testid="directory"
        tabIndex={-1}
        data-autofocus={isTouch() || undefined}
      >
        <FindField typed={typed} label={text.find} testid="directory-find" keeps_focus={isTouch()} />
        {everyone.some(({ role, active }) => role !== "bot" && !active) && (
          <label class="choice">
            <input
              type="checkbox"
              data-testid="directory-deactivated"
              checked={withDeactivated.value}
              onChange={(event) => {
                withDeactivated.value = event.currentTarget.checked;
              }}
            />
            {text.deactivated}
          </label>
        )}
        <Failure of={failure} />
        <Pages
          people={found}
          search={`${withDeactivated.value} ${typed.value}`}
          empty={everyone.length === 0 ? noList : text.none}
          write={(person) => void write(person)}
        />
      </div>
    </Dialog>
  );
}

/** Matches of the name come before those of the title or the role. */
function matches(typed: string, people: readonly PersonEntry[]): PersonEntry[] {
  const { roles } = allWords.value.people.account;
  const by = (textOf: (person: PersonEntry) => string) => bestMatches(typed, people, textOf, people.length);
  return [
    ...new Set([...by(({ name }) => name), ...by(({ title = "", role }) => `${title} ${roles[role]}`)]),
  ];
}

interface PagesProps {
  people: readonly PersonEntry[];
  /** Another search begins at the first page. */
  search: string;
  empty: string;
  write(person: PersonEntry): void;
}

function Pages({ people, search, empty, write }: PagesProps) {
  const text = teamWords.value.people;
  const chosen = useSignal({ search, page: 0 });
  const list = useRef<HTMLUListElement>(null);
  const nowMs = useMinute();
  const lastPage = Math.max(0, Math.ceil(people.length / PAGE_ROWS) - 1);
  const page = chosen.value.search === search ? Math.min(chosen.value.page, lastPage) : 0;
  const first = page * PAGE_ROWS;
  const shown = people.slice(first, first + PAGE_ROWS);
  const count =
    lastPage === 0
      ? text.count(people.length)
      : text.range({ first: first + 1, last: first + shown.length, count: people.length });
  useEffect(() => list.current?.scrollTo(0, 0), [page, search]);
  const turn = (to: number, label: string, testid: string) => (
    <button
      type="button"
      class="button button-small"
      data-testid={testid}
      aria-disabled={to < 0 || to > lastPage}
      onClick={() => {
        chosen.value = { search, page: Math.max(0, Math.min(to, lastPage)) };
      }}
    >
      {label}
    </button>
  );
  return (
    <>
      <div class="people-browser-pages">
        <p class="hint" role="status" data-testid="directory-count">
          {people.length === 0 ? empty : count}
        </p>
        {lastPage > 0 && turn(page - 1, text.previous, "directory-previous")}
        {lastPage > 0 && turn(page + 1, text.next, "directory-next")}
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: The keyboard scrolls it, also without a button inside. */}
      <ul ref={list} tabIndex={0} aria-label={allWords.value.sidebar.people}>
        {shown.map((person) => (
          <Row key={person.id} person={person} nowMs={nowMs} write={write} />
        ))}
      </ul>
    </>
  );
}

function Row({ person, nowMs, write }: { person: PersonEntry; nowMs: number; write: PagesProps["write"] }) {
  const workspace = useWorkspace();
  const text = teamWords.value.people;
  const { people, profile } = allWords.value;
  const { id, name, active } = person;
  const isOwn = id === workspace.user.id;
  const facts = [
    person.title,
    person.role !== "guest" && people.account.roles[person.role],
    isOwn && text.you,
    active ? localTime(nowMs, person.time_zone) : people.accounts.inactive,
  ];
  return (
    <li data-testid="directory-person" data-person={name}>
      <Avatar id={id} name={name} colour={person.colour} />
      <div>
        <div class="people-browser-name">
          <strong dir="auto">{name}</strong>
          <GuestLabel of={id} />
          {active && <PresenceDot id={id} />}
        </div>
        <p>
          {facts.filter(Boolean).map((fact, index) => (
            <Fragment key={index}>
              {index > 0 && " · "}
              <bdi>{fact}</bdi>
            </Fragment>
          ))}
        </p>
      </div>
      {active && !isOwn && (
        <button
          type="button"
          class="button button-small"
          data-testid="directory-message"
          aria-label={text.message(name)}
          onClick={() => write(person)}
        >
          {profile.message}
        </button>
      )}
    </li>
  );
}
