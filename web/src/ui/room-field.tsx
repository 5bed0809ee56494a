// Chooses the room of a webhook or an invitation among the user's rooms that can have one.

import { allWords } from "../core/i18n/on-demand/words.ts";
import { openRoom } from "./navigation/route.ts";
import { SelectField } from "./field.tsx";
import { useWorkspace } from "./use-workspace.ts";

interface RoomFieldProps {
  testid: string;
  /** The text of a first, preselected option with an empty value. Without it, the open room is preselected. */
  none?: string;
}

export function RoomField({ testid, none }: RoomFieldProps) {
  const rooms = useWorkspace()
    .rooms.value.filter(({ kind, is_system, archived }) => kind !== "direct" && !is_system && !archived)
    .map(({ id, name }) => [id, name] as const);
  const label = allWords.value.hooks.room;
  const options = none === undefined ? rooms : [["", none] as const, ...rooms];
  const selected = none === undefined ? openRoom.value : "";
  return <SelectField label={label} testid={testid} name="room" options={options} selected={selected} />;
}
