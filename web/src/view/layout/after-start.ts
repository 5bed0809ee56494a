// What the page needs soon, but not to show a room: this file is not part of the first load.

import { registerServiceWorker } from "../../service-worker/register.ts";
import { followEmoji } from "../../store/follow-emoji.ts";
import { followTeam } from "../../store/team.ts";
import { zoneOffset } from "../elements/dates.ts";
import { watchMentions } from "../mentions/watch.ts";
import { askForConfirmations } from "../sign-in/confirmations.tsx";
import { reportProviderReturn } from "../sign-in/provider-return.ts";
import { announceEvents } from "./announcements.ts";
import { forgetUsers } from "./forget-user.ts";
import { warnBeforeLoss } from "./loss-warning.ts";
import { noticeProxySignIn } from "./proxy-sign-in.ts";
import { followKeyboard } from "./screen-keyboard.ts";
import { watchTyping } from "./watch-typing.ts";
import "../styles/on-demand/screen-keyboard.css";
// The last one, so that it overrides the others.
import "../styles/on-demand/print.css";

export function afterStart(): void {
  announceEvents();
  registerServiceWorker();
  warnBeforeLoss();
  noticeProxySignIn();
  followTeam();
  followKeyboard();
  followEmoji();
  watchTyping();
  watchMentions();
  forgetUsers();
  askForConfirmations();
  reportProviderReturn();
  // Browsers have no event for a new time zone, but a user who has travelled returns to the page.
  addEventListener("focus", () => {
    zoneOffset.value = new Date().getTimezoneOffset();
  });
}
