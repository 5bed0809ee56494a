// The title of a thread, and the buttons beside it.

import { panelWords } from "../../core/i18n/panels/words.ts";
import { threadWords } from "../../core/i18n/threads/words.ts";
import { threadAddress } from "../../ui/navigation/browser-history.ts";
import { openRoom, showMessage } from "../../ui/navigation/route.ts";
import type { Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { copy } from "../../ui/clipboard.ts";
import { BellIcon, BellOffIcon } from "../../ui/icons.tsx";
import { LinkIcon } from "../../ui/on-demand-icons.ts";
import { tell } from "../../ui/toast.tsx";
import { attempt } from "../../ui/attempt.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

interface ThreadHeadingProps {
  room: RoomSync;
  root: Seq;
}

export function ThreadHeading({ room, root }: ThreadHeadingProps) {
  const workspace = useWorkspace();
  const text = panelWords.value.thread;
  const title = (room.kind === "direct" ? text.withPeople : text.inRoom)(workspace.titleOf(room));
  const address = threadAddress({ kind: "thread", room: room.id, seq: root });
  return (
    <>
      <h2>
        {openRoom.value === room.id ? (
          title
        ) : (
          <button
            type="button"
            class="thread-room"
            data-testid="thread-room"
            title={threadWords.value.showInRoom}
            onClick={() => showMessage(room.id, root)}
          >
            {title}
          </button>
        )}
      </h2>
      <Bell room={room} root={root} />
      <IconButton
        label={text.copyLink}
        testid="copy-thread-link"
        onClick={() => void copy(new URL(address, location.href).href)}
      >
        <LinkIcon />
      </IconButton>
    </>
  );
}

function Bell({ room, root }: ThreadHeadingProps) {
  const threads = useWorkspace().threads.value;
  const following = threads?.of(room.id, root).following;
  if (threads === undefined || following === undefined) return null;
  const text = threadWords.value;
  const toggle = async () => {
    if (await attempt(threads.markers.follow(room.id, root, !following)))
      tell(following ? text.unfollowed : text.followed);
  };
  return (
    <IconButton
      label={following ? text.unfollow : text.follow}
      class="thread-bell"
      testid="follow-thread"
      data-following={following}
      onClick={() => void toggle()}
    >
      {following ? <BellIcon /> : <BellOffIcon />}
    </IconButton>
  );
}
