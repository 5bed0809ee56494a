// The people of the team, kept up to date by the frame `changed` (docs/protocol.md, section 2.10).
// Tests: test/store/directory.test.ts

import { computed, signal } from "@preact/signals";

import type { Cancel, Clock, Random } from "../clock/clock.ts";
import type { PersonEntry, UserId } from "../generated/api.ts";

/** The lists are loaded after one to two times this, so that the pages of a gateway do not all ask at once. */
export const RELOAD_DELAY_MS = 1_000;

/** `kinds`: the lists that have changed; undefined if all of them may have. */
type Listener = (kinds?: readonly string[]) => void;

interface DirectoryOptions {
  clock: Clock;
  random: Random;
  /** The answer must include every change that the page has received. */
  fetch(): Promise<readonly PersonEntry[]>;
}

export class Directory {
  /** Empty until it is loaded. */
  readonly people = signal<readonly PersonEntry[]>([]);
  readonly byId = computed(() => new Map(this.people.value.map((person) => [person.id, person])));

  private readonly options: DirectoryOptions;
  private readonly listeners = new Set<Listener>();
  /** For each load in flight, oldest first: the entries that have arrived since its request. */
  private loads: PersonEntry[][] = [];
  private expected: UserId[] = [];
  private isOutdated = false;
  private cancelReload: Cancel | undefined;

  constructor(options: DirectoryOptions) {
    this.options = options;
  }

  /** If the request fails, the old list stays. */
  async load(): Promise<void> {
    const newer: PersonEntry[] = [];
    this.loads.push(newer);
    const people = await this.options.fetch().catch(() => undefined);
    const place = this.loads.indexOf(newer);
    // A later load has been answered first.
    if (place < 0) return;
    if (people === undefined) this.loads.splice(place, 1);
    else {
      this.loads.splice(0, place + 1);
      this.show([...people, ...newer]);
    }
  }

  /** Ignores kinds of `reload` that nobody listens for. */
  changed({ people = [], reload = [] }: { people?: readonly PersonEntry[]; reload?: readonly string[] }): void {
    if (reload.includes("people")) void this.load();
    if (people.length > 0) {
      for (const newer of this.loads) newer.push(...people);
      this.show([...this.people.peek(), ...people]);
    }
    for (const listener of this.listeners) listener(people.length > 0 ? ["people", ...reload] : reload);
  }

  /**
   * Loads the list soon, unless these users are in it by then. A gateway of an older version reports
   * no new accounts, and a guest is not told about those who join a room.
   */
  expect(users: readonly UserId[]): void {
    const unknown = users.filter((id) => !this.byId.peek().has(id));
    this.expected.push(...unknown);
    if (unknown.length > 0) this.reloadSoon();
  }

  /** Has all lists loaded soon: changes were missed, or the user may see other people than before. */
  outdate(): void {
    this.isOutdated = true;
    this.reloadSoon();
  }

  onChange(listener: Listener): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  stop(): void {
    this.cancelReload?.();
    this.listeners.clear();
  }

  private reloadSoon(): void {
    const { clock, random } = this.options;
    this.cancelReload ??= clock.after(RELOAD_DELAY_MS * (1 + random()), () => {
      const { isOutdated, expected } = this;
      this.cancelReload = undefined;
      this.isOutdated = false;
      this.expected = [];
      if (isOutdated || expected.some((id) => !this.byId.peek().has(id))) void this.load();
      if (isOutdated) for (const listener of this.listeners) listener();
    });
  }

  /** Of two entries of a person, the later one counts. */
  private show(entries: readonly PersonEntry[]): void {
    this.people.value = [...new Map(entries.map((person) => [person.id, person])).values()].sort((a, b) => a.id - b.id);
  }
}
