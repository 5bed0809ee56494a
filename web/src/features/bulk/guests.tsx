// Tells apart guests and bots wherever people are chosen, and warns before guests are added to a room.

import type { ComponentChildren, VNode } from "preact";

import { listOf } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { PersonEntry } from "../../generated/api.ts";
import { ConfirmActions } from "../../ui/confirm.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { bulkWords } from "./texts/words.ts";

export const isGuest = ({ role }: PersonEntry): boolean => role === "guest";

/** Such as "Gus (guest)". */
export function labelled({ name, role }: PersonEntry): string {
  return role === "guest" || role === "bot" ? `${name} (${allWords.value.people.account.roles[role]})` : name;
}

export function GuestWarning({
  people,
  room,
}: {
  people: readonly PersonEntry[];
  room: string;
}): VNode | null {
  const names = people.filter(isGuest).map(({ name }) => name);
  if (names.length === 0) return null;
  return (
    <p class="warning" data-testid="guest-warning">
      {bulkWords.value.guests.warning({ count: names.length, names: listOf(names), room })}
    </p>
  );
}

interface GuestQuestionProps {
  /** Such as `#design` or `@design`. */
  target: string;
  /** Of all people who are added. */
  count: number;
  add(): void;
  cancel(): void;
  /** The warning. */
  children: ComponentChildren;
}

export function GuestQuestion({ target, count, add, cancel, children }: GuestQuestionProps): VNode {
  const text = bulkWords.value;
  return (
    <Dialog title={text.guests.title(target)} close={cancel}>
      {children}
      <ConfirmActions
        action={text.paste.add(count)}
        testid="confirm"
        is_harmless
        cancel={cancel}
        // The second click of a double click was meant for the button that opened this dialog.
        confirm={({ detail }) => detail < 2 && add()}
      />
    </Dialog>
  );
}
