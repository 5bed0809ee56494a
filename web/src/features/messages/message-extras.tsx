// The parts of a message around its text: reactions and its thread.

import { words } from "../../core/i18n/language.ts";
import { labelledName } from "../../ui/guest-label.tsx";
import { isThreadOpen, menu, panel } from "../../ui/navigation/view-state.ts";
import type { Seq } from "../../core/protocol/event.ts";
import { SmileIcon } from "../../ui/icons.tsx";
import { withEmojiPictures } from "../../ui/images.tsx";
import { react } from "./deferred-parts.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import type { MessageProps } from "../../ui/message-props.ts";
import { ThreadStrip } from "./thread-strip.tsx";

/** Marks a message with an unsent reply, and opens it. */
export function ReplyDraft({ room, event: { seq } }: MessageProps) {
  const workspace = useWorkspace();
  const has_draft = workspace.storage.drafts.replies.value.has(`${room}.${seq}`);
  if (!has_draft || isThreadOpen(room, seq)) return null;
  return (
    <button
      type="button"
      class="button-text message-edited"
      data-testid="reply-draft"
      onClick={() => {
        panel.value = { kind: "thread", room, seq };
      }}
    >
      {words.value.sidebar.draft}
    </button>
  );
}

interface ExtrasProps extends MessageProps {
  /** Replies after this event are new. */
  read?: Seq;
}

export function Extras({ read = Infinity, ...props }: ExtrasProps) {
  const workspace = useWorkspace();
  const { room, event, current } = props;
  const { seq } = event;
  const text = words.value.actions;
  if (current.reactions.length === 0 && current.replies === 0 && !current.pinned) return null;
  return (
    <div class="message-extras">
      {current.pinned && <span class="message-pinned">{text.pinned}</span>}
      {current.reactions.map(({ emoji, people }) => {
        const is_own = people.some((person) => person.id === workspace.user.id);
        const names = people.map((person) => labelledName(workspace, person)).join(", ");
        return (
          <button
            key={emoji}
            type="button"
            class={is_own ? "reaction reaction-own" : "reaction"}
            data-testid="reaction"
            data-emoji={emoji}
            aria-pressed={is_own}
            aria-label={text.reactionOf({ emoji: `${emoji} ${people.length}`, names })}
            title={names}
            onClick={() => void react(workspace, props, emoji)}
          >
            {withEmojiPictures(emoji)} <span>{people.length}</span>
          </button>
        );
      })}
      {current.reactions.length > 0 && workspace.preview.value?.id !== room && (
        <button
          type="button"
          class="reaction"
          aria-label={text.react}
          title={text.react}
          onClick={() => {
            menu.value = { room, seq, is_picking: true };
          }}
        >
          <SmileIcon />
        </button>
      )}
      {current.replies > 0 && (
        <ThreadStrip
          room={room}
          seq={seq}
          count={current.replies}
          replies={current.loaded_replies}
          read={read}
        />
      )}
    </div>
  );
}
