// Keeps the history on the device in step with the rooms of this browser tab. All tabs write to the same
// storage, so each save reads it first. Tests: test/core/sync/device-history.test.ts

import type { UserId } from "../../generated/api.ts";
import type { RoomId } from "../protocol/event.ts";
import {
  type ClusterIdentity,
  FORMAT,
  type HistoryIndex,
  type HistoryStorage,
  INDEX_KEY,
  type Records,
  readIndex,
  readRoom,
} from "./device-history.ts";
import { type PersonOf, updatedCopy } from "./room-copy.ts";
import type { RoomSync } from "./room-sync.ts";

/** Each stored room adds a replay to the start of a visit. */
export const COPY_ROOMS_MAX = 30;

export interface HistoryWriterOptions {
  storage: HistoryStorage;
  user: UserId;
  /** Undefined while this tab must not write, because it is not connected and its rooms may be outdated. */
  connectedTo(): ClusterIdentity | undefined;
  /** False until the team's setting is known. Until then, only the rooms that are already stored are updated. */
  mayAddRooms(): boolean;
  /** Undefined if the user is not a member. */
  room(id: RoomId): RoomSync | undefined;
  personOf: PersonOf;
}

export class HistoryWriter {
  /** The rooms that were opened since the last save, the latest first. */
  private opened: RoomId[] = [];
  /** What each room was last saved from, to skip unchanged rooms, and the people in its copy. */
  private readonly saved = new Map<RoomId, { source: readonly unknown[]; people: readonly UserId[] }>();

  constructor(private readonly options: HistoryWriterOptions) {}

  /** The people whose names are stored. */
  get people(): UserId[] {
    return [...this.saved.values()].flatMap(({ people }) => people);
  }

  roomOpened(room: RoomId): void {
    this.opened = [...new Set([room, ...this.opened])].slice(0, COPY_ROOMS_MAX);
  }

  /** Rejects if the storage fails. The caller must then delete the history, which may contain deleted text. */
  async save(): Promise<void> {
    const { storage, connectedTo } = this.options;
    if (connectedTo() === undefined) return;
    await storage("readwrite", async (records) => {
      const stored = await readIndex(records);
      const identity = connectedTo();
      if (identity === undefined) return;
      for (const id of this.updateIndex(records, stored, identity))
        await this.updateRoom(records, id, identity);
    });
  }

  /** Returns the rooms that stay, and deletes the others. */
  private updateIndex(
    records: Records,
    stored: HistoryIndex | undefined,
    { cluster, epoch }: ClusterIdentity,
  ) {
    const { user, room, mayAddRooms } = this.options;
    const isOwn = stored?.user === user && stored.cluster === cluster && stored.epoch === epoch;
    if (!isOwn) records.clear();
    const before = isOwn ? stored.rooms : [];
    const opened = mayAddRooms() ? this.opened.splice(0) : [];
    const rooms = [...new Set([...opened, ...before])]
      .filter((id) => room(id)?.is_system === false)
      .slice(0, COPY_ROOMS_MAX);
    for (const id of before) if (!rooms.includes(id)) records.delete(id);
    for (const id of this.saved.keys())
      if (!before.includes(id) || !rooms.includes(id)) this.saved.delete(id);
    if (rooms.join() !== before.join())
      records.put(
        INDEX_KEY,
        JSON.stringify({ format: FORMAT, user, cluster, epoch, rooms } satisfies HistoryIndex),
      );
    return rooms;
  }

  private async updateRoom(records: Records, id: RoomId, identity: ClusterIdentity): Promise<void> {
    const { personOf, connectedTo } = this.options;
    const room = this.options.room(id);
    if (room === undefined) return;
    // A log replaces its last piece whenever that changes, and the user cache does the same with a person.
    const sourceOf = (people: readonly UserId[]) => [
      room.log.pieces.at(-1),
      room.threadCopies,
      room.tallies,
      ...people.map(personOf),
    ];
    const known = this.saved.get(id);
    if (known !== undefined && sourceOf(known.people).every((part, at) => part === known.source[at])) return;
    const stored = await readRoom(records, id);
    if (connectedTo()?.epoch !== identity.epoch) return;
    const copy = updatedCopy(stored, room, personOf);
    if (copy === undefined) records.delete(id);
    else if (copy !== stored) records.put(id, JSON.stringify(copy));
    const people = copy?.people.map((person) => person.id) ?? [];
    this.saved.set(id, { source: sourceOf(people), people });
  }
}
