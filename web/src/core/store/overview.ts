// What depends on all rooms: the sections of the sidebar, and the totals for the title and the icons.

import { computed, type ReadonlySignal, untracked } from "@preact/signals";

import type { RoomSync } from "../sync/room-sync.ts";
import { isUnread } from "../sync/unread.ts";
import { foldQuiet, type Section, type SectionRoom } from "./sections.ts";
import type { Workspace } from "./workspace.ts";

export interface Entry extends SectionRoom {
  room: RoomSync;
  /** For sorting. */
  name: string;
}

export interface Overview {
  favourites: Section<Entry>;
  /** The user's own sections. */
  own: (Section<Entry> & { name: string })[];
  rooms: Section<Entry>;
  direct: Section<Entry>;
  /** Rooms and followed threads with unread messages. */
  unreadConversations: number;
  unreadThreads: number;
  /** The part of `alerts` that is in threads. */
  threadAlerts: number;
  /** In rooms that are not direct, and in their threads. */
  mentions: number;
  /** Mentions and direct messages. */
  alerts: number;
}

/** Reads the rooms untracked: with thousands of them, one subscription each would be too slow. */
export function overviewOf(workspace: Workspace): ReadonlySignal<Overview> {
  const names = new Intl.Collator();
  // As a text, so that the progress of other messages does not go through all rooms.
  const failedRooms = computed(() =>
    workspace.outbox.value.flatMap(({ progress, stored }) => (progress === "failed" ? [stored.room] : [])).join(),
  );
  return computed(() => {
    workspace.changes.value;
    workspace.people.value;
    const rooms = workspace.rooms.value;
    const failed = new Set(failedRooms.value.split(",").filter(Boolean).map(Number));
    const sections = workspace.sections.value;
    const drafts = workspace.storage.drafts.rooms.value;
    const threads = workspace.threads.value?.unread.value ?? [];
    return untracked(() => {
      const favourites: Entry[] = [];
      const own = sections.map(({ name }) => ({ name, shown: [] as Entry[], quiet: [] }));
      const placed = new Map(sections.flatMap((one, index) => one.rooms.map((id) => [id, own[index]?.shown])));
      const others: Entry[] = [];
      const direct: Entry[] = [];
      let unreadConversations = threads.length;
      let mentions = 0;
      let alerts = 0;
      for (const thread of threads) {
        alerts += thread.mentions;
        if (thread.room.kind !== "direct") mentions += thread.mentions;
      }
      const threadAlerts = alerts;
      for (const room of rooms) {
        // The cluster room is behind the status of the servers.
        if (room.is_system) continue;
        // The user must not overlook a message that was not sent.
        if (room.hidden && !failed.has(room.id)) continue;
        const unread = workspace.unread(room);
        const entry = {
          room,
          name: workspace.nameOf(room, false),
          is_unread: isUnread(unread),
          needs_attention: failed.has(room.id) || drafts.has(room.id),
          latest_ms: workspace.latestIn(room),
        };
        // With notifications for all messages, `unread` counts each of them as a mention.
        const roomAlerts =
          room.level === "all" ? workspace.engine.reads.unread(room).mentions : unread.mentions;
        alerts += roomAlerts;
        if (room.kind !== "direct") mentions += roomAlerts;
        if (entry.is_unread) unreadConversations += 1;
        const section = placed.get(room.id) ?? (room.kind === "direct" ? direct : others);
        (room.favourite ? favourites : section).push(entry);
      }
      for (const entries of [direct, ...own.map(({ shown }) => shown)])
        entries.sort((a, b) => names.compare(a.name, b.name));
      const now_ms = Date.now();
      return {
        favourites: { shown: favourites, quiet: [] },
        own,
        rooms: foldQuiet(others, now_ms),
        direct: foldQuiet(direct, now_ms),
        unreadConversations,
        unreadThreads: threads.length,
        threadAlerts,
        mentions,
        alerts,
      };
    });
  });
}

/** The rooms in the order of the sidebar. */
export function inSidebar({ favourites, own, rooms, direct }: Overview): RoomSync[] {
  return [favourites, ...own, rooms, direct].flatMap(({ shown }) => shown.map(({ room }) => room));
}

export function unreadRooms({ favourites, own, rooms, direct }: Overview): RoomSync[] {
  return [favourites, ...own, rooms, direct].flatMap(({ shown }) =>
    shown.flatMap((entry) => (entry.is_unread ? [entry.room] : [])),
  );
}
