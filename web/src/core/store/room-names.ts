// Finds the room that `#name` meant when a text was written, among all rooms that the user may see.
// Tests: test/core/store/room-names.test.ts

import { signal } from "@preact/signals";

import type { RoomId, RoomKind, RoomNamesAnswer } from "../../generated/api.ts";
import { foldName } from "../text/fold.ts";
import { Loader, type LoaderOptions } from "./loader.ts";
import { BATCH_DELAY_MS } from "./user-cache.ts";

const NAMES_MAX = 50;
/** Proxies reject URLs above 8 kB. */
const URL_CHARS_MAX = 4_000;
/** All readers of a room show a text that is newer than this at once. */
const LIVE_MS = 10_000;

type Entry = RoomNamesAnswer["names"][number];

interface RoomNamesOptions extends LoaderOptions {
  fetch(names: string[]): Promise<readonly Entry[]>;
  /** Undefined if the user is not in the room. */
  joined(id: RoomId): { name: string; kind: RoomKind } | undefined;
  /** The time over which the readers of a new message spread their requests. */
  spreadMs(): number;
}

export class RoomNames {
  /** By folded name. `asOf`: the server has answered after this time of its own clock. */
  private readonly known = signal<ReadonlyMap<string, { entries: readonly Entry[]; asOf: number }>>(
    new Map(),
  );
  /** Each name with the time of the latest text that has it. It stays until it is answered. */
  private readonly wanted = new Map<string, number>();
  private readonly loader: Loader;

  constructor(private readonly options: RoomNamesOptions) {
    this.loader = new Loader(options, () => this.load());
  }

  /**
   * Loads an unknown name, and then renders the calling component again. `writtenMs`: when the text was last
   * changed, if that is known. `writtenIn`: the room of the message.
   */
  find(
    name: string,
    isPublic: boolean,
    writtenMs?: number,
    writtenIn?: RoomId,
  ): { room: RoomId; name: string } | undefined {
    const { joined } = this.options;
    const key = foldName(name);
    const known = this.known.value.get(key);
    const isPrivate = ({ room }: Entry) => joined(room)?.kind === "private";
    const entries = (known?.entries ?? []).filter((entry) => !isPublic || !isPrivate(entry));
    const current = entries.filter((entry) => entry.until_ms === undefined);
    // A newer text may mean a newer room, unless the name is a ticket's number or still that of a joined room
    // that no other room could take precedence over.
    const isSettled = () =>
      /^\d+$/.test(key) ||
      current.some(
        (entry) =>
          (entry.room === writtenIn || !isPrivate(entry)) && foldName(joined(entry.room)?.name ?? "") === key,
      );
    if (known === undefined || ((writtenMs ?? 0) > known.asOf && !isSettled()))
      this.want(key, writtenMs ?? 0);

    const former = entries
      .filter((entry) => entry.until_ms !== undefined)
      .sort((a, b) => (a.until_ms ?? 0) - (b.until_ms ?? 0));
    const then = former.filter(({ until_ms = 0 }) => until_ms > (writtenMs ?? Infinity));
    const candidates = [...then, ...current];
    const found =
      candidates.find((entry) => entry.room === writtenIn && isPrivate(entry)) ??
      // The author may not be in the reader's private room, or even know of it.
      candidates.find((entry) => !isPrivate(entry)) ??
      then[0] ??
      // A name that several private rooms share links to none of them.
      (current.length > 1 ? undefined : (current[0] ?? former.at(-1)));
    return found && { room: found.room, name: joined(found.room)?.name ?? found.current_name };
  }

  /** The names that are shown are loaded again. */
  forget(): void {
    this.known.value = new Map();
  }

  stop(): void {
    this.loader.stop();
  }

  private want(key: string, writtenMs: number): void {
    const { clock, random, spreadMs } = this.options;
    if (this.wanted.size === 0) {
      const spread = clock.now() - writtenMs < LIVE_MS ? random() * spreadMs() : 0;
      clock.after(BATCH_DELAY_MS + spread, () => void this.loader.load());
    }
    this.wanted.set(key, Math.max(writtenMs, this.wanted.get(key) ?? 0));
  }

  private async load(): Promise<void> {
    while (this.wanted.size > 0) {
      let chars = 0;
      const asked = [...this.wanted].slice(0, NAMES_MAX).filter(([key]) => {
        chars += encodeURIComponent(key).length;
        return chars <= URL_CHARS_MAX;
      });
      const entries = await this.options.fetch(asked.map(([key]) => key));
      const known = new Map(this.known.peek());
      for (const [key, asOf] of asked) {
        known.set(key, { entries: entries.filter(({ name }) => name === key), asOf });
        if (this.wanted.get(key) === asOf) this.wanted.delete(key);
      }
      this.known.value = known;
    }
  }
}
