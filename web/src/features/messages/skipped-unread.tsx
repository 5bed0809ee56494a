// The bar above a room or thread whose link has led past unread messages.

import { threadWords } from "../../core/i18n/threads/words.ts";
import type { Seq } from "../../core/protocol/event.ts";
import { DownIcon } from "../../ui/icons.tsx";
import "./skipped-unread.css";

interface SkippedUnreadProps {
  /** The first message that the link has skipped. */
  first: Seq;
  show(first: Seq): void;
  keepUnread(first: Seq): void;
}

export function SkippedUnread({ first, show, keepUnread }: SkippedUnreadProps) {
  // The bar disappears, so the list before it takes the focus.
  const thenFocusList = (run: (first: Seq) => void) => (click: { currentTarget: HTMLElement }) => {
    const frame = click.currentTarget.closest(".skipped-unread")?.parentElement;
    frame?.querySelector<HTMLElement>(":scope > [tabindex]")?.focus({ preventScroll: true });
    run(first);
  };
  return (
    <div class="skipped-unread" data-testid="skipped-unread">
      <button type="button" data-testid="skipped-show" onClick={thenFocusList(show)}>
        <DownIcon />
        {threadWords.value.firstNew}
      </button>
      <button type="button" data-testid="skipped-keep" onClick={thenFocusList(keepUnread)}>
        {threadWords.value.keepUnread}
      </button>
    </div>
  );
}
