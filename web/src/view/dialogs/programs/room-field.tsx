// Chooses the room of a webhook among the user's rooms that can have one.

import { words } from "../../../i18n/language.ts";
import { openRoom } from "../../../store/route.ts";
import { SelectField } from "../../elements/field.tsx";
import { useWorkspace } from "../../use-workspace.ts";

export function RoomField({ testid }: { testid: string }) {
  const options = useWorkspace()
    .rooms.value.filter(({ kind, is_system, archived }) => kind !== "direct" && !is_system && !archived)
    .map(({ id, name }) => [id, name] as const);
  const label = words.value.hooks.room;
  return (
    <SelectField label={label} testid={testid} name="room" options={options} selected={openRoom.value} />
  );
}
