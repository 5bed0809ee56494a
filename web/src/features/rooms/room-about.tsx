// What stands beside and below the name of a room: the star for favourites, and the topic with its
// links. Loaded on demand.

import { settingsWords } from "../../core/i18n/settings/words.ts";
import { isDeserted } from "../../core/store/deserted.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { useGuests } from "../guests/use-guests.ts";
import { plainTopic, Topic } from "../message-body/topic.tsx";
import "./room-about.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { StarIcon, useFavourite } from "./favourite.tsx";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { localTime, partnerZone } from "../../ui/local-time.ts";
import { useMinute } from "../../ui/use-clock.ts";

export function RoomAbout({ room, about }: { room: RoomSync; about: string }) {
  const { label, toggle } = useFavourite(room);
  // The joins in the history need to know the guests, also in a room without a message field.
  useGuests(room);
  return (
    <>
      {!room.is_system && !room.isPreview && (
        <IconButton
          class="room-star only-wide"
          label={label}
          testid="room-favourite"
          data-favourite={room.favourite}
          onClick={toggle}
        >
          <StarIcon />
        </IconButton>
      )}
      <p data-testid="room-about" title={plainTopic(about) || undefined}>
        {room.kind === "direct" ? (
          <AboutDirect room={room} />
        ) : (
          <Topic text={about} setMs={/[#＃]/.test(about) ? topicSetMs(room) : undefined} />
        )}
      </p>
    </>
  );
}

function AboutDirect({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const nowMs = useMinute();
  if (workspace.isNotes(room)) return allWords.value.organise.notes;
  if (isDeserted(workspace, room)) return settingsWords.value.deactivated;
  return localTime(nowMs, partnerZone(workspace, room));
}

/** Undefined if the event is not loaded. */
function topicSetMs({ log, topic }: RoomSync): number | undefined {
  const events = log.pieces.flatMap((piece) => (piece.kind === "loaded" ? piece.events : []));
  return events.findLast((event) => event.kind === "topic" && event.topic === topic)?.ts;
}
