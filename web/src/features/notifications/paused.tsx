// Shows outside the settings that notifications are paused, and resumes them.

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { attempt } from "../../ui/attempt.ts";
import { shortDate } from "../../ui/dates.ts";
import { BellOffIcon } from "../../ui/icons.tsx";
import { MenuItem } from "../../ui/menu.tsx";
import { useIsBefore } from "../../ui/use-clock.ts";
import { changePreferences, preferences } from "./preferences.ts";
import "./notifications.css";

/** The API accepts later times than `Date` does. */
const LATEST_MS = Date.UTC(9999, 0);

/** "Notifications paused until …", or undefined without a pause. */
function usePauseText(): string | undefined {
  const endMs = Math.min(preferences.value?.paused_until_ms ?? 0, LATEST_MS);
  return useIsBefore(endMs) ? allWords.value.notifications.allPausedUntil(shortDate(endMs)) : undefined;
}

export function PauseMark() {
  const text = usePauseText();
  if (text === undefined) return null;
  return (
    <span class="pause-mark" data-testid="pause-mark" role="img" aria-label={text} title={text}>
      <BellOffIcon />
    </span>
  );
}

export function ResumeItem() {
  const text = usePauseText();
  if (text === undefined) return null;
  return (
    <MenuItem
      icon={BellOffIcon}
      class="menu-resume"
      testid="resume-notifications"
      run={() => void attempt(changePreferences((stored) => ({ ...stored, paused_until_ms: 0 })))}
    >
      <small>{text}</small> {allWords.value.notifications.resume}
    </MenuItem>
  );
}
