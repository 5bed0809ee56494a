// Selects the members whom a room's restrictions do not apply to.

import { useSignal } from "@preact/signals";
import { useMemo } from "preact/hooks";

import { members } from "../../core/http/api.ts";
import type { RoomId, UserId } from "../../generated/api.ts";
import { FindField, HiddenCount, useMatches } from "../../ui/find.tsx";
import { GuestLabel } from "../../ui/guest-label.tsx";
import { useSearch } from "../../ui/use-search.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { controlWords } from "./texts/words.ts";

const EXEMPT_MAX = 50;

interface ExemptMembersProps {
  room: RoomId;
  exempt: readonly UserId[];
  change(exempt: UserId[]): void;
}

export function ExemptMembers({ room, exempt, change }: ExemptMembersProps) {
  const { engine, userCache, user } = useWorkspace();
  const text = controlWords.value.exempt;
  const typed = useSignal("");
  const list = useSearch(typed.value, (query) => members(room, engine.seen_slot, query));
  // Selected members come first. The order changes only with the search, so no row moves under the pointer.
  const first = useMemo(() => exempt, [typed.value]);
  const people = [
    ...first.map((id) => ({ id, name: userCache.get(id)?.name ?? text.unknown })),
    ...list.items.value.filter(({ id }) => id !== user.id && !first.includes(id)),
  ];
  const matches = useMatches(typed.value, people, ({ name }) => name, list);
  const toggle = (id: UserId) =>
    change(exempt.includes(id) ? exempt.filter((one) => one !== id) : [...exempt, id]);
  return (
    <section class="room-exempt">
      <h3>{text.title}</h3>
      <p class="hint">{text.hint(EXEMPT_MAX)}</p>
      {/* Enter must not save the form. */}
      <FindField typed={typed} label={text.find} testid="find-exempt" keeps_focus enter={() => undefined} />
      <div class="room-exempt-list">
        {matches.shown.length === 0 && <p class="hint">{matches.pending ?? text.none}</p>}
        {matches.shown.map(({ id, name }) => (
          <label key={id} class="check">
            <input
              type="checkbox"
              checked={exempt.includes(id)}
              disabled={exempt.length >= EXEMPT_MAX && !exempt.includes(id)}
              onChange={() => toggle(id)}
            />
            <bdi>{name}</bdi>
            <GuestLabel of={id} />
          </label>
        ))}
        <HiddenCount count={matches.hidden_count} showMore={matches.showMore} />
      </div>
    </section>
  );
}
