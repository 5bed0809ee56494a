// Warns that a link copied at localhost is of no use to colleagues, and says how to let them in.

import { teamWords } from "../../core/i18n/team/words.ts";
import "../../ui/styles/team.css";

export function LocalNote() {
  const text = teamWords.value.reach;
  if (!/^((.+\.)?localhost|127[.\d]+|0\.0\.0\.0|\[::1?\])$/.test(location.hostname)) return null;
  return (
    <details class="link-note local-note" data-testid="link-local">
      <summary data-testid="link-local-how">
        {text.local} <span>{text.how}</span>
      </summary>
      <p>{text.command}</p>
      <code>chatterbox down && chatterbox up --host 0.0.0.0</code>
      <p>{text.make}</p>
      <p>{text.containers}</p>
      <p>{text.kubernetes}</p>
      <p>{text.proxy}</p>
    </details>
  );
}
