// Where a picker's choices come from: the blocks, the bot, or the team's people and rooms.

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";

import { findRooms } from "../../core/http/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { BlockDirectory, BlockOption } from "../../generated/api.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { useMatches } from "../../ui/find.tsx";
import { labelledName } from "../../ui/guest-label.tsx";
import { usePeopleSearch, useSearch } from "../../ui/use-search.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { loadOptions } from "./act.ts";
import type { ControlProps, Form } from "./form.ts";
import { type Choice, type Matches, Picker } from "./picker.tsx";
import { blockWords } from "./texts/words.ts";
import { type Field, type Item, keyOf } from "./values.ts";

const SEARCH_PAUSE_MS = 300;

type SourceProps = ControlProps & { form: Form };

function choicesOf(options: readonly BlockOption[] = []): Choice[] {
  return options.map(({ value = "", label, group = "" }) => ({ value, label, group }));
}

function optionLabel({ options }: Field, item: Item): string {
  return options?.find(({ value }) => value === item.value)?.label ?? item.label ?? "";
}

export function StaticPicker(props: ControlProps): JSX.Element {
  const useChoices = (typed: string): Matches =>
    useMatches(typed, choicesOf(props.field.options), ({ label }) => label);
  return <Picker {...props} labelOf={(item) => optionLabel(props.field, item)} useChoices={useChoices} />;
}

export function ExternalPicker({ form, ...props }: SourceProps): JSX.Element {
  const useChoices = (typed: string): Matches => useSuggestions(props.field, form, typed.trim());
  return <Picker {...props} labelOf={(item) => optionLabel(props.field, item)} useChoices={useChoices} />;
}

function useSuggestions({ id, min_length }: Field, { origin }: Form, query: string): Matches {
  const [loaded, setLoaded] = useState<{ query: string; options?: BlockOption[]; error?: string }>();
  const isShort = [...query].length < min_length;
  useEffect(() => {
    if (isShort) return;
    let isCurrent = true;
    const load = async (): Promise<void> => {
      const result = await loadOptions(origin, id, query);
      if (isCurrent) setLoaded({ query, ...result });
    };
    const timer = setTimeout(load, query === "" ? 0 : SEARCH_PAUSE_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [id, query, isShort]);
  if (loaded?.query === query)
    return { shown: choicesOf(loaded.options), hidden_count: 0, pending: loaded.error };
  const pending = isShort ? blockWords.value.minLength(min_length) : allWords.value.loading;
  return { shown: [], hidden_count: 0, pending };
}

function categoryOf({ kind, people }: RoomSync): BlockDirectory {
  if (kind === "direct") return people.length > 2 ? "group_messages" : "direct_messages";
  return kind === "private" ? "private_rooms" : "public_rooms";
}

export function DirectoryPicker({ form, ...props }: SourceProps): JSX.Element {
  const { field, items } = props;
  const workspace = useWorkspace();
  const include = field.include ?? [];
  useEffect(() => {
    const room = workspace.readableRoom(form.origin.room);
    const isUnset = field.initial.length === 0 && !(keyOf(field) in form.values.peek());
    if (field.select_open_room && isUnset && room && include.includes(categoryOf(room)))
      form.set(field, [{ value: `room:${room.id}`, label: workspace.titleOf(room) }]);
  }, []);
  const knownLabel = ({ value, label }: Item): string | undefined => {
    const [kind, id] = value.split(":");
    if (kind === "user") return workspace.userCache.get(Number(id))?.name ?? label;
    const room = workspace.room(Number(id));
    return room ? workspace.titleOf(room) : label;
  };
  // The bot may have preselected a public room that the user has not joined.
  const lacksRoom = items.some((item) => item.value.startsWith("room:") && knownLabel(item) === undefined);
  const otherRooms = useSearch(lacksRoom ? "" : undefined, findRooms).items.value;
  const labelOf = (item: Item): string => {
    const other = otherRooms.find(({ id }) => item.value === `room:${id}`);
    return knownLabel(item) ?? (other ? `#${other.name}` : blockWords.value.preselected);
  };
  const useChoices = (typed: string): Matches => useDirectory(include, typed.replace(/^[@#]/, ""));
  return <Picker {...props} labelOf={labelOf} useChoices={useChoices} />;
}

function useDirectory(include: readonly BlockDirectory[], typed: string): Matches {
  const workspace = useWorkspace();
  const [hasPeople, hasRooms] = [include.includes("people"), include.includes("public_rooms")];
  useEffect(() => {
    if (hasPeople) void workspace.loadPeople();
  }, [workspace, hasPeople]);
  const peopleSearch = usePeopleSearch(hasPeople ? typed : undefined);
  const roomSearch = useSearch(hasRooms ? typed : undefined, findRooms);
  const joined = workspace.rooms.value
    .filter((room) => !room.archived && !room.is_system && include.includes(categoryOf(room)))
    // As in Slack, the list has the person instead of the conversation with them.
    .filter((room) => categoryOf(room) !== "direct_messages")
    .map((room) => ({ value: `room:${room.id}`, label: workspace.titleOf(room) }));
  const others = roomSearch.items.value
    .filter(({ id, kind, archived }) => kind === "public" && !archived && workspace.room(id) === undefined)
    .map(({ id, name }) => ({ value: `room:${id}`, label: `#${name}` }));
  const people = workspace.people.value
    .filter(({ active, role }) => active && include.includes(role === "bot" ? "bots" : "people"))
    .map(({ id, name, colour }) => ({
      value: `user:${id}`,
      label: labelledName(workspace, { id, name }),
      icon: <Avatar id={id} name={name} colour={colour} small />,
    }));
  const source = (hasPeople ? peopleSearch : undefined) ?? (hasRooms ? roomSearch : undefined);
  return useMatches<Choice>(
    typed,
    [...joined, ...others, ...people],
    ({ label }) => label.replace(/^#/, ""),
    source,
  );
}
