// Shown for a room that the user is not in, after a link to it or after losing it while it was open.
// Previews it or offers to join it, and keeps the drafts readable.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { RoomSummary } from "../generated/api.ts";
import * as api from "../core/http/api.ts";
import { words } from "../core/i18n/language.ts";
import { allWords } from "../core/i18n/on-demand/words.ts";
import { panelWords } from "../core/i18n/panels/words.ts";
import { showFromSidebar } from "../ui/navigation/open-list.ts";
import { panel } from "../ui/navigation/view-state.ts";
import type { RoomId } from "../core/protocol/event.ts";
import type { RoomSync } from "../core/sync/room-sync.ts";
import { announce } from "../ui/announcer.tsx";
import { Logo } from "../ui/icons.tsx";
import { attempt } from "../ui/attempt.ts";
import { useWorkspace } from "../ui/use-workspace.ts";
import { onListChanged } from "../core/store/changes.ts";
import { loadTeam, teamSettings } from "../core/store/team.ts";
import { RoomPreview } from "./room-preview.tsx";
import { UnsentTexts } from "./unsent-texts.tsx";

interface OtherRoomProps {
  id: RoomId;
  /** The room, if it was open when the user's membership ended. */
  lost: RoomSync | undefined;
}

export function OtherRoom({ id, lost }: OtherRoomProps) {
  const workspace = useWorkspace();
  const text = allWords.value.otherRoom;
  const rooms = useSignal<readonly RoomSummary[] | undefined>(undefined);
  const has_failed = useSignal(false);
  const load = async () => {
    has_failed.value = false;
    try {
      // Without the team settings, the user can still join.
      const [found] = await Promise.all([api.findRooms({ ids: [id] }), loadTeam(workspace).catch(() => {})]);
      rooms.value = found.items;
    } catch {
      has_failed.value = true;
    }
  };
  useEffect(() => {
    void load();
    // Also reported when a room becomes private or is deleted.
    return onListChanged(workspace, "settings", () => void load());
  }, []);
  const { lostRoom } = panelWords.value;
  const lostTitle = lost && lostRoom.title(workspace.titleOf(lost));
  useEffect(() => {
    if (lostTitle === undefined) return;
    announce(lostTitle);
    if (panel.peek()?.kind !== "search") panel.value = undefined;
  }, []);

  if (has_failed.value && lost === undefined)
    return (
      <div class="no-room" data-testid="other-room">
        <p>{allWords.value.lists.failed}</p>
        <button type="button" class="button" onClick={() => void load()}>
          {allWords.value.lists.retry}
        </button>
        <UnsentTexts room={id} />
      </div>
    );
  if (rooms.value === undefined && lost === undefined) return null;
  const room = rooms.value?.find((one) => one.id === id);
  if (lost === undefined && room?.kind === "public" && teamSettings.value?.public_rooms_readable)
    return <RoomPreview summary={room} onDenied={() => void load()} />;
  const hasUnsent = workspace.outbox.value.some(({ stored }) => stored.room === id);
  const [goneTitle, goneText] = hasUnsent ? [words.value.states.failed, lostRoom.text] : [text.gone, text.goneText];
  return (
    <div class="no-room" data-testid="other-room">
      <Logo />
      <h1>{lostTitle ?? (room === undefined ? goneTitle : text.title(room.name))}</h1>
      <p>{lost !== undefined ? lostRoom.text : room === undefined ? goneText : text.text}</p>
      <UnsentTexts room={id} />
      {room === undefined ? (
        <button type="button" class="button" onClick={() => showFromSidebar(undefined)}>
          {allWords.value.back}
        </button>
      ) : (
        <button
          type="button"
          class="button button-primary"
          data-testid="join-other-room"
          onClick={() => void attempt(workspace.untilJoined(workspace.engine.joinRoom(id)))}
        >
          {text.join}
        </button>
      )}
    </div>
  );
}
