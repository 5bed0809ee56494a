// Requests about a message that several components use.

import { words } from "../core/i18n/language.ts";
import type { Workspace } from "../core/store/workspace.ts";
import type { CurrentMessage } from "../core/sync/current-message.ts";
import type { MessageEvent, RoomId } from "../core/protocol/event.ts";
import { RequestFailed } from "../core/protocol/history.ts";
import { RequestCancelled, type RequestFrame } from "../core/sync/requests.ts";
import { isSameEmoji } from "../core/text/fold.ts";
import { tell } from "./toast.tsx";

export interface MessageProps {
  room: RoomId;
  event: MessageEvent;
  current: CurrentMessage;
}

/** Waits for a request and reports its error. Returns whether it succeeded. */
export async function attempt(request: Promise<unknown>): Promise<boolean> {
  try {
    await request;
    return true;
  } catch (error) {
    if (!(error instanceof RequestCancelled)) tell(reasonOf(error), "failed");
    return false;
  }
}

export function reasonOf(error: unknown): string {
  return error instanceof RequestFailed ? words.value.errors[error.code] : String(error);
}

/** The message that started the thread; a reply belongs to the thread of its original. */
export function threadOf(event: MessageEvent): number {
  return event.reply_to ?? event.seq;
}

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

/** Sends a request, or cancels the same one if it is still pending. */
export async function toggle(
  { engine }: Workspace,
  isSame: (frame: RequestFrame) => boolean,
  send: () => Promise<unknown>,
): Promise<boolean> {
  if (!engine.requests.pending.some(isSame)) return attempt(send());
  engine.requests.cancel(isSame);
  return true;
}
