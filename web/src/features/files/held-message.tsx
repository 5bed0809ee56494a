// The note on a message that waits for an earlier upload, and the button that sends it first.

import type { Outbox } from "../../core/outbox/outbox.ts";
import type { Cid } from "../../core/protocol/event.ts";
import { fileWords } from "./texts/words.ts";

export function HeldMessage({ outbox, cid }: { outbox: Outbox; cid: Cid }) {
  const text = fileWords.value;
  return (
    <p class="message-held">
      <span>{text.held}</span>
      <button
        type="button"
        class="button button-small"
        data-testid="send-first"
        onClick={() => outbox.sendFirst(cid)}
      >
        {text.sendFirst}
      </button>
    </p>
  );
}
