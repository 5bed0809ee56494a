// The drafts and unsent messages for a room that the user is not in, to read and to copy.

import { useState } from "preact/hooks";

import { words } from "../core/i18n/language.ts";
import { panelWords } from "../core/i18n/panels/words.ts";
import { directionOf } from "../core/markdown/direction.ts";
import { editing } from "../ui/navigation/view-state.ts";
import type { RoomId } from "../core/protocol/event.ts";
import { copy } from "../ui/clipboard.ts";
import { useWorkspace } from "../ui/use-workspace.ts";
import "./unsent-texts.css";

export function UnsentTexts({ room }: { room: RoomId }) {
  const { storage, outbox, engine } = useWorkspace();
  const { drafts } = storage;
  const [found] = useState(() => {
    const threads = [...drafts.replies.peek()].filter((thread) => thread.startsWith(`${room}.`));
    const edited = editing.peek();
    return [
      `${room}`,
      ...threads.map((thread) => `${thread}.reply`),
      ...(edited?.room === room ? [`${room}.${edited.seq}.edit`] : []),
    ].map((place) => drafts.open(place));
  });
  const messages = outbox.value
    .filter(({ stored, seq }) => stored.room === room && seq === undefined)
    .map(({ stored, progress }) => ({
      key: stored.cid,
      text: stored.body || (stored.files ?? []).map(({ name }) => name).join("\n"),
      isFailed: progress === "failed",
    }));
  return [...messages, ...found.map(({ key, text }) => ({ key, text: text.value, isFailed: false }))]
    .filter(({ text }) => text !== "")
    .map(({ key, text, isFailed }) => (
      <figure key={key} class="unsent-text">
        <figcaption>{panelWords.value.lostRoom.draft}</figcaption>
        <blockquote dir={directionOf(text)} data-testid="unsent-text">
          {text}
        </blockquote>
        <div class="unsent-actions">
          <button type="button" class="button" data-testid="copy-unsent-text" onClick={() => void copy(text)}>
            {words.value.failed.copy}
          </button>
          {isFailed && (
            <button
              type="button"
              class="button"
              data-testid="dismiss"
              onClick={() => engine.outbox.dismiss(key)}
            >
              {words.value.failed.dismiss}
            </button>
          )}
        </div>
      </figure>
    ));
}
