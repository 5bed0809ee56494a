// The people of the team, kept up to date by the frame `changed` (docs/protocol.md, section 2.10). A team
// that fits into one page is loaded whole. Of a larger one, the user cache has the first page and the people
// who were shown or searched for. Tests: test/core/store/user-cache.test.ts

import { batch, computed, signal } from "@preact/signals";

import type { Cancel } from "../clock/clock.ts";
import type { PersonEntry, UserId } from "../../generated/api.ts";
import { IDS_MAX, LIST_PAGE, type ListPage, type ListQuery } from "../http/api.ts";
import { Loader, type LoaderOptions } from "./loader.ts";

/** The lists are loaded after one to two times this, so that the clients of a gateway do not all ask at once. */
export const RELOAD_DELAY_MS = 1_000;
/** The clients of a large team spread their reloads over this time. */
export const LARGE_RELOAD_MS_MAX = 20_000;
/** Collects the unknown people of one screen into one request. */
export const BATCH_DELAY_MS = 20;
/** A message with more mentions has them from `@here` or a group, and its text does not name them. */
const NAMED_MENTIONS_MAX = 20;

/** The first page of a large team only fills lists until the user searches. */
const LARGE_TEAM_PAGE = 20;

const ALL_LISTS = ["people", "groups", "emoji", "settings"];

/** `kinds`: the lists that have changed. */
type Listener = (kinds: readonly string[]) => void;

interface UserCacheOptions extends LoaderOptions {
  /** The answer must include every change that the web app has received. */
  fetch(query: ListQuery): Promise<ListPage<PersonEntry>>;
  /** The number of people whom the user can see, if it is known. */
  size?(): number | undefined;
}

export function namedMentions(mentions: readonly UserId[]): readonly UserId[] {
  return mentions.length <= NAMED_MENTIONS_MAX ? mentions : [];
}

export class UserCache {
  readonly byId = signal<ReadonlyMap<UserId, PersonEntry>>(new Map());
  /** Ordered by id, without outdated entries. Empty until the first page is loaded. */
  readonly people = computed<readonly PersonEntry[]>(() =>
    [...this.byId.value.values()]
      .filter(({ id }) => this.versions.has(id) && !this.lacks(id))
      .sort((a, b) => a.id - b.id),
  );
  /** Whether the team has more people than one page. */
  readonly isPartial = signal(false);
  /** Whether the listeners were told to load their lists for the first time. */
  hasStarted = false;
  /** The version of the first page. Older entries are loaded again when they are shown. */
  pageVersion = 0;

  private readonly options: UserCacheOptions;
  private readonly listeners = new Set<Listener>();
  private readonly pageLoader: Loader;
  private readonly idLoader: Loader;
  /** Numbers the requests and frames, so that a slow answer replaces nothing newer. */
  private version = 0;
  /** The version of each entry, and of each id that the server did not return. */
  private readonly versions = new Map<UserId, number>();
  private readonly wanted = new Set<UserId>();
  private readonly postponed = new Set<UserId>();
  private readonly expected = new Set<UserId>();
  private readonly outdated = new Set<string>();
  private cancelReload: Cancel | undefined;

  constructor(options: UserCacheOptions) {
    this.options = options;
    this.pageLoader = new Loader(options, () => this.loadFirstPage());
    this.idLoader = new Loader(options, () => this.loadWanted());
  }

  get isLoaded(): boolean {
    return this.pageVersion > 0;
  }

  /** Shows the people of the history on the device. They have no version, so any answer replaces them. */
  restore(people: readonly PersonEntry[]): void {
    this.byId.value = new Map(people.map((person) => [person.id, person]));
  }

  /** Loads the first page. If the request fails, the old list stays until a retry succeeds. */
  load(): Promise<void> {
    return this.pageLoader.load();
  }

  /** For a person who is shown: loads a missing entry, and then renders the calling component again. */
  get(id: UserId): PersonEntry | undefined {
    if (this.lacks(id) && !this.postponed.has(id)) {
      if (this.wanted.size === 0) this.options.clock.after(BATCH_DELAY_MS, () => void this.idLoader.load());
      this.wanted.add(id);
    }
    return this.byId.value.get(id);
  }

  /** Loads the people of a new message at a random time, because all readers of the room show them at once. */
  spread(author: UserId, mentions: readonly UserId[], withinMs: number): void {
    const users = [author, ...namedMentions(mentions)].filter((id) => this.lacks(id));
    if (users.length === 0) return;
    for (const id of users) this.postponed.add(id);
    this.options.clock.after(this.options.random() * withinMs, () => {
      for (const id of users) if (this.postponed.delete(id)) this.get(id);
    });
  }

  /** Loads the missing ones of these people at once. Rejects with `RequestFailed`. */
  async require(users: readonly UserId[]): Promise<void> {
    const missing = [...new Set(users)].filter((id) => this.lacks(id));
    while (missing.length > 0) await this.find({ ids: missing.splice(0, IDS_MAX) });
  }

  /** Adds the answer to the user cache. Rejects with `RequestFailed`. */
  async find(query: ListQuery): Promise<ListPage<PersonEntry>> {
    const version = ++this.version;
    const page = await this.options.fetch(query);
    this.merge(version, page.items, query.ids);
    return page;
  }

  /** Ignores kinds of `reload` that nobody listens for. */
  changed({
    people = [],
    reload = [],
  }: {
    people?: readonly PersonEntry[];
    reload?: readonly string[];
  }): void {
    if (people.length > 0) this.merge(++this.version, people);
    if (reload.length === 0) return;
    if (this.hasStarted && this.isPartial.peek()) this.reloadSoon(reload);
    else this.reload(reload);
  }

  /**
   * Loads a small team soon, unless these users are in it by then. For guests, who get no `changed` frame
   * when someone joins one of their rooms.
   */
  expect(users: readonly UserId[]): void {
    if (this.isPartial.peek()) return;
    const unknown = users.filter((id) => !this.byId.peek().has(id));
    for (const id of unknown) this.expected.add(id);
    if (unknown.length > 0) this.reloadSoon([]);
  }

  /** Has all lists loaded soon: changes were missed, or the user may see other people than before. */
  outdate(): void {
    if (this.hasStarted) this.reloadSoon(ALL_LISTS);
    else this.reload(ALL_LISTS);
  }

  onChange(listener: Listener): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  stop(): void {
    this.cancelReload?.();
    this.pageLoader.stop();
    this.idLoader.stop();
    this.listeners.clear();
  }

  /** The id 0 stands for the cluster or for `@room`. */
  private lacks(id: UserId): boolean {
    return id > 0 && this.isPartial.peek() && (this.versions.get(id) ?? 0) < this.pageVersion;
  }

  private async loadFirstPage(): Promise<void> {
    const version = ++this.version;
    const limit = (this.options.size?.() ?? 0) > LIST_PAGE ? LARGE_TEAM_PAGE : LIST_PAGE;
    const { items, hasMore } = await this.options.fetch({ limit });
    if (version < this.pageVersion) return;
    this.pageVersion = version;
    batch(() => {
      this.isPartial.value = hasMore;
      this.merge(version, items, hasMore ? [] : [...this.byId.peek().keys()]);
    });
  }

  /** An id stays wanted until it is answered, so `get` starts no request during a back-off. */
  private async loadWanted(): Promise<void> {
    while (this.wanted.size > 0) {
      await this.require([...this.wanted]);
      for (const id of this.wanted) if (!this.lacks(id)) this.wanted.delete(id);
    }
  }

  private reload(kinds: readonly string[]): void {
    this.hasStarted = true;
    if (kinds.includes("people")) void this.load();
    for (const listener of this.listeners) listener(kinds);
  }

  private reloadSoon(kinds: readonly string[]): void {
    const { clock, random } = this.options;
    for (const kind of kinds) this.outdated.add(kind);
    const delay = this.isPartial.peek() ? LARGE_RELOAD_MS_MAX * random() : RELOAD_DELAY_MS * (1 + random());
    this.cancelReload ??= clock.after(delay, () => {
      if ([...this.expected].some((id) => !this.byId.peek().has(id))) this.outdated.add("people");
      const outdated = [...this.outdated];
      this.cancelReload = undefined;
      this.outdated.clear();
      this.expected.clear();
      if (outdated.length > 0) this.reload(outdated);
    });
  }

  /** `asked`: these people are removed unless `entries` has them. */
  private merge(version: number, entries: readonly PersonEntry[], asked: readonly UserId[] = []): void {
    const people = new Map(this.byId.peek());
    const found = new Map(entries.map((person) => [person.id, person]));
    for (const id of [...asked, ...found.keys()]) {
      if ((this.versions.get(id) ?? 0) >= version) continue;
      this.versions.set(id, version);
      const person = found.get(id);
      if (person === undefined) people.delete(id);
      else people.set(id, person);
    }
    this.byId.value = people;
  }
}
