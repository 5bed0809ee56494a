// A confirmation before an action that cannot be undone.

import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";

import { words } from "../core/i18n/language.ts";
import { Dialog } from "./dialog.tsx";

interface ConfirmButtonProps {
  /** The text of this button, and of the one that confirms. */
  action: string;
  testid: string;
  /** For screen readers, if the button is one of many in a list. */
  label?: string;
  title: string;
  /** The consequences. Without any, as when the same button undoes the action, nothing is asked. */
  warning: string | undefined;
  isBusy?: boolean;
  run(): void;
}

/** A button that asks before it runs its action. */
export function ConfirmButton({ action, testid, label, title, warning, isBusy, run }: ConfirmButtonProps) {
  const isAsking = useSignal(false);
  const close = () => {
    isAsking.value = false;
  };
  // Another user may have done it meanwhile, and confirming would then undo it.
  if (warning === undefined) close();
  return (
    <>
      <button
        type="button"
        class="button button-small"
        data-testid={testid}
        aria-label={label}
        aria-disabled={isBusy}
        onClick={() => {
          if (warning === undefined) run();
          else isAsking.value = true;
        }}
      >
        {action}
      </button>
      {isAsking.value && (
        <Confirm title={title} action={action} run={run} close={close}>
          <p>{warning}</p>
        </Confirm>
      )}
    </>
  );
}

interface ConfirmProps {
  title: string;
  /** The label of the button that confirms. */
  action: string;
  run(): void;
  close(): void;
  /** Names what the action affects. */
  children: ComponentChildren;
}

/** Closes before the action runs. */
export function Confirm({ title, action, run, close, children }: ConfirmProps) {
  return (
    <Dialog title={title} close={close}>
      {children}
      <ConfirmActions
        action={action}
        testid="confirm"
        cancel={close}
        confirm={(click) => {
          // The second click of a double click was meant for the button that opened this dialog.
          if (click.detail > 1) return;
          close();
          run();
        }}
      />
    </Dialog>
  );
}

interface ConfirmActionsProps {
  action: string;
  testid: string;
  /** Nothing is lost, so the button is not red. */
  is_harmless?: boolean;
  is_busy?: boolean;
  cancel(): void;
  confirm(click: MouseEvent): void;
}

/** "Cancel" has the focus, so that Enter does not confirm. */
export function ConfirmActions({
  action,
  testid,
  is_harmless = false,
  is_busy,
  cancel,
  confirm,
}: ConfirmActionsProps) {
  return (
    <div class="dialog-actions">
      <button type="button" class="button" data-autofocus onClick={cancel}>
        {words.value.cancel}
      </button>
      <button
        type="button"
        class={`button ${is_harmless ? "button-primary" : "button-danger"}`}
        data-testid={testid}
        aria-disabled={is_busy}
        onClick={confirm}
      >
        {action}
      </button>
    </div>
  );
}
