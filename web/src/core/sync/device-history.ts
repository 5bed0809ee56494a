// The recent history that a device keeps between visits: its format, and reading it at startup.
// history-writer.ts writes it. Tests: test/core/sync/device-history.test.ts

import type { PersonEntry, PollResult, UserId } from "../../generated/api.ts";
import type { MessageEvent, RoomEvent, RoomId, Seq } from "../protocol/event.ts";
import { isRun } from "./room-log.ts";

/** History in any other format is discarded, because the server has all of it. */
export const FORMAT = 1;
export const INDEX_KEY = "index";

/** One transaction. Each value is JSON: the index, or a `RoomCopy` under the id of its room. */
export interface Records {
  get(key: RoomId | typeof INDEX_KEY): Promise<unknown>;
  put(key: RoomId | typeof INDEX_KEY, json: string): void;
  delete(key: RoomId): void;
  clear(): void;
}

/** Runs `use` in a transaction, and resolves once that has committed. */
export type HistoryStorage = <Result>(
  mode: "readonly" | "readwrite",
  use: (records: Records) => Promise<Result>,
) => Promise<Result>;

/** After a restore from a backup, the same `seq` can name another event. One of these fields then differs. */
export interface ClusterIdentity {
  cluster: string;
  epoch: number;
}

export interface HistoryIndex extends ClusterIdentity {
  format: number;
  user: UserId;
  /** The most recently opened room first. */
  rooms: RoomId[];
}

/** The first message of a thread, followed by its newest replies. */
export type ThreadCopy = readonly [MessageEvent, ...MessageEvent[]];

/** A poll's result without anyone's choices, so that a device reveals no anonymous vote. */
export type PollTally = Pick<PollResult, "counts" | "voters" | "closed_ms" | "head">;

export interface RoomCopy {
  /** The room's newest events, without a gap. A replay continues after the last one. */
  events: readonly RoomEvent[];
  /** They include every change that is older than `events`. The most recently opened thread first. */
  threads: readonly ThreadCopy[];
  /** The people in `events` and `threads`, for their names and avatars. */
  people: readonly PersonEntry[];
  /** The last results that were shown, by message. The events of a poll do not contain its votes. */
  tallies?: Readonly<Record<Seq, PollTally>>;
}

export interface DeviceHistory extends ClusterIdentity {
  rooms: ReadonlyMap<RoomId, RoomCopy>;
}

/** Undefined if nothing usable is stored for this user. */
export function loadHistory(storage: HistoryStorage, user: UserId): Promise<DeviceHistory | undefined> {
  return storage("readonly", async (records) => {
    const index = await readIndex(records);
    if (index?.user !== user) return undefined;
    const rooms = new Map<RoomId, RoomCopy>();
    await Promise.all(
      index.rooms.map(async (id) => {
        const copy = await readRoom(records, id);
        if (copy !== undefined) rooms.set(id, copy);
      }),
    );
    return rooms.size === 0 ? undefined : { cluster: index.cluster, epoch: index.epoch, rooms };
  }).catch(() => undefined);
}

export async function readIndex(records: Records): Promise<HistoryIndex | undefined> {
  return parsed<HistoryIndex>(
    await records.get(INDEX_KEY),
    ({ format, rooms }) => format === FORMAT && rooms.every(Number.isInteger),
  );
}

export async function readRoom(records: Records, room: RoomId): Promise<RoomCopy | undefined> {
  return parsed<RoomCopy>(
    await records.get(room),
    ({ events, threads, people }) =>
      events.length > 0 &&
      isRun(events) &&
      events.every(isEvent) &&
      threads.every((thread) => thread.length > 0 && thread.every(isEvent)) &&
      people.every(({ name }) => typeof name === "string"),
  );
}

function isEvent(event: RoomEvent): boolean {
  const hasText = (event.kind !== "message" && event.kind !== "edited") || typeof event.body === "string";
  const numbers = [event.seq, event.slot, event.ts, event.author.id];
  return hasText && event.seq > 0 && numbers.every(Number.isInteger) && typeof event.author.name === "string";
}

/** A missing or corrupt record is undefined. */
function parsed<Value>(json: unknown, isValid: (value: Value) => boolean): Value | undefined {
  try {
    const value = JSON.parse(json as string) as Value;
    return isValid(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
