// Finds the field for new messages for other parts of the page.

/**
 * Null if no room is open, or if it is read-only. `near`: an element of the page, so that a click in
 * a thread finds the field for replies.
 */
export function composerField(near?: Element): HTMLElement | null {
  const reply_field = near
    ?.closest('[data-region="panel"]')
    ?.querySelector<HTMLElement>(".composer [data-markdown]");
  return (
    reply_field ??
    document.querySelector<HTMLElement>('[data-region="composer"] [data-markdown]')
  );
}
