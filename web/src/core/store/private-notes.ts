// What programs say to this user alone, on this page, until it is dismissed.
// Tests: test/core/store/private-notes.test.ts

import { signal } from "@preact/signals";

import type { Block, Ephemeral } from "../../generated/api.ts";
import type { RoomId, Seq } from "../protocol/event.ts";

export interface PrivateNote {
  id: string;
  room: RoomId;
  /** The first message of the thread that it belongs to. */
  thread: Seq | undefined;
  /** The program. */
  name: string;
  emoji?: string;
  body: string;
  blocks?: readonly Block[];
  /** Goes with a click on one of its controls. */
  proof?: string;
  /** Why it is private, although it was meant for everyone. */
  reason?: string | undefined;
}

export const NOTES_MAX = 10;

export const private_notes = signal<readonly PrivateNote[]>([]);

/** A note with a known id replaces the old one where that stands. */
export function addNote(note: PrivateNote): void {
  const notes = private_notes.value;
  private_notes.value = notes.some(({ id }) => id === note.id)
    ? notes.map((old) => (old.id === note.id ? { ...note, thread: note.thread ?? old.thread } : old))
    : [...notes, note].slice(-NOTES_MAX);
}

export function dismissNote(id: string): void {
  private_notes.value = private_notes.value.filter((note) => note.id !== id);
}

/** `more`: what only the page knows, such as the thread in which a command was written. */
export function showEphemeral(message: Ephemeral, more?: Pick<PrivateNote, "thread" | "reason">): void {
  if (message.body === "") dismissNote(message.id);
  else addNote({ ...message, name: message.author.name, thread: message.reply_to, ...more });
}
