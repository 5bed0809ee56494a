// Tells the gateway, and shows beside the user's own name, that the user has chosen to be away.
// Loaded on demand.

import { useLayoutEffect } from "preact/hooks";

import { settingsWords } from "../../core/i18n/settings/words.ts";
import { isAway } from "./away.ts";
import "./status.css";
import { useWorkspace } from "../../ui/use-workspace.ts";

export function AwayMark() {
  const workspace = useWorkspace();
  const activity = workspace.activity.value;
  const isChosen = isAway(workspace);
  useLayoutEffect(() => activity?.presence.stayAway(isChosen), [activity, isChosen]);
  if (!isChosen) return null;
  return (
    <span class="away-mark" data-testid="away-mark">
      {settingsWords.value.away.mark}
    </span>
  );
}
