// What stands beside and below the name of a room: the star for favourites, and the topic with its
// links. Loaded on demand.

import type { ComponentChildren } from "preact";

import { words } from "../../i18n/language.ts";
import { settingsWords } from "../../i18n/settings/words.ts";
import { type Inline, inlines } from "../../markdown/inline.ts";
import { isDeserted } from "../../store/deserted.ts";
import type { RoomSync } from "../../sync/room-sync.ts";
import { IconButton } from "../elements/buttons.tsx";
import { Link } from "../messages/message-body.tsx";
import { attempt } from "../messages/message-requests.ts";
import "../styles/on-demand/room-about.css";
import { useWorkspace } from "../use-workspace.ts";

export function RoomAbout({ room, about }: { room: RoomSync; about: string }) {
  const workspace = useWorkspace();
  const { id, level, favourite } = room;
  const toggle = () =>
    void attempt(workspace.engine.setNotifications(id, level, !favourite, room.muted_until_ms));
  return (
    <>
      {!room.is_system && (
        <IconButton
          class="room-star"
          label={favourite ? settingsWords.value.unfavourite : words.value.people.notifications.favourite}
          testid="room-favourite"
          data-favourite={favourite}
          onClick={toggle}
        >
          <svg class="icon" viewBox="0 0 20 20" aria-hidden="true">
            <path d="m10 3 2.2 4.6 5 .7-3.6 3.5.8 5L10 14.4l-4.4 2.4.8-5-3.6-3.5 5-.7z" />
          </svg>
        </IconButton>
      )}
      <p data-testid="room-about" title={about || undefined}>
        {isDeserted(workspace, room) ? settingsWords.value.deactivated : withLinks(about)}
      </p>
    </>
  );
}

/** A topic is plain text, so signs such as `*` stay as they are, unless it has a link. */
function withLinks(text: string): ComponentChildren {
  const parts = inlines(text);
  return parts.some(hasLink) ? parts.map(shown) : text;
}

function hasLink(part: Inline): boolean {
  return part.kind === "link" || ("children" in part && part.children.some(hasLink));
}

function shown(part: Inline): ComponentChildren {
  if ("text" in part) return part.text;
  const children = part.children.map(shown);
  return part.kind === "link" ? <Link address={part.address}>{children}</Link> : children;
}
