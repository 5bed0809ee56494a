// The kinds of button that recur on the page.

import type { ComponentChildren, JSX } from "preact";

type IconButtonProps = Omit<JSX.IntrinsicElements["button"], "class"> & {
  /** The name for screen readers, and the tooltip. */
  label: string;
  testid?: string;
  class?: string;
};

/** A button that shows a symbol instead of words. All other properties are attributes of the button. */
export function IconButton({ label, testid, class: kind, ...attributes }: IconButtonProps) {
  return (
    <button
      type="button"
      class={kind === undefined ? "button-icon" : `button-icon ${kind}`}
      data-testid={testid}
      aria-label={label}
      title={label}
      {...attributes}
    />
  );
}

interface SubmitButtonProps {
  testid: string;
  /** The form's request is running. The button is not disabled, because it would lose the focus. */
  isBusy: boolean;
  class?: string;
  children: ComponentChildren;
}

export function SubmitButton({ testid, isBusy, class: kind, children }: SubmitButtonProps) {
  return (
    <button
      type="submit"
      class={kind === undefined ? "button" : `button ${kind}`}
      data-testid={testid}
      aria-disabled={isBusy}
    >
      {children}
    </button>
  );
}
