// The list of suggestions above a message field. The field keeps the focus, and refers to the
// selected suggestion by `aria-activedescendant`.

import { type Signal, useSignal } from "@preact/signals";
import type { RefObject } from "preact";
import { useEffect, useId, useLayoutEffect, useRef } from "preact/hooks";

import {
  accept,
  isComplete,
  type PartialName,
  partialNameAt,
  type Suggestion,
  suggestionsFor,
} from "../../core/text/completion.ts";
import { GuestLabel } from "../../ui/guest-label.tsx";
import { type CommandName, commandIn } from "../slash-commands/commands.ts";
import { knownApps, refreshApps } from "../apps/app-list.ts";
import { shortcutsOf } from "../apps/shortcuts.ts";
import { customSuggestions } from "../emoji/custom-choices.ts";
import { mayMentionRoom } from "../../core/store/room-controls.ts";
import type { Person, RoomSummary } from "../../generated/api.ts";
import * as api from "../../core/http/api.ts";
import { commandWords } from "../../core/i18n/commands/words.ts";
import { mentionWords } from "../mentions/texts/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { mentionSuggestions } from "../mentions/suggestions.ts";
import { completeFirstNames } from "../mentions/unknown-names.ts";
import { COMMAND_START } from "../slash-commands/looks-like-command.ts";
import { tell } from "../../ui/toast.tsx";
import { addKnownPeople } from "../../core/store/known-people.ts";
import { groups, names } from "../../core/store/names.ts";
import { known_commands, loadCommands } from "../slash-commands/integration-commands.ts";
import { membersOf, membersVersion } from "../../core/store/room-members.ts";
import type { RoomEvent } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { announce } from "../../ui/announcer.tsx";
import { OnlineNote } from "../mentions/online-note.tsx";
import "../mentions/mentions.css";
import { usePeopleSearch, useSearch } from "../../ui/use-search.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { SuggestionSymbol } from "./suggestion-symbol.tsx";
import { inputOf } from "./text-input.ts";

/** Two letters after a colon may be a smiley: Enter sends them, unless an emoji is selected. */
const EMOJI_SELECTED_FROM = 3;

/** The name after `/msg`, which may be that of anyone in the team. */
const ADDRESSEE = /^\/(?:msg|dm)\s+@?[^@]*$/i;

interface CompletionOptions {
  field: RefObject<HTMLElement | null>;
  room: RoomSync | undefined;
  isEdit: boolean;
  /** The slash commands of the field, if it has any. */
  commands: readonly CommandName[];
}

interface Suggestions {
  partial: PartialName;
  list: readonly Suggestion[];
  /** -1 if none is selected. */
  selected: number;
}

export interface Completion {
  shown: Signal<Suggestions | undefined>;
  list_id: string;
  /** To be called after each change of the text or the caret. */
  update(): void;
  close(): void;
  choose(index: number): void;
  /** Returns whether the list handled the key. */
  onKeyDown(event: KeyboardEvent): boolean;
  /** Completes unambiguous first names in a new message, and tells the user. Never waits for the server. */
  completeNames(text: string): string;
}

export function useCompletion({ field, room, isEdit, commands }: CompletionOptions): Completion {
  const workspace = useWorkspace();
  const shown = useSignal<Suggestions | undefined>(undefined);
  const members = useSignal<readonly Person[]>([]);
  const requested = useRef<Promise<unknown> | undefined>(undefined);
  const hasAllMembers = useRef(false);
  const loadedVersion = useRef("");
  const emoji = useSignal<readonly Suggestion[] | undefined>(undefined);
  const list_id = useId();
  /** The text after `@`, for the server's search in a large team. */
  const searched = useSignal<string | undefined>(undefined);
  const isLargeRoom = useSignal(false);
  const foundPeople = usePeopleSearch(searched.value) && workspace.people.value;
  const foundMembers = useRef<readonly Person[]>([]);
  foundMembers.current = useSearch(isLargeRoom.value ? searched.value : undefined, async (query) => {
    if (room === undefined) return { items: [], hasMore: false };
    return query.q ? api.members(room.id, workspace.engine.seen_slot, query) : membersOf(workspace, room);
  }).items.value;
  /** The text after `#`. Guests see no other rooms than their own. */
  const searchedRoom = useSignal<string | undefined>(undefined);
  const foundRooms = useRef<readonly RoomSummary[]>([]);
  foundRooms.current = useSearch(searchedRoom.value, api.findRooms).items.value;
  const otherPeople = () =>
    workspace.people.value
      .filter(({ id, active }) => active && id !== workspace.user.id)
      .map(({ name }) => ({ name, insert: `@${name}` }));

  const sources = {
    "@": () => {
      if (room === undefined) return otherPeople();
      const request = membersOf(workspace, room);
      if (requested.current !== request) {
        requested.current = request;
        const version = membersVersion(room);
        // Until the list is loaded, and without a connection.
        if (members.value.length === 0) members.value = authorsIn(room, () => true);
        void request.then(
          ({ items, hasMore }) => {
            addKnownPeople(items);
            members.value = hasMore ? [...authorsIn(room, (kind) => kind === "message"), ...items] : items;
            hasAllMembers.current = !hasMore;
            isLargeRoom.value = hasMore;
            loadedVersion.current = version;
            update();
          },
          () => {},
        );
      }
      const known = new Map([...members.value, ...foundMembers.current].map((person) => [person.id, person]));
      // Only the user cache says who is deactivated.
      for (const id of known.keys()) workspace.userCache.get(id);
      const typed = commands.length > 0 ? (inputOf(field.current)?.surroundings().text ?? "") : "";
      if (ADDRESSEE.test(typed)) return otherPeople();
      if (commandIn(typed)?.name === "invite") {
        return workspace.people.value
          .filter(({ id, active }) => active && !known.has(id))
          .map(({ name }) => ({ name, insert: `@${name}` }));
      }
      const offer = {
        writer: workspace.user.id,
        people: new Map(workspace.people.value.map((person) => [person.id, person])),
        groups: groups.value ?? [],
        members: [...known.values()],
        hasAllMembers: hasAllMembers.current,
        authors: authorsIn(room, (kind) => kind === "message").map(({ id }) => id),
        isDirect: room.kind === "direct",
        isEdit,
        isRestricted: !mayMentionRoom(workspace.me.value, room),
      };
      return mentionSuggestions(offer, mentionWords.value.completion);
    },
    "#": () => {
      const named = ({ name }: { name: string }) => ({ name, insert: `#${name}` });
      const joined = workspace.rooms.value.filter(({ kind }) => kind !== "direct").map(named);
      const taken = new Set(joined.map(({ name }) => name));
      const note = mentionWords.value.completion.notJoined;
      const others = foundRooms.current
        .filter(({ kind, archived, name }) => kind === "public" && !archived && !taken.has(name))
        .map((one): Suggestion => ({ ...named(one), kind: "outside", note }));
      return [...joined, ...others];
    },
    ":": () => {
      if (emoji.value === undefined) {
        emoji.value = [];
        void import("../emoji/emoji.ts").then(
          (table) => {
            emoji.value = table.emoji;
            update();
          },
          () => {
            emoji.value = undefined;
          },
        );
      }
      return [...customSuggestions.value, ...(emoji.value ?? [])];
    },
    "/": () => {
      if (commands.length === 0) return [];
      const before = known_commands.peek();
      // The old list is shown meanwhile.
      void loadCommands().then(
        (loaded) => loaded !== before && update(),
        () => {},
      );
      const free = commands.filter((name) => !before?.some((command) => command.name === name));
      const own = free.map((name) => {
        const { arguments: example, meaning } = { arguments: "", ...commandWords.value.uses[name] };
        return { name: name as string, insert: `/${name}`, example, note: meaning };
      });
      const others = (before ?? []).map(({ name, description }) => ({
        name,
        insert: `/${name}`,
        ...(description !== "" && { note: description }),
      }));
      void refreshApps(workspace).then((hasChanged) => hasChanged && update());
      const shortcuts = shortcutsOf(knownApps(workspace)).map((shortcut) => ({
        name: shortcut.name,
        insert: "",
        note: shortcut.bot,
        shortcut,
      }));
      return [...own, ...others, ...shortcuts];
    },
  };

  const update = () => {
    const around = inputOf(field.current)?.surroundings();
    if (around === undefined || around.from !== around.to || around.isInCode) return close();
    if (document.activeElement !== field.current) return close();
    const partial = partialNameAt(around.text, around.from);
    if (partial === undefined) return close();
    // A name without its sign, as after `/invite`.
    const is_unmarked = around.text[partial.start]?.normalize("NFKC") !== partial.trigger;
    if (is_unmarked && commands.length === 0) return close();
    searched.value = partial.trigger === "@" && workspace.userCache.isPartial.peek() ? partial.typed : undefined;
    searchedRoom.value = (partial.trigger === "#" && workspace.me.peek().role !== "guest" && partial.typed) || undefined;
    const list = suggestionsFor(partial, sources[partial.trigger]());
    const typed_min = partial.trigger === ":" ? EMOJI_SELECTED_FROM : is_unmarked ? 1 : 0;
    const is_selected = partial.typed.length >= typed_min;
    shown.value =
      list.length === 0 ? undefined : { partial, list, selected: is_selected ? 0 : -1 };
  };
  const close = () => {
    shown.value = undefined;
    searched.value = undefined;
    searchedRoom.value = undefined;
  };
  useEffect(() => {
    if ((searched.value ?? searchedRoom.value) === undefined) return;
    const before = shown.value;
    update();
    // An answer of the server must not undo the arrow keys.
    if (before === undefined || before.selected < 1 || shown.value === undefined) return;
    const selected = shown.value.list.findIndex(({ name }) => name === before.list[before.selected]?.name);
    if (selected >= 0) shown.value = { ...shown.value, selected };
  }, [foundPeople, foundMembers.current, foundRooms.current]);
  const choose = (index: number) => {
    const input = inputOf(field.current);
    const suggestion = shown.value?.list[index];
    if (input === undefined || shown.value === undefined || suggestion === undefined) return;
    const { partial } = shown.value;
    const { text, from: end } = input.surroundings();
    if (suggestion.shortcut !== undefined) {
      input.replace(partial.start, end, "");
      close();
      return suggestion.shortcut.run();
    }
    const { insert, caret } = accept(text, end, partial, suggestion);
    input.replace(partial.start, end, insert, caret);
    close();
    // `/invite` is followed by a name.
    if (partial.trigger === "/") update();
  };

  const onKeyDown = (event: KeyboardEvent): boolean => {
    const current = shown.value;
    if (current === undefined || event.ctrlKey || event.altKey || event.metaKey) return false;
    const { list, selected, partial } = current;
    switch (event.key) {
      case "ArrowDown":
      case "ArrowUp": {
        const next = event.key === "ArrowDown" ? selected + 1 : Math.max(selected, 0) - 1;
        shown.value = { ...current, selected: (next + list.length) % list.length };
        return true;
      }
      case "Enter":
        if (event.shiftKey || selected < 0 || isComplete(partial, list)) {
          close();
          return false;
        }
        choose(selected);
        return true;
      case "Tab":
        if (event.shiftKey) return false;
        choose(Math.max(selected, 0));
        return true;
      case "Escape":
        close();
        return true;
      default:
        return false;
    }
  };

  const completeNames = (typed: string): string => {
    const { userCache, user } = workspace;
    if (room === undefined) return typed;
    const isNewMessage = commands.length > 0 && !COMMAND_START.test(typed);
    const knowsMembers = hasAllMembers.current && loadedVersion.current === membersVersion(room);
    const knowsNames = userCache.isLoaded && groups.peek() !== undefined;
    if (!isNewMessage || room.kind === "direct" || !knowsMembers || !knowsNames) return typed;
    const people = members.value.map((member) => userCache.byId.peek().get(member.id) ?? member);
    const { text, completed } = completeFirstNames(typed, names.peek(), people, user.id);
    if (completed.length > 0) tell(mentionWords.value.completion.completed(completed.join(", ")));
    return text;
  };

  // Screen readers do not notice the list while the focus is in the text field.
  const current = shown.value;
  const first = current?.list[0]?.name;
  const count = current?.list.length ?? 0;
  useEffect(() => {
    if (count > 0 && first !== undefined) announce(allWords.value.completion.offered({ count, first }));
  }, [count > 0]);
  useLayoutEffect(() => {
    const element = field.current;
    const set = (name: string, value: string | undefined) =>
      value === undefined ? element?.removeAttribute(name) : element?.setAttribute(name, value);
    set("aria-controls", current && list_id);
    set(
      "aria-activedescendant",
      current && current.selected >= 0 ? optionId(list_id, current.selected) : undefined,
    );
    // The list of commands may be long.
    if (current) document.getElementById(optionId(list_id, current.selected))?.scrollIntoView({ block: "nearest" });
  }, [current]);

  return { shown, list_id, update, close, choose, onKeyDown, completeNames };
}

export function CompletionList({ completion }: { completion: Completion }) {
  const { shown, list_id, choose } = completion;
  const { people } = useWorkspace();
  if (shown.value === undefined) return null;
  const { list, selected, partial } = shown.value;
  return (
    <ul
      id={list_id}
      class="completion"
      role="listbox"
      // A long list scrolls, which must be possible with the keyboard alone.
      tabIndex={0}
      data-testid="completion"
      aria-label={allWords.value.completion.label}
    >
      {list.map((suggestion, index) => (
        <li
          key={suggestion.shortcut?.key ?? suggestion.name}
          id={optionId(list_id, index)}
          role="option"
          aria-selected={index === selected}
          data-name={suggestion.name}
          data-kind={suggestion.kind}
          // Keeps the focus in the text field.
          onPointerDown={(event) => event.preventDefault()}
          onClick={() => choose(index)}
        >
          <span class="completion-symbol" aria-hidden="true">
            <SuggestionSymbol suggestion={suggestion} trigger={partial.trigger} />
          </span>
          <span dir="auto">
            {suggestion.name}
            {partial.trigger === "@" && <GuestLabel of={people.value.find(({ name }) => name === suggestion.name)?.id} />}
            {suggestion.example !== undefined && <span class="completion-example"> {suggestion.example}</span>}
          </span>
          {suggestion.note !== undefined && <span class="completion-note">{suggestion.note}</span>}
          {suggestion.onlineOf !== undefined && <OnlineNote members={suggestion.onlineOf} />}
        </li>
      ))}
    </ul>
  );
}

function optionId(list_id: string, index: number): string {
  return `${list_id}-${index}`;
}

/** The authors of the loaded events, the latest first. */
function authorsIn(room: RoomSync, counts: (kind: RoomEvent["kind"]) => boolean): Person[] {
  const authors = new Map<number, Person>();
  const events = room.log.pieces.flatMap((piece) => (piece.kind === "loaded" ? piece.events : []));
  for (const { kind, author } of [...events].reverse()) {
    if (counts(kind) && author.name !== "" && !authors.has(author.id))
      authors.set(author.id, author);
  }
  return [...authors.values()];
}
