// What the page needs soon, but not to show a room: this file is not part of the first load.

import { effect } from "@preact/signals";

import { saveFirstZone } from "../features/time/first-zone.ts";
import { registerServiceWorker } from "./service-worker/register.ts";
import { restoreForms } from "../features/apps/stored-forms.ts";
import { followBlocked } from "../features/blocking/requests.ts";
import { loadEditorWhenNeeded } from "../features/composer/load-editor.ts";
import { watchPaste } from "../features/composer/watch-paste.ts";
import { keepHistory } from "../features/device-history/keep-history.ts";
import { followEmoji } from "../features/emoji/follow-emoji.ts";
import { session } from "../core/store/session.ts";
import { followTeam } from "../core/store/team.ts";
import { zoneOffset } from "../ui/dates.ts";
import { watchShared } from "../features/installed-app/shared.ts";
import { followRoomNames } from "../features/mentions/follow-room-names.ts";
import { watchMentions } from "../features/mentions/watch.ts";
import { askForConfirmations } from "../features/sign-in/confirmations.tsx";
import { reportProviderReturn } from "../features/sign-in/provider-return.ts";
import { announceEvents } from "./announcements.ts";
import { forgetUsers } from "./forget-user.ts";
import { warnBeforeLoss } from "./loss-warning.ts";
import { noticeProxySignIn } from "../features/sign-in/proxy-sign-in.ts";
import { followKeyboard } from "./screen-keyboard.ts";
import { watchTyping } from "./watch-typing.ts";
import "./screen-keyboard.css";
// The last one, so that it overrides the others.
import "./print.css";

/** Installing the service worker takes requests and CPU time that the first room needs. */
const WORKER_DELAY_MS = 1_000;

export function afterStart(): void {
  announceEvents();
  registerAfterFirstScreen();
  warnBeforeLoss();
  noticeProxySignIn();
  followTeam();
  keepHistory();
  followBlocked();
  followKeyboard();
  followEmoji();
  followRoomNames();
  saveFirstZone();
  watchTyping();
  watchPaste();
  loadEditorWhenNeeded();
  watchMentions();
  watchShared();
  forgetUsers();
  restoreForms();
  askForConfirmations();
  reportProviderReturn();
  // Browsers have no event for a new time zone, but a user who has travelled returns to the page.
  addEventListener("focus", () => {
    zoneOffset.value = new Date().getTimezoneOffset();
  });
}

function registerAfterFirstScreen(): void {
  effect(() => {
    const current = session.value;
    if (current.kind === "signed-out") registerServiceWorker();
    else if (current.kind === "signed-in" && current.workspace.is_loaded.value)
      setTimeout(registerServiceWorker, WORKER_DELAY_MS);
  });
}
