// The list "Later": messages that were not sent, scheduled ones, reminders and saved messages.

import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";

import type { ScheduledMessage } from "../../generated/api.ts";
import { words } from "../../core/i18n/language.ts";
import type { LaterWords } from "../later/texts/words.ts";
import { laterWords } from "../later/texts/words.ts";
import { laterOf } from "../later/store.ts";
import { List } from "./list.tsx";
import "../later/later.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { EditScheduled } from "./edit-scheduled.tsx";
import { errorText } from "../later/requests.ts";
import { ReminderRow, SavedRow, ScheduledRow } from "../later/rows.tsx";

/** Rows of a section at first, so that 100 reminders do not bury the saved messages. */
const FIRST_ROWS = 20;
const MORE_ROWS = 100;

export function LaterList() {
  const later = laterOf(useWorkspace());
  /** Not part of its row, which goes if the message is sent meanwhile: the typed text must stay. */
  const edited = useSignal<ScheduledMessage | undefined>(undefined);
  useEffect(() => later.watchMessages(), [later]);
  const text = laterWords.value;
  const error = later.error.value;
  // Without their messages, each row would load its own.
  const lists = later.hasMessages.value || error !== undefined ? later.lists.value : undefined;
  const { scheduled = [], reminders = [] } = lists ?? {};
  const saved = lists === undefined ? [] : later.saved.value;
  const scheduledRow = (message: ScheduledMessage) => (
    <ScheduledRow
      key={message.id}
      message={message}
      edit={() => {
        edited.value = message;
      }}
    />
  );
  return (
    <List title={words.value.sidebar.later}>
      {error !== undefined && (
        <p class="later-error" role="alert" data-testid="later-error">
          {errorText(error)}
        </p>
      )}
      {lists === undefined && error === undefined && <p class="list-empty">{words.value.loading}</p>}
      {lists !== undefined && scheduled.length + reminders.length + saved.length === 0 && (
        <p class="list-empty">{text.empty}</p>
      )}
      <Section name="failed" items={scheduled.filter(({ failed }) => failed)} row={scheduledRow} />
      <Section name="scheduled" items={scheduled.filter(({ failed }) => !failed)} row={scheduledRow} />
      <Section
        name="reminders"
        items={reminders}
        row={(one) => <ReminderRow key={one.id} reminder={one} />}
      />
      <Section
        name="saved"
        items={saved}
        row={(one) => <SavedRow key={`${one.room}/${one.seq}`} of={one} />}
      />
      {edited.value !== undefined && (
        <EditScheduled
          message={edited.value}
          close={() => {
            edited.value = undefined;
          }}
        />
      )}
    </List>
  );
}

interface SectionProps<Item> {
  name: keyof LaterWords["sections"];
  items: readonly Item[];
  row(item: Item): ComponentChildren;
}

function Section<Item>({ name, items, row }: SectionProps<Item>) {
  const count = useSignal(FIRST_ROWS);
  const text = laterWords.value;
  if (items.length === 0) return null;
  return (
    <section class="later-section" data-testid={`later-${name}`}>
      <h2>
        {text.sections[name]} <span>{items.length}</span>
      </h2>
      <ul>{items.slice(0, count.value).map(row)}</ul>
      {items.length > count.value && (
        <button
          type="button"
          class="button"
          data-testid="later-more"
          onClick={({ currentTarget }) => {
            // The button may go, and the new rows follow this one.
            currentTarget.previousElementSibling?.querySelector<HTMLElement>("li:last-child")?.focus();
            count.value += MORE_ROWS;
          }}
        >
          {text.more(items.length - count.value)}
        </button>
      )}
    </section>
  );
}
