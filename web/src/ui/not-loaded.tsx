// What happens if a part of the page cannot be loaded: its file belongs to an older version, which
// the gateway no longer has, or the network failed. Browsers remember a failed import for as long as
// the page is open, so only loading the page again helps. Drafts are stored and survive that.

import type { ComponentChildren } from "preact";

import { words } from "../core/i18n/language.ts";
import { session } from "../core/store/session.ts";
import { Dialog, FocusSink } from "./dialog.tsx";
import { dialog } from "./navigation/view-state.ts";

const RELOADED = "chatterbox.reloaded";
const PAUSE_MS = 60_000;

/** Loads the page again, but not in a loop. Returns false if it did so a moment ago. */
export function reload(): boolean {
  const last_ms = Number(sessionStorage.getItem(RELOADED));
  if (Date.now() - last_ms < PAUSE_MS) return false;
  sessionStorage.setItem(RELOADED, String(Date.now()));
  location.reload();
  return true;
}

/** Loads the page again if a gateway answers. Returns if that does not help. */
export async function reloadOnce(): Promise<undefined> {
  // `HEAD` is not answered by the service worker, which also works without a network.
  const answer = await fetch("./", { method: "HEAD" }).catch(() => undefined);
  // A reload closes the palette, so the rest of a query would go to the composer.
  if (dialog.peek() === "palette") return;
  // The part stays unfinished until the new page replaces this one.
  if (answer?.ok === true && reload()) await new Promise(() => {});
}

/**
 * Takes the place of a dialog. Other parts are left out unless they have a `fallback`, but the sign-in
 * screen is all there is.
 */
export function NotLoaded({ close, fallback }: { close?: () => void; fallback?: ComponentChildren }) {
  if (session.value.kind !== "signed-in") throw new Error("the sign-in screen was not loaded");
  if (close === undefined) return fallback;
  const text = words.value.recovery;
  return (
    <Dialog title={text.title} close={close}>
      <FocusSink />
      <p>{text.notLoaded}</p>
      <div class="dialog-actions">
        <button type="button" class="button button-primary" data-testid="reload" onClick={() => location.reload()}>
          {words.value.banner.reload}
        </button>
      </div>
    </Dialog>
  );
}
