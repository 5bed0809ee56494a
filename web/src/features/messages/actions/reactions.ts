// Adds and removes the user's reactions.

import type { Workspace } from "../../../core/store/workspace.ts";
import { isSameEmoji } from "../../../core/text/fold.ts";
import type { MessageProps } from "../../../ui/message-props.ts";
import { toggle } from "./toggle.ts";

export function hasReacted(workspace: Workspace, { current }: MessageProps, emoji: string): boolean {
  const reaction = current.reactions.find((one) => isSameEmoji(one.emoji, emoji));
  return reaction?.people.some((person) => person.id === workspace.user.id) === true;
}

export function react(workspace: Workspace, props: MessageProps, emoji: string): Promise<boolean> {
  const { room, event } = props;
  return toggle(
    workspace,
    (frame) =>
      frame.t === "react" &&
      frame.room === room &&
      frame.seq === event.seq &&
      isSameEmoji(frame.emoji, emoji),
    () => workspace.engine.react(room, event.seq, emoji, !hasReacted(workspace, props, emoji)),
  );
}
