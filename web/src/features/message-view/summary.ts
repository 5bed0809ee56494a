// The text of a message for places that cannot show cards: menus, notifications and screen readers.

import { words } from "../../core/i18n/language.ts";
import { forwardIn } from "../../core/markdown/forward.ts";
import { plainText } from "../../core/markdown/plain-text.ts";

/** Like `plainText`, with a label in place of the URL of a forward. */
export function summaryOf(body: string, lengthMax?: number): string {
  const forward = forwardIn(body);
  const parts = forward && [forward.comment, forward.quote || words.value.actions.forwarded];
  const text = parts?.join("\n").trim() ?? body;
  // A divider, for example from a bot's blocks, has no plain text.
  return plainText(text, lengthMax).trim() || text.trim().slice(0, lengthMax);
}

interface Content {
  body: string;
  files?: readonly { name: string }[] | undefined;
  huddle?: object | undefined;
}

/** The text and the names of the files, so that it is never empty for a message that is not deleted. */
export function contentOf({ body, files = [], huddle }: Content, lengthMax?: number): string {
  if (huddle !== undefined) return words.value.timeline.huddle;
  const names = files.map(({ name }) => name).join(", ");
  const attached = names && words.value.timeline.files({ count: files.length, names });
  return [summaryOf(body, lengthMax), attached].filter(Boolean).join(". ");
}
