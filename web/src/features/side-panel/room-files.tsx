// The messages of a room that have files, the latest first.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import * as api from "../../core/http/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { MessageEvent, Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { PanelMessage } from "./panel-message.tsx";

export function RoomFiles({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const text = allWords.value;
  const messages = useSignal<readonly MessageEvent[]>([]);
  const state = useSignal<"loading" | "more" | "complete" | "failed">("loading");
  const load = async (before: Seq | undefined): Promise<void> => {
    state.value = "loading";
    try {
      const answer = await api.files(room.id, before, workspace.engine.seen_slot);
      const found = answer.events.filter((event) => event.kind === "message");
      messages.value = before === undefined ? found : [...messages.value, ...found];
      state.value = answer.more ? "more" : "complete";
    } catch {
      state.value = "failed";
    }
  };
  useEffect(() => void load(undefined), []);
  return (
    <div class="panel-list" tabIndex={0} data-testid="room-files">
      {messages.value.map((event) => (
        <PanelMessage key={event.seq} room={room} event={event} />
      ))}
      {state.value === "complete" && messages.value.length === 0 && (
        <p class="panel-note">{text.panel.noFiles}</p>
      )}
      {state.value === "failed" && <p class="panel-note">{text.errors.internal}</p>}
      {(state.value === "more" || state.value === "failed") && (
        <button type="button" data-testid="more-files" onClick={() => void load(messages.value.at(-1)?.seq)}>
          {state.value === "more" ? text.search.more : text.failed.retry}
        </button>
      )}
    </div>
  );
}
