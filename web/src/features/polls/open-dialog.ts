// Opens the dialog that creates a poll.

import { signal } from "@preact/signals";

import type { RoomId, Seq } from "../../core/protocol/event.ts";
import { openDialog } from "../../ui/navigation/view-state.ts";

export interface PollTarget {
  room: RoomId;
  /** The first message of the thread that gets the poll. */
  thread?: Seq | undefined;
  question?: string;
}

export const pollTarget = signal<PollTarget | undefined>(undefined);

export function openPollDialog(target: PollTarget): void {
  pollTarget.value = target;
  openDialog("new-poll");
}
