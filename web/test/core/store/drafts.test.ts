// Nothing that was typed and not sent may vanish, whatever happens in other tabs.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import { type Draft, Drafts, type TextStorage } from "../../../src/core/store/drafts.ts";

const PREFIX = "chatterbox.account.1.draft.";

interface Change {
  key: string;
  oldValue: string | null;
  newValue: string | null;
}

class FakeStorage implements TextStorage {
  readonly texts = new Map<string, string>();
  private readonly changed: (change: Change) => void;

  constructor(texts: ReadonlyMap<string, string> = new Map(), changed = (_: Change) => {}) {
    this.texts = texts as Map<string, string>;
    this.changed = changed;
  }

  get length(): number {
    return this.texts.size;
  }

  key(index: number): string | null {
    return [...this.texts.keys()][index] ?? null;
  }

  getItem(key: string): string | null {
    return this.texts.get(key) ?? null;
  }

  setItem(key: string, newValue: string): void {
    const oldValue = this.getItem(key);
    this.texts.set(key, newValue);
    if (oldValue !== newValue) this.changed({ key, oldValue, newValue });
  }

  removeItem(key: string): void {
    const oldValue = this.getItem(key);
    this.texts.delete(key);
    if (oldValue !== null) this.changed({ key, oldValue, newValue: null });
  }
}

/** A browser with several tabs at the same room. */
class Browser {
  readonly texts = new Map<string, string>();
  private readonly tabs: Tab[] = [];

  open(): Tab {
    const tab: Tab = new Tab(
      new FakeStorage(this.texts, (change) => {
        for (const other of this.tabs) if (other !== tab) other.changes.push(change);
      }),
    );
    this.tabs.push(tab);
    return tab;
  }

  /** Delivers the `storage` events, which may cause further ones. */
  settle(): void {
    while (this.tabs.some((tab) => tab.changes.length > 0)) {
      for (const tab of this.tabs) tab.deliver();
    }
  }
}

class Tab {
  readonly changes: Change[] = [];
  drafts!: Drafts;
  draft!: Draft;
  private readonly storage: FakeStorage;
  private readonly tab_storage = new FakeStorage(new Map());

  constructor(storage: FakeStorage) {
    this.storage = storage;
    this.reload();
  }

  reload(): void {
    const { storage, tab_storage } = this;
    this.drafts = new Drafts({ storage, tab_storage, prefix: PREFIX });
    this.draft = this.drafts.open(12);
  }

  deliver(): void {
    for (const change of this.changes.splice(0)) this.drafts.storageChanged(change);
  }

  get text(): string {
    return this.draft.text.value;
  }

  send(): string {
    const text = this.text;
    this.draft.reset();
    this.draft.sent();
    return text;
  }
}

test("opens the drafts of earlier versions", () => {
  const browser = new Browser();
  browser.texts.set(`${PREFIX}12`, "since last week");
  browser.texts.set(`${PREFIX}13`, "");
  browser.texts.set("chatterbox.account.2.draft.14", "of another account");
  browser.texts.set(`${PREFIX}12.7.reply`, "a reply");
  browser.texts.set(`${PREFIX}12.8.edit`, "an edit");
  const tab = browser.open();
  assert.equal(tab.text, "since last week");
  assert.deepEqual([...tab.drafts.rooms.value], [12]);
  assert.deepEqual([...tab.drafts.replies.value], ["12.7"]);
  assert.equal(tab.drafts.count.value, 3);
});

test("keeps the text of each tab, also after a reload", () => {
  const browser = new Browser();
  const [first, second] = [browser.open(), browser.open()];
  first.draft.write("a long draft");
  browser.settle();
  assert.equal(second.text, "", "an open field does not fill itself");
  second.draft.write("ok");
  browser.settle();
  for (const tab of [first, second]) tab.reload();
  assert.deepEqual([first.text, second.text], ["a long draft", "ok"]);
  second.send();
  browser.settle();
  first.reload();
  assert.equal(first.text, "a long draft");
  assert.equal(first.drafts.count.value, 1);
});

test("continues a text in another tab, and clears it in both when it is sent", () => {
  const browser = new Browser();
  const first = browser.open();
  first.draft.write("See you");
  const second = browser.open();
  assert.equal(second.text, "See you");
  second.draft.write("See you at two");
  browser.settle();
  assert.equal(first.text, "See you at two");
  assert.equal(second.send(), "See you at two");
  browser.settle();
  assert.equal(first.text, "");
  assert.equal(browser.texts.size, 0);
});

test("keeps a text that is replaced in another tab", () => {
  const browser = new Browser();
  const first = browser.open();
  first.draft.write("a long draft");
  const second = browser.open();
  second.draft.write("ok");
  browser.settle();
  second.send();
  browser.settle();
  assert.equal(first.text, "a long draft");
  first.reload();
  assert.equal(first.text, "a long draft");
});

test("keeps a text that is replaced in another tab while its place is closed", () => {
  const browser = new Browser();
  const first = browser.open();
  first.draft.write("a long draft");
  first.drafts.open(13);
  const second = browser.open();
  second.draft.write("ok");
  browser.settle();
  assert.equal(first.drafts.open(12).text.value, "a long draft");
});

test("deletes the text of a closed tab when the user deletes it", () => {
  const browser = new Browser();
  browser.texts.set(`${PREFIX}12`, "from yesterday");
  const tab = browser.open();
  tab.draft.write("");
  assert.equal(browser.texts.size, 0);
});

test("keeps what is typed while a message is being stored", () => {
  const tab = new Browser().open();
  tab.draft.write("first");
  tab.draft.reset();
  tab.draft.write("second");
  tab.draft.sent();
  tab.reload();
  assert.equal(tab.text, "second");
});

test("shows the original text without a draft, and does not store it", () => {
  const browser = new Browser();
  const { drafts } = browser.open();
  const edit = drafts.open("12.34.edit", "original");
  assert.equal(edit.text.value, "original");
  edit.write("changed");
  assert.equal(drafts.open("12.34.edit", "original").text.value, "changed");
  assert.deepEqual([drafts.count.value, drafts.rooms.value.size], [1, 0]);
  edit.write("original");
  assert.equal(browser.texts.size, 0);
});

test("deletes all texts on sign-out, in all tabs", () => {
  const browser = new Browser();
  const [first, second] = [browser.open(), browser.open()];
  first.draft.write("one");
  second.draft.write("two");
  browser.settle();
  first.drafts.clear();
  browser.settle();
  assert.equal(second.text, "");
  assert.equal(browser.texts.size, 0);
  assert.equal(second.drafts.count.value, 0);
});

test("works when the browser stores no more", () => {
  const storage = new FakeStorage(new Map());
  storage.setItem = () => {
    throw new Error("quota");
  };
  const drafts = new Drafts({ storage, tab_storage: new FakeStorage(new Map()), prefix: PREFIX });
  const draft = drafts.open(12);
  for (const text of ["a", "ab", "abc"]) draft.write(text);
  assert.equal(draft.text.value, "abc");
});

test("property: a word stays in the tab where it was typed until it is deleted there or sent", () => {
  const step = fc.record({
    tab: fc.integer({ min: 0, max: 2 }),
    what: fc.constantFrom("type", "type", "type", "replace", "delete", "send", "reload"),
    settles: fc.boolean(),
  });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
      const browser = new Browser();
      const tabs = [browser.open(), browser.open(), browser.open()];
      const typed = tabs.map(() => new Set<string>());
      const sent: string[] = [];
      steps.forEach(({ tab: index, what, settles }, number) => {
        const tab = tabs[index];
        const words = typed[index];
        if (tab === undefined || words === undefined) return;
        const word = `<${number}>`;
        // A browser delivers events before the next input, and before a reload.
        if (what === "reload") browser.settle();
        if (what === "type") tab.draft.write(tab.text + word);
        else if (what === "replace") tab.draft.write(word);
        else if (what === "delete") tab.draft.write("");
        else if (what === "send") sent.push(tab.send());
        else tab.reload();
        if (what === "replace" || what === "delete" || what === "send") words.clear();
        if (what === "type" || what === "replace") words.add(word);
        if (settles) browser.settle();
      });
      browser.settle();
      for (const tab of tabs) tab.reload();
      tabs.forEach((tab, index) => {
        for (const word of typed[index] ?? [])
          assert.ok(
            tab.text.includes(word) || sent.some((text) => text.includes(word)),
            `${word} is missing in tab ${index}: ${tab.text}`,
          );
      });
    }),
    { numRuns: 2_000 },
  );
});
