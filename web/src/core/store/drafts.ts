// Unsent texts, kept in localStorage until they are sent or deleted.
//
// Each tab keeps the text that is typed in it. A tab that opens a place with a text of another tab
// shows that text, and may change it. The other tab then follows as long as the text still contains
// what was typed there; otherwise it stores its own text under a further key:
//
//     draft.12            the first text for room 12, also written by earlier versions of the page
//     draft.12~mjd2k1x7   the text of another tab for the same room
//
// Tests: test/core/store/drafts.test.ts

import { computed, type Signal, signal } from "@preact/signals";

import type { RoomId } from "../protocol/event.ts";

/** A room, or `ROOM.SEQ.edit` or `ROOM.SEQ.reply` for a message. */
export type Place = RoomId | string;

/** Stored for a moment, so that other tabs remove the text as well. Deleting it removes the key. */
const SENT = "";

/** The part of `localStorage` and `sessionStorage` that is used. */
export type TextStorage = Pick<
  Storage,
  "getItem" | "setItem" | "removeItem" | "key" | "length"
>;

export interface DraftsOptions {
  storage: TextStorage;
  /** Survives a reload of the tab. */
  tab_storage: TextStorage;
  prefix: string;
}

export class Drafts {
  private readonly options: DraftsOptions;
  private readonly keys: Signal<readonly string[]>;
  private readonly drafts = new Map<string, Draft>();

  constructor(options: DraftsOptions) {
    this.options = options;
    this.keys = signal(this.storedKeys());
  }

  /** The number of texts, for the question before they are deleted. */
  readonly count = computed(() => this.keys.value.length);

  /** The rooms with an unsent message or reply. */
  readonly rooms = computed<ReadonlySet<RoomId>>(
    () =>
      new Set(
        this.keys.value
          .map((key) => key.slice(this.options.prefix.length))
          .filter((place) => !place.includes("edit"))
          .map((place) => Number.parseInt(place)),
      ),
  );

  /** The messages with an unsent reply, as `ROOM.SEQ`. */
  readonly replies = computed<ReadonlySet<string>>(
    () => new Set(this.keys.value.flatMap((key) => /(\d+\.\d+)\.reply(?:~|$)/.exec(key)?.[1] ?? [])),
  );

  /** The text of a place. `original`: shown while there is no draft. */
  open(place: Place, original = ""): Draft {
    const base = `${this.options.prefix}${place}`;
    // Kept while the place is closed, so that the text is not lost when another tab replaces it.
    const draft = this.drafts.get(base) ?? new Draft(this, base);
    this.drafts.set(base, draft);
    draft.show(original);
    return draft;
  }

  /** The text that was typed in this tab before a reload, or else the latest one of a place. */
  find(base: string): { key: string; is_own: boolean } {
    const keys = this.storedKeys().filter((key) => key === base || key.startsWith(`${base}~`));
    const own = this.options.tab_storage.getItem(base);
    if (own !== null && keys.includes(own)) return { key: own, is_own: true };
    return { key: keys.at(-1) ?? base, is_own: false };
  }

  /** To be called for each `storage` event. */
  storageChanged(event: Record<"key" | "oldValue" | "newValue", string | null>): void {
    if (event.key?.startsWith(this.options.prefix) === false) return;
    if (event.key === null || !event.oldValue !== !event.newValue)
      this.keys.value = this.storedKeys();
    for (const draft of this.drafts.values()) {
      if (draft.key === event.key) draft.changedElsewhere(event.newValue);
    }
  }

  /** Deletes all texts, in other tabs too. */
  clear(): void {
    for (const key of this.storedKeys()) {
      this.options.storage.setItem(key, SENT);
      this.write(key, "");
    }
  }

  read(key: string): string {
    return this.options.storage.getItem(key) ?? "";
  }

  /** Returns the stored text: the old one if the browser refuses to store more. */
  write(key: string, text: string): string {
    const { storage } = this.options;
    try {
      if (text === "") storage.removeItem(key);
      else storage.setItem(key, text);
    } catch {
      // The quota is exceeded: the text is lost with the next reload.
    }
    if (this.keys.peek().includes(key) !== (text !== "")) this.keys.value = this.storedKeys();
    return this.read(key);
  }

  markSent(key: string): void {
    this.options.storage.setItem(key, SENT);
  }

  /** Shown again after a reload of this tab. Without a text nothing stays, because `base` names the room. */
  remember(base: string, key: string): void {
    if (this.read(key) === "") this.options.tab_storage.removeItem(base);
    else this.options.tab_storage.setItem(base, key);
  }

  private storedKeys(): string[] {
    const { storage, prefix } = this.options;
    const keys = Array.from({ length: storage.length }, (_, index) => storage.key(index) ?? "");
    return keys.filter((key) => key.startsWith(prefix) && this.read(key) !== "").sort();
  }
}

/** The text of one place. */
export class Draft {
  readonly text = signal("");
  key: string;
  private readonly drafts: Drafts;
  private readonly base: string;
  private original = "";
  /** The text under `key`, as this tab knows it. */
  private stored = "";
  /** What was typed in this tab: other tabs may extend it, but not replace it. */
  private typed = "";

  constructor(drafts: Drafts, base: string) {
    this.drafts = drafts;
    this.base = base;
    this.key = base;
  }

  show(original: string): void {
    if (this.stored !== "") return;
    const { key, is_own } = this.drafts.find(this.base);
    this.key = key;
    this.original = original;
    this.stored = this.drafts.read(key);
    this.typed = is_own ? this.stored : "";
    this.text.value = this.stored || original;
  }

  /** Whether no other tab has changed the stored text. */
  private get is_current(): boolean {
    return this.drafts.read(this.key) === this.stored;
  }

  /** The user changed the text. */
  write(text: string): void {
    this.text.value = text;
    this.store(text === this.original ? "" : text);
  }

  /** The user gave up the text. */
  discard(): void {
    this.write(this.original);
  }

  /** Shows the field as if there was no draft, which stays stored until `sent`. */
  reset(): void {
    this.text.value = this.original;
  }

  /** The text before `reset` was sent. Keeps what was typed since. */
  sent(): void {
    if (this.stored !== "" && this.is_current) {
      this.drafts.markSent(this.key);
      this.stored = SENT;
    }
    this.write(this.text.value);
  }

  changedElsewhere(value: string | null): void {
    // An empty field stays empty: a quick "ok" must not end up behind the text of another tab.
    if (this.stored === "") return;
    // This tab has written since.
    if (this.is_current) return;
    if (value !== SENT && !(value ?? "").includes(this.typed)) {
      this.store(this.stored);
      return;
    }
    this.stored = value ?? "";
    if (this.stored === "") this.typed = "";
    this.text.value = this.stored || this.original;
  }

  private store(text: string): void {
    // Another tab stored a text that this one has not shown.
    if (!this.is_current) this.key = furtherKey(this.base);
    this.typed = text;
    this.stored = this.drafts.write(this.key, text);
    this.drafts.remember(this.base, this.key);
  }
}

/** Sorted by time. */
function furtherKey(base: string): string {
  return `${base}~${Date.now().toString(36)}${Math.random().toString(36).slice(2, 6)}`;
}
