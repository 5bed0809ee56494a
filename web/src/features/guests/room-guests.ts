// The active guests of a room. They are requested once. After that, the room's events and the user cache keep them
// current, and only what those cannot tell takes another request. Tests: test/features/guests/room-guests.test.ts

import { computed, effect, signal, untracked } from "@preact/signals";

import type { Cancel } from "../../core/clock/clock.ts";
import type { Seq } from "../../core/protocol/event.ts";
import { Loader, type LoaderOptions } from "../../core/store/loader.ts";
import { movement } from "../../core/store/room-members.ts";
import type { UserCache } from "../../core/store/user-cache.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { PersonEntry, UserId } from "../../generated/api.ts";

/** The readers of a room spread a repeated request over this time per member. All changes until then share it. */
const SPREAD_MS_PER_MEMBER = 100;
const SPREAD_MS_MAX = 30_000;

interface RoomGuestsOptions extends LoaderOptions {
  room: Pick<RoomSync, "head" | "log" | "members">;
  userCache: UserCache;
  fetch(): Promise<UserId[]>;
}

/** With what the web app knew when it sent the request. */
interface Answer {
  ids: readonly UserId[];
  seq: Seq;
  people: ReadonlyMap<UserId, PersonEntry>;
  pageVersion: number;
}

export function isActiveGuest(person: PersonEntry | undefined): boolean {
  return person?.role === "guest" && person.active;
}

/** The authors of the loaded events who have not left. Offline, the device knows no other members. */
function seenMembers({ log }: Pick<RoomSync, "log">): UserId[] {
  const isMember = new Map<UserId, boolean>();
  for (const piece of log.pieces)
    for (const event of piece.kind === "loaded" ? piece.events : []) {
      const moved = movement(event);
      if (moved !== undefined || !isMember.has(event.author.id))
        isMember.set(event.author.id, moved !== "went");
    }
  return [...isMember].filter(([, isIn]) => isIn).map(([id]) => id);
}

export class RoomGuests {
  private readonly answer = signal<Answer | undefined>(undefined);
  private readonly state = computed(() => this.derive());
  /** A text, so that a message which changes nothing renders nothing. */
  private readonly key = computed(() => this.state.value.ids.join());
  private followers = 0;
  private stop: Cancel | undefined;

  constructor(private readonly options: RoomGuestsOptions) {}

  get ids(): readonly UserId[] {
    void this.key.value;
    return this.state.peek().ids;
  }

  /** Sends the necessary requests until the returned function is called. */
  follow(): Cancel {
    if (this.followers++ === 0) this.stop = this.start();
    return () => {
      if (--this.followers === 0) this.stop?.();
    };
  }

  private start(): Cancel {
    const { clock, random, room } = this.options;
    /** Set until the answer has arrived. */
    let cancel: Cancel | undefined;
    const loader = new Loader(this.options, async () => {
      const answer = this.state.peek().isOutdated ? await this.load() : undefined;
      cancel = undefined;
      if (answer !== undefined) this.answer.value = answer;
    });
    let isOpening = true;
    const stop = effect(() => {
      if (!this.state.value.isOutdated || cancel !== undefined) return;
      const isRepeated = !isOpening && this.answer.peek() !== undefined;
      const spreadMs = untracked(() => Math.min(room.members * SPREAD_MS_PER_MEMBER, SPREAD_MS_MAX));
      cancel = clock.after(isRepeated ? random() * spreadMs : 0, () => void loader.load());
    });
    isOpening = false;
    return () => {
      stop();
      cancel?.();
      loader.stop();
    };
  }

  private async load(): Promise<Answer> {
    const { room, userCache, fetch } = this.options;
    const known = { seq: room.head, people: userCache.byId.peek(), pageVersion: userCache.pageVersion };
    const hasGuests = userCache.isPartial.peek() || [...known.people.values()].some(isActiveGuest);
    const ids = hasGuests ? await fetch() : [];
    await userCache.require(ids);
    return { ...known, ids };
  }

  private derive(): { ids: UserId[]; isOutdated: boolean } {
    const { room, userCache } = this.options;
    const [answer, people, isPartial] = [this.answer.value, userCache.byId.value, userCache.isPartial.value];
    if (answer === undefined) {
      const ids = seenMembers(room).filter((id) => isActiveGuest(people.get(id)));
      return { ids, isOutdated: userCache.isLoaded };
    }
    // A large team loads its first page again if it has missed changes.
    let isOutdated = isPartial && userCache.pageVersion !== answer.pageVersion;
    const isMember = new Map(answer.ids.map((id) => [id, true]));
    const { log } = room;
    for (let seq = answer.seq + 1; seq <= log.last; seq++) {
      const event = log.find(seq);
      if (event === undefined) isOutdated = true;
      else if (movement(event) !== undefined) isMember.set(event.author.id, movement(event) === "came");
      // A guest joins on their own only by signing up, and the user cache hears of every new account.
      isOutdated ||= event?.kind === "added" && isPartial && !people.has(event.author.id);
    }
    const ids = [...isMember].filter(([id, isIn]) => isIn && isActiveGuest(people.get(id))).map(([id]) => id);
    // A member may have become a guest, or a guest active again. A new account enters with an event, but only a small
    // team can tell it from one that was not loaded.
    for (const [id, person] of people === answer.people ? [] : people) {
      const before = answer.people.get(id);
      isOutdated ||=
        isActiveGuest(person) && !isMember.has(id) && (before ? !isActiveGuest(before) : isPartial);
    }
    return { ids, isOutdated };
  }
}
