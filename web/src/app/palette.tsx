// The command palette (Ctrl+K): finds rooms, people and commands by a part of their name, and messages
// by their text.

import { useComputed, useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useId, useLayoutEffect } from "preact/hooks";

import type { RoomSync } from "../core/sync/room-sync.ts";
import { bestMatches } from "../core/text/rank.ts";
import type { RoomSummary, SearchHit, UserId } from "../generated/api.ts";
import * as api from "../core/http/api.ts";
import { language, LANGUAGES, words } from "../core/i18n/language.ts";
import { allWords } from "../core/i18n/on-demand/words.ts";
import { settingsWords } from "../core/i18n/settings/words.ts";
import { unreadRooms } from "../core/store/overview.ts";
import { isUnread } from "../core/sync/unread.ts";
import { GuestLabel } from "../ui/guest-label.tsx";
import { openRoom, showMessage, showRoom } from "../ui/navigation/route.ts";
import { openDialog, panel } from "../ui/navigation/view-state.ts";
import type { Workspace } from "../core/store/workspace.ts";
import { openClusterDetails } from "../features/cluster/open-details.ts";
import { changeLanguage, languageLabel } from "../ui/language-switch.tsx";
import { teamSettings } from "../core/store/team.ts";
import { blockingWords } from "../features/blocking/texts/words.ts";
import { publicRoomWords } from "../features/public-rooms/texts/words.ts";
import { attempt } from "../ui/attempt.ts";
import { jumpWords } from "../features/jump-to-date/texts/words.ts";
import { markAllRead } from "../features/lists/mark-all-read.ts";
import { LiveHit, useLiveHits } from "../features/search/live-hits.tsx";
import { rememberSearch } from "../features/search/search-memory.ts";
import { roomSymbol } from "../features/rooms/room-item.tsx";
import { isShortcut } from "../core/text/shortcut.ts";
import { usePeopleSearch, useSearch } from "../ui/use-search.ts";
import { useWorkspace } from "../ui/use-workspace.ts";
import { HiddenCount } from "../ui/find.tsx";
import { Dialog } from "../ui/dialog.tsx";
import "./palette.css";

interface Entry {
  key: string;
  symbol: string | ReturnType<typeof roomSymbol>;
  name: string;
  /** Whom the name stands for. */
  of?: UserId | RoomSync;
  /** The kind of the entry, or its shortcut. */
  note: string;
  run(): void;
}

/** A row of the list. */
interface Option {
  key: string;
  content: ComponentChildren;
  run(): void;
}

const SHOWN_MAX = 12;

export function Palette({ close }: { close(): void }) {
  const workspace = useWorkspace();
  const text = allWords.value.palette;
  const typed = useSignal("");
  /** The key of the option that the user has moved to. An index would select another one when results arrive. */
  const selected = useSignal<string | undefined>(undefined);
  const isConverting = useSignal(false);
  const list_id = useId();
  // Without a connection only the user's own rooms are found.
  const publicRooms = useSearch(typed.value, api.findRooms);
  usePeopleSearch(typed.value);
  useEffect(() => void workspace.loadPeople(), []);
  // Not built again for each letter that is typed: there may be thousands of rooms.
  const own = useComputed(() => [...rooms(workspace), ...commands(workspace), ...people(workspace)]).value;
  const all = [...own, ...joinableRooms(workspace, publicRooms.items.value)];
  const found = bestMatches(typed.value, all, (entry) => entry.name, SHOWN_MAX + 1);
  const messages = useLiveHits(isConverting.value ? "" : typed.value.trim());
  // Messages come last, so that their late arrival moves no other option.
  const shown = [
    ...[...found.slice(0, SHOWN_MAX), ...messageSearch(workspace, typed.value.trim())].map(entryOption),
    ...messages.hits.map(hitOption),
  ];
  const selected_index = Math.max(0, shown.findIndex(({ key }) => key === selected.value));
  useLayoutEffect(() => {
    document.getElementById(`${list_id}-${selected_index}`)?.scrollIntoView({ block: "nearest" });
  }, [selected_index, typed.value]);

  const run = (entry: Option | undefined) => {
    if (entry === undefined) return;
    close();
    entry.run();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === "ArrowDown" || event.key === "ArrowUp") {
      const step = event.key === "ArrowDown" ? 1 : -1;
      selected.value = shown.at((selected_index + step) % shown.length)?.key;
      event.preventDefault();
    } else if (event.key === "Enter") {
      event.preventDefault();
      run(shown[selected_index]);
    } else if (isShortcut(event, "k")) {
      event.preventDefault();
      close();
    }
  };

  return (
    <Dialog title={text.title} close={close}>
      <div class="palette" data-testid="palette">
        <input
          class="field"
          role="combobox"
          data-autofocus
          data-testid="palette-field"
          autocomplete="off"
          spellcheck={false}
          aria-label={text.field}
          aria-autocomplete="list"
          aria-expanded={shown.length > 0}
          aria-controls={list_id}
          aria-activedescendant={shown.length === 0 ? undefined : `${list_id}-${selected_index}`}
          placeholder={text.field}
          value={typed.value}
          onInput={(event) => {
            typed.value = event.currentTarget.value;
            selected.value = undefined;
            isConverting.value = isUnconverted(event as InputEvent);
          }}
          onCompositionEnd={() => {
            isConverting.value = false;
          }}
          onKeyDown={onKeyDown}
        />
        <ul id={list_id} role="listbox" aria-label={text.title}>
          {shown.map((entry, index) => (
            <li
              key={entry.key}
              id={`${list_id}-${index}`}
              role="option"
              data-key={entry.key}
              aria-selected={index === selected_index}
              onPointerDown={(event) => event.preventDefault()}
              onClick={() => run(entry)}
            >
              {entry.content}
            </li>
          ))}
        </ul>
        {typed.value !== "" && found.length > SHOWN_MAX && <HiddenCount count={Infinity} />}
        {messages.failure !== undefined && (
          <p class="hint" data-testid="palette-failure">
            {messages.failure}
          </p>
        )}
      </div>
    </Dialog>
  );
}

/**
 * Whether an input method still has to convert the text, as from `nihon` to `日本`. Android keyboards compose
 * every word, and Korean ones the last syllable, although that text is final.
 */
function isUnconverted({ isComposing, data }: InputEvent): boolean {
  return isComposing && !matchMedia("(pointer: coarse)").matches && !/\p{sc=Hangul}/u.test(data ?? "");
}

function entryOption({ key, symbol, name, of, note, run }: Entry): Option {
  const content = (
    <>
      <span class="completion-symbol" aria-hidden="true">
        {symbol}
      </span>
      <span dir="auto">
        {name}
        <GuestLabel of={of} />
      </span>
      <span class="completion-note">{note}</span>
    </>
  );
  return { key, content, run };
}

function hitOption(hit: SearchHit): Option {
  const { room, seq } = hit;
  return { key: `message-${room}-${seq}`, content: <LiveHit hit={hit} />, run: () => showMessage(room, seq) };
}

/** Opens the search panel, which has all results and the filters. */
function messageSearch(workspace: Workspace, text: string): Entry[] {
  if (text === "") return [];
  const run = () => {
    panel.value = { kind: "search", first: rememberSearch(workspace, { words: text }) };
  };
  const name = allWords.value.palette.messages(text);
  return [{ key: "messages", symbol: "›", name, note: allWords.value.panel.search, run }];
}

function rooms(workspace: Workspace): Entry[] {
  const text = allWords.value;
  const unread = new Set(unreadRooms(workspace.overview.value));
  return workspace.rooms.value.map((room) => ({
    key: `room-${room.id}`,
    symbol: roomSymbol(room),
    name: workspace.nameOf(room),
    of: room,
    note: room.hidden ? blockingWords.value.hiddenNote : unread.has(room) ? text.rooms.unread : text.palette.room,
    run: () => showRoom(room.id),
  }));
}

/** Public rooms that the user is not in. */
function joinableRooms(workspace: Workspace, rooms: readonly RoomSummary[]): Entry[] {
  const canPreview = teamSettings.value?.public_rooms_readable;
  return rooms
    .filter(({ id, kind }) => kind !== "direct" && workspace.room(id) === undefined)
    .map(({ id, name }) => ({
      key: `join-${id}`,
      symbol: "#",
      name,
      note: canPreview ? publicRoomWords.value.paletteNote : allWords.value.palette.join,
      run: () =>
        canPreview
          ? showRoom(id)
          : void attempt(workspace.untilJoined(workspace.engine.joinRoom(id)).then((room) => showRoom(room))),
    }));
}

/** Opens the direct room with a person. People who already have one are among the rooms. */
function people(workspace: Workspace): Entry[] {
  const partners = new Set(workspace.rooms.value.map((room) => workspace.partnerIn(room)));
  return workspace.people.value
    .filter(({ id, active }) => active && id !== workspace.user.id && !partners.has(id))
    .map(({ id, name }) => ({
      key: `person-${id}`,
      symbol: "@",
      of: id,
      name,
      note: allWords.value.people.direct.title,
      run: () => openDirect(workspace, id),
    }));
}

function openDirect(workspace: Workspace, user: number): void {
  void attempt(workspace.untilJoined(workspace.engine.openDirect([user])).then((room) => showRoom(room)));
}

/** Includes muted rooms. */
function markEverythingRead(workspace: Workspace): void {
  const rooms = workspace.rooms.value.filter((room) => isUnread(workspace.engine.reads.unread(room)));
  void attempt(markAllRead(workspace, rooms));
}

function commands(workspace: Workspace): Entry[] {
  const text = allWords.value;
  const command = (key: string, name: string, run: () => void, note = text.palette.command) => ({
    key,
    symbol: "›",
    name,
    note,
    run,
  });
  const forMembers = [
    command("new-room", text.rooms.create, () => openDialog("new-room")),
    command("browse-rooms", text.rooms.browse, () => openDialog("browse-rooms")),
  ];
  const hasMessages = workspace.readableRoom(openRoom.value)?.is_system === false;
  return [
    ...(workspace.me.value.role === "guest" ? [] : forMembers),
    command("people", text.sidebar.people, () => openDialog("people")),
    command("search", text.panel.search, () => {
      panel.value = { kind: "search" };
    }),
    ...(hasMessages ? [command("jump-to-date", jumpWords.value.title, () => openDialog("jump-to-date"))] : []),
    command("mark-all-read", text.palette.markAllRead, () => markEverythingRead(workspace)),
    command("cluster", text.cluster.open, openClusterDetails, text.help.keys.cluster),
    command("notes", text.organise.notes, () => openDirect(workspace, workspace.user.id)),
    command("status", settingsWords.value.status.open, () => openDialog("status")),
    command("settings", text.sidebar.menu, () => openDialog("account")),
    command("help", text.help.title, () => openDialog("help"), text.help.keys.help),
    ...LANGUAGES.filter((one) => one !== language.value).map((one) =>
      command(`language-${one}`, words.value.labelled({ label: text.languages, value: languageLabel(one) }), () => changeLanguage(one)),
    ),
    command("sign-out", text.signOut.open, () => openDialog("sign-out")),
  ];
}
