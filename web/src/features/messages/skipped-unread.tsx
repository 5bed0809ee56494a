// The bar above a room or thread whose link has led past unread messages.

import { threadWords } from "../../core/i18n/threads/words.ts";
import { DownIcon } from "../../ui/icons.tsx";
import "./skipped-unread.css";

interface SkippedUnreadProps {
  /** The number of unread messages, in words. */
  label: string;
  show(): void;
  markRead(): void;
}

export function SkippedUnread({ label, show, markRead }: SkippedUnreadProps) {
  // The bar disappears, so the list before it takes the focus.
  const thenFocusList = (run: () => void) => (click: { currentTarget: HTMLElement }) => {
    const frame = click.currentTarget.closest(".skipped-unread")?.parentElement;
    frame?.querySelector<HTMLElement>(":scope > [tabindex]")?.focus({ preventScroll: true });
    run();
  };
  return (
    <div class="skipped-unread" data-testid="skipped-unread">
      <button type="button" data-testid="skipped-show" onClick={thenFocusList(show)}>
        <DownIcon />
        {label}
      </button>
      <button type="button" data-testid="skipped-mark-read" onClick={thenFocusList(markRead)}>
        {threadWords.value.markRead}
      </button>
    </div>
  );
}
