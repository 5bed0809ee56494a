// Quotes a message in the field where the user would answer it.

import { quoteOf, withQuote } from "../../composer/quote.ts";
import { inputOf } from "../../composer/text-input.ts";
import { names } from "../../../core/store/names.ts";
import { isThreadOpen, panel } from "../../../ui/navigation/view-state.ts";
import type { Workspace } from "../../../core/store/workspace.ts";
import { composerField } from "../../../ui/composer-field.ts";
import { panelCoversRoom } from "../../../ui/widths.ts";
import type { MessageProps } from "../../../ui/message-props.ts";
import { threadOf } from "../../../core/protocol/event.ts";

const PANEL = '[data-region="panel"]';

export function quotedText(workspace: Workspace, { event, current }: MessageProps): string {
  const body = current.body || current.files.map(({ name }) => `📎 ${name}`).join("\n");
  return quoteOf(workspace.authorOf(event).name, body, names.value);
}

/** `opener`: what had the focus when the menu opened. The room and a thread may both show the message. */
export function isInThread({ room, event }: MessageProps, opener: Element | null): boolean {
  if (event.reply_to !== undefined && event.also_in_room !== true) return true;
  return isThreadOpen(room, threadOf(event)) && (panelCoversRoom.value || opener?.closest(PANEL) != null);
}

export function quote(workspace: Workspace, message: MessageProps, inThread: boolean): void {
  const { room } = message;
  const root = threadOf(message.event);
  const draft = workspace.storage.drafts.open(inThread ? `${room}.${root}.reply` : `${room}`);
  draft.write(withQuote(draft.text.value, quotedText(workspace, message)));
  if (inThread && !isThreadOpen(room, root)) panel.value = { kind: "thread", room, seq: root };
  // After the field has been rendered with the text.
  setTimeout(() => {
    const field = composerField((inThread && document.querySelector(PANEL)) || undefined);
    inputOf(field)?.focusEnd();
  });
}
