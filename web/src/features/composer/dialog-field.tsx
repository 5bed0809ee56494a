// The message field as part of a dialog's form. Enter starts a new line there, and Ctrl+Enter submits.

import type { Signal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";

import type { RoomSync } from "../../core/sync/room-sync.ts";
import { DialogGuestNote } from "../guests/guest-note.tsx";
import { FieldBox } from "./field-box.tsx";
import { inputOf } from "./text-input.ts";
import type { Typing } from "./tools.tsx";
import "./composer-tools.css";

interface DialogFieldProps {
  room: RoomSync | undefined;
  text: Signal<string>;
  label: string;
  testid: string;
  describedBy?: string;
}

export function DialogField({ room, text, label, testid, describedBy }: DialogFieldProps) {
  const field = useRef<HTMLElement>(null);
  const typing = useRef<Typing | undefined>(undefined);
  const focus = () => inputOf(field.current)?.focusEnd();
  useLayoutEffect(focus, []);
  // Suggestions take up space in the dialog. If a press on a button closed them, the button would move away
  // before the click ends.
  useLayoutEffect(() => {
    const dialog = field.current?.closest("dialog");
    const keepFocus = (press: MouseEvent) => {
      const isControl = press.target instanceof Element && press.target.closest("button, .check") !== null;
      if (isControl && field.current?.hasAttribute("aria-activedescendant")) press.preventDefault();
    };
    dialog?.addEventListener("mousedown", keepFocus);
    return () => dialog?.removeEventListener("mousedown", keepFocus);
  }, []);
  const write = (typed: string) => {
    text.value = typed;
  };
  return (
    <div class="message-field dialog-field">
      {/* A label element cannot refer to the editor, which has the same text as its `aria-label`. */}
      <p class="dialog-field-label" aria-hidden="true" onClick={focus}>
        {label}
      </p>
      <FieldBox
        room={room}
        field={field}
        typing={typing}
        draft={{ text, write }}
        attributes={{
          "data-testid": testid,
          "data-autofocus": true,
          "aria-label": label,
          ...(describedBy !== undefined && { "aria-describedby": describedBy }),
        }}
        onKeyDown={({ key, ctrlKey, metaKey }) => {
          const submits = key === "Enter" && (ctrlKey || metaKey);
          if (submits) field.current?.closest("form")?.requestSubmit();
          return submits;
        }}
      />
      {room && <DialogGuestNote room={room} />}
    </div>
  );
}
