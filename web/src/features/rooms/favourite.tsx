// Adds a room to the favourites, or removes it: a star in the header, and a row of the menu on a phone.

import { words } from "../../core/i18n/language.ts";
import { settingsWords } from "../../core/i18n/settings/words.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { attempt } from "../../ui/attempt.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

export function useFavourite(room: RoomSync): { label: string; toggle(): void } {
  const { engine } = useWorkspace();
  const { id, level, favourite } = room;
  return {
    label: favourite ? settingsWords.value.unfavourite : words.value.people.notifications.favourite,
    toggle: () => void attempt(engine.setNotifications(id, level, !favourite, room.muted_until_ms)),
  };
}

export function StarIcon() {
  return (
    <svg class="icon star-icon" viewBox="0 0 20 20" aria-hidden="true">
      <path d="m10 3 2.2 4.6 5 .7-3.6 3.5.8 5L10 14.4l-4.4 2.4.8-5-3.6-3.5 5-.7z" />
    </svg>
  );
}
