// The user's saved messages, reminders and scheduled messages, kept in step with the server. Loaded on
// demand.

import { batch, computed, type ReadonlySignal, signal, untracked } from "@preact/signals";

import type { LaterAnswer, MessageReference } from "../../generated/api.ts";
import { lists } from "./http.ts";
import { backoffMs } from "../../core/socket/backoff.ts";
import { changesOf, isExpired } from "../../core/sync/current-message.ts";
import type { RoomId, Seq } from "../../core/protocol/event.ts";
import { retryMsOf } from "../../core/protocol/history.ts";
import { loadedLater } from "./loaded-store.ts";
import type { Workspace } from "../../core/store/workspace.ts";

export function laterOf(workspace: Workspace): Later {
  const loaded = loadedLater(workspace);
  const later = loaded.peek() ?? new Later(workspace);
  loaded.value = later;
  return later;
}

export class Later {
  /** Undefined until they are loaded. The page works without them. */
  readonly lists = signal<LaterAnswer | undefined>(undefined);
  /** Why the latest read has failed. */
  readonly error = signal<unknown>(undefined);
  /** Whether `lists` was read with the messages that it refers to. */
  readonly hasMessages = signal(false);
  /** Without the messages that were deleted since the read, of which the server sends no user event. */
  readonly saved: ReadonlySignal<readonly MessageReference[]>;

  private readonly workspace: Workspace;
  private readonly savedKeys: ReadonlySignal<ReadonlySet<string>>;
  private wantsMessages = false;
  private reading: Promise<void> | undefined;
  private isOutdated = false;
  private failures = 0;
  private retry: ReturnType<typeof setTimeout> | undefined;

  constructor(workspace: Workspace) {
    this.workspace = workspace;
    let saved: readonly MessageReference[] = [];
    this.saved = computed(() => {
      void workspace.changes.value;
      const all = this.lists.value?.saved ?? [];
      const left = untracked(() => withoutDeleted(workspace, all));
      if (left.length !== saved.length || left.some((one, index) => one !== saved[index])) saved = left;
      return saved;
    });
    // Every message row depends on the set. The text in between renews it only if it differs.
    const keys = computed(() => this.saved.value.map(({ room, seq }) => `${room}/${seq}`).join());
    this.savedKeys = computed(() => new Set(keys.value.split(",")));

    workspace.engine.watchUser((frame) => {
      if (frame.t === "uev" && frame.later === true) void this.reload();
    });
    // User events are not replayed, and joining or leaving a room changes the lists without one.
    const connectedRooms = computed(() =>
      workspace.status.value.kind === "ready" ? workspace.rooms.value.map(({ id }) => id).join() : undefined,
    );
    let readFor: string | undefined;
    connectedRooms.subscribe((rooms) => {
      if (rooms === undefined) return;
      if (rooms !== readFor || workspace.engine.hasMissedUserEvents || this.failures > 0) void this.reload();
      readFor = rooms;
    });
  }

  isSaved(room: RoomId, seq: Seq): boolean {
    return this.savedKeys.value.has(`${room}/${seq}`);
  }

  /** Reads the lists with their messages until the returned function is called. */
  watchMessages(): () => void {
    this.wantsMessages = true;
    void this.reload();
    return () => {
      this.wantsMessages = false;
    };
  }

  /** Resolves after a read that began after this call, even if it failed. One read runs at a time. */
  reload(): Promise<void> {
    this.isOutdated = true;
    this.reading ??= this.readUntilCurrent();
    return this.reading;
  }

  private async readUntilCurrent(): Promise<void> {
    while (this.isOutdated) {
      this.isOutdated = false;
      await this.read();
    }
    this.reading = undefined;
  }

  private async read(): Promise<void> {
    clearTimeout(this.retry);
    const { wantsMessages, workspace } = this;
    try {
      const answer = await lists(wantsMessages, workspace.engine.seen_slot);
      this.failures = 0;
      batch(() => {
        this.lists.value = answer;
        this.hasMessages.value = wantsMessages;
        this.error.value = undefined;
      });
    } catch (error) {
      this.error.value = error;
      this.failures += 1;
      const again = () => workspace.status.peek().kind === "ready" && void this.reload();
      this.retry = setTimeout(again, backoffMs(this.failures, Math.random, retryMsOf(error)));
    }
  }
}

function withoutDeleted(workspace: Workspace, all: readonly MessageReference[]): MessageReference[] {
  return all.filter(({ room, seq }) => {
    const pieces = workspace.room(room)?.log.pieces;
    if (pieces === undefined) return false;
    const changes = changesOf(pieces);
    return !isExpired({ seq }, changes) && changes.get(seq)?.some(({ kind }) => kind === "deleted") !== true;
  });
}
