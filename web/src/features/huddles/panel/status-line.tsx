// The state of the call in a few words.

import { ownMedia, participants, status } from "../call/call.ts";
import { summaryOf } from "./summary.ts";
import { panelWords } from "./texts/words.ts";

export function StatusLine() {
  const text = panelWords.value;
  const summary = summaryOf(status.value, participants.value);
  return (
    <p class="huddle-status" data-testid="huddle-status" data-state={summary}>
      {text.status[summary]}
      {ownMedia.value.screen !== undefined && ` · ${text.events.youShare}`}
    </p>
  );
}
