// The card of a link to a message. It is made from what the reader may load, and follows edits and
// the deletion.

import { words } from "../../core/i18n/language.ts";
import { linkWords } from "./texts/words.ts";
import { plainText } from "../../core/markdown/plain-text.ts";
import { changesOf, currentMessage } from "../../core/sync/current-message.ts";
import type { RoomEvent, Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { dayOf, fullDate, shortDate, timeOfDay } from "../../ui/dates.ts";
import { FileIcon } from "../../ui/on-demand-icons.ts";
import { withEmojiPictures } from "../../ui/images.tsx";
import { Link } from "../message-body/message-body.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { useEventCopy } from "../../ui/use-copy.ts";

const TEXT_MAX = 300;

function useEvent(room: RoomSync, seq: Seq): RoomEvent | undefined {
  const inLog = room.log.find(seq);
  // A gap may hide an edit or the deletion, so the copy must be newer than every gap.
  const needed = room.log.pieces.filter(({ kind }) => kind === "gap").at(-1)?.to ?? 0;
  const copy = useEventCopy(room, seq, inLog === undefined && seq <= needed ? needed : undefined);
  return inLog ?? (copy !== undefined && copy.asOf >= needed ? copy.value : undefined);
}

export function MessageCard({ address, room, seq }: { address: string; room: RoomSync; seq: Seq }) {
  const workspace = useWorkspace();
  const event = useEvent(room, seq);
  if (event?.kind !== "message") return null;
  const { actions, timeline } = words.value;
  const text = linkWords.value;
  const { body, deleted, edited, files } = currentMessage(event, changesOf(room.log.pieces));
  if (deleted)
    return (
      <p class="link-card message-tombstone" data-testid="message-card">
        {actions.deleted}
      </p>
    );
  const author = workspace.authorOf(event);
  const place = room.kind === "direct" ? text.direct : workspace.titleOf(room);
  const when = dayOf(event.ts) === dayOf(Date.now()) ? timeOfDay : shortDate;
  return (
    <div class="link-card" data-testid="message-card">
      <Link address={address}>
        <span class="link-about">
          <span class="link-author">
            <Avatar {...author} colour={workspace.colourOf(author.id)} small />
            <b dir="auto">{author.name}</b>
            {event.shown_name !== undefined && <span class="message-bot">{timeline.bot}</span>}
          </span>
          {body !== "" && (
            <span class="link-text" dir="auto">
              {withEmojiPictures(plainText(body, TEXT_MAX))}
            </span>
          )}
          {files.length > 0 && (
            <span class="link-files">
              <FileIcon />
              <bdi>{files.map(({ name }) => name).join(", ")}</bdi>
            </span>
          )}
          <span class="link-site" title={fullDate(event.ts)}>
            <bdi>{event.reply_to === undefined ? place : text.reply(place)}</bdi> · {when(event.ts)}
            {edited !== undefined && ` ${actions.edited}`}
          </span>
        </span>
      </Link>
    </div>
  );
}
