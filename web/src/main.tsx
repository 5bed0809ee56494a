import { render } from "preact";

import { loadLanguage, withTexts } from "./core/i18n/language.ts";
import "./ui/appearance.ts";
import { showFromSidebar } from "./ui/navigation/open-list.ts";
import { invitation, leftoverInvitation, openRoom, passwordLink } from "./ui/navigation/route.ts";
import { startSession } from "./core/store/session.ts";
import { App } from "./app/app.tsx";
import { ignoreInputMethodKeys } from "./app/input-method.ts";
import { forwardWindowEvents } from "./app/window-events.ts";
import "./app/index.css";

const page = document.getElementById("page");
if (page === null) throw new Error("index.html has no #page");
// The service worker has started the page from its cache, and has then found a newer one.
navigator.serviceWorker?.addEventListener("message", ({ data }) => data === "outdated" && location.reload());
ignoreInputMethodKeys();
render(<App />, page);
void loadLanguage();
startSession({
  openRoom,
  invitation,
  passwordLink,
  started: forwardWindowEvents,
  signedOut: () => {
    leftoverInvitation.value = invitation.value;
    // The next user of this device may not be in the open room.
    showFromSidebar(undefined);
  },
});
void withTexts(import("./app/after-start.ts")).then(
  ({ afterStart }) => afterStart(),
  () => {
    // Without it the page cannot start offline; the next visit tries again.
  },
);
