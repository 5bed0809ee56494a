// The previews of a message's links to other sites. Their words are a stranger's and stay text; their
// pictures are the chat's own copies, so the browser contacts a site only when the reader follows the link.

import { untracked } from "@preact/signals";

import { directionOf } from "../../core/markdown/direction.ts";
import type { LinkPreview } from "../../generated/api.ts";
import { previews, removePreview } from "../../core/http/images.ts";
import { linkWords } from "./texts/words.ts";
import { safeAddress } from "../../core/markdown/address.ts";
import { newCid } from "../../core/store/session.ts";
import { type CurrentMessage, changesOf } from "../../core/sync/current-message.ts";
import { isAttachmentUpdate, type MessageEvent } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { CloseIcon } from "../../ui/icons.tsx";
import { pictureAddress } from "../../ui/images.tsx";
import { pictureBox } from "../files/image-box.ts";
import { attempt } from "../../ui/attempt.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { copyHook } from "../../ui/use-copy.ts";
import "./link-cards.css";

const usePreviewsCopy = copyHook(previews);

interface PageCardsProps {
  /** Undefined for a room that is neither joined nor previewed. */
  room: RoomSync | undefined;
  event: MessageEvent;
  /** A new object after each change of the message, so the cards need not follow the whole room. */
  current: CurrentMessage;
}

export function PageCards({ room, event }: PageCardsProps) {
  const workspace = useWorkspace();
  const { seq, rev = 0 } = event;
  const changed = untracked(() => changesOf(room?.log.pieces ?? []).get(seq) ?? [])
    .filter((change) => isAttachmentUpdate(change) && change.seq > rev)
    .at(-1)?.seq;
  const copy = usePreviewsCopy(room, seq, changed);
  const shown = copy !== undefined && copy.asOf > rev ? copy.value : (event.previews ?? []);
  const mayRemove = event.author.id === workspace.user.id && !room?.archived;
  const remove = room && ((url: string) => attempt(removePreview(room.id, seq, { cid: newCid(), url })));
  return (
    <>
      {shown.map((preview) => (
        <PageCard key={preview.url} preview={preview} remove={mayRemove ? remove : undefined} />
      ))}
    </>
  );
}

interface PageCardProps {
  preview: LinkPreview;
  remove: ((url: string) => Promise<boolean>) | undefined;
}

function PageCard({ preview: { url, site, title, description, picture }, remove }: PageCardProps) {
  const address = safeAddress(url);
  // A gateway that does not know its public address takes the chat for another site.
  if (address === undefined || address.startsWith(new URL(".", location.href).href)) return null;
  // A site can call itself anything, so its host comes first, where it is never cut off.
  const { hostname } = new URL(address);
  const host = hostname.replace(/^www\./, "");
  return (
    <div class={title ? "link-card" : "link-card link-card-picture"} data-testid="link-preview">
      <a href={address} target="_blank" rel="noopener noreferrer nofollow" title={address}>
        <span class="link-about">
          <span class="link-site">
            <bdi>{host}</bdi>
            {site !== host && site !== hostname && (
              <>
                {" · "}
                <bdi>{site}</bdi>
              </>
            )}
          </span>
          {title && (
            <b class="link-title" dir={directionOf(title)}>
              {title}
            </b>
          )}
          {description && (
            <span class="link-text" dir={directionOf(description)}>
              {description}
            </span>
          )}
        </span>
        {picture && (
          <img loading="lazy" src={pictureAddress(picture.id)} alt="" style={pictureBox(picture)} />
        )}
      </a>
      {remove !== undefined && (
        <IconButton
          label={linkWords.value.remove(host)}
          testid="remove-preview"
          onClick={({ currentTarget }) => {
            // The button disappears, and the focus would be lost with it.
            currentTarget.closest("article")?.focus({ preventScroll: true });
            void remove(url);
          }}
        >
          <CloseIcon />
        </IconButton>
      )}
    </div>
  );
}
