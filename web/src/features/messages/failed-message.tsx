// Why an own message was refused, and what can be done with it.

import { words } from "../../core/i18n/language.ts";
import type { Outbox } from "../../core/outbox/outbox.ts";
import type { StoredMessage } from "../../core/outbox/storage.ts";
import { causeOf } from "../../core/protocol/error-cause.ts";
import { copy } from "../../ui/clipboard.ts";

export function FailedMessage({ outbox, message }: { outbox: Outbox; message: StoredMessage }) {
  const { cid, body, failure } = message;
  const { failed, states, errors } = words.value;
  return (
    <p class="message-failure">
      <span>
        {states.failed}
        {failure !== undefined && `: ${errors[causeOf(failure)]}`}
      </span>
      <span class="message-failure-actions">
        <button
          type="button"
          class="button button-small"
          data-testid="retry"
          onClick={() => void outbox.retry(cid)}
        >
          {failed.retry}
        </button>
        <button
          type="button"
          class="button button-small"
          data-testid="copy"
          onClick={() => void copy(body)}
        >
          {failed.copy}
        </button>
        <button
          type="button"
          class="button button-small"
          data-testid="dismiss"
          onClick={() => outbox.dismiss(cid)}
        >
          {failed.dismiss}
        </button>
      </span>
    </p>
  );
}
