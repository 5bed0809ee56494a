// A native modal dialog: keeps the focus inside, closes with Esc or Back, then restores the focus.

import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useRef } from "preact/hooks";

import { words } from "../core/i18n/language.ts";
import { CloseIcon } from "./icons.tsx";
import { Toasts } from "./toasts.tsx";
import { useLayer } from "./use-layer.ts";

interface DialogProps {
  title: string;
  /** For more than one subject: fills the screen of a phone, and keeps its size. */
  wide?: boolean;
  close(): void;
  children: ComponentChildren;
}

/** For a dialog that opens while the user may be typing: a space would activate a focused button. */
export function FocusSink() {
  return <div class="hidden-visually" tabIndex={-1} data-autofocus />;
}

export function Dialog({ title, wide = false, close, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const title_id = useId();
  /** Selecting text and releasing the mouse outside the dialog also causes a click on the backdrop. */
  const wasPressedInside = useRef(false);
  useLayer(close);

  useLayoutEffect(() => {
    const element = dialog.current;
    const focused_before = document.activeElement;
    element?.showModal();
    element?.querySelector<HTMLElement>("[data-autofocus]")?.focus();
    return () => {
      element?.close();
      if (focused_before instanceof HTMLElement) focused_before.focus();
    };
  }, []);

  return (
    <dialog
      ref={dialog}
      class={`dialog ${wide ? "dialog-wide" : ""}`}
      aria-labelledby={title_id}
      onCancel={(event) => {
        event.preventDefault();
        close();
      }}
      onPointerDown={({ target }) => {
        wasPressedInside.current = target !== dialog.current;
      }}
      onClick={(event) => {
        // Only clicks on the backdrop have the dialog itself as target. The second click of a
        // double click was meant for the button that opened the dialog.
        if (event.target === dialog.current && event.detail < 2 && !wasPressedInside.current) close();
      }}
    >
      <div class="dialog-body">
        <header>
          <h2 id={title_id}>{title}</h2>
          <button type="button" class="button-icon" aria-label={words.value.close} onClick={close}>
            <CloseIcon />
          </button>
        </header>
        {children}
      </div>
      <Toasts />
    </dialog>
  );
}
