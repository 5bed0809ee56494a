// The field for the name of a room. It drops what a name cannot have while the user types, so that
// "Q4 plans & ideas" becomes "Q4-plans-ideas".

import type { ReadonlySignal } from "@preact/signals";
import type { RefObject } from "preact";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { Field } from "../../ui/field.tsx";
import { cleanRoomName } from "./clean-room-name.ts";

interface RoomNameProps {
  field: RefObject<HTMLInputElement | null>;
  testid: string;
  value?: string;
  /** Has the focus when the dialog opens. */
  is_first?: boolean;
  failure: ReadonlySignal<string | undefined>;
}

export function RoomName({ field, testid, value = "", is_first, failure }: RoomNameProps) {
  const text = allWords.value.newRoom;
  return (
    <Field
      label={text.name}
      testid={testid}
      field={field}
      symbol="#"
      data-autofocus={is_first}
      autocapitalize="none"
      spellcheck={false}
      maxLength={64}
      defaultValue={value}
      hint={text.hint}
      failure={failure.value}
      onInput={(event) => {
        // An input method still needs the text that it is composing.
        if (!event.isComposing) clean(event.currentTarget);
      }}
      onCompositionEnd={(event) => clean(event.currentTarget)}
    />
  );
}

function clean(field: HTMLInputElement): void {
  const cleaned = cleanRoomName(field.value);
  if (cleaned === field.value) return;
  const before_caret = field.value.slice(0, field.selectionStart ?? undefined);
  field.value = cleaned;
  const caret = cleanRoomName(before_caret).length;
  field.setSelectionRange(caret, caret);
}
