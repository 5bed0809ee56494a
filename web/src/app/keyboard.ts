// The keyboard shortcuts of the whole page.

import { useEffect } from "preact/hooks";

import { entersText } from "../features/composer/text-keys.ts";
import { showFromSidebar } from "../ui/navigation/open-list.ts";
import { inSidebar } from "../core/store/overview.ts";
import { openRoom } from "../ui/navigation/route.ts";
import { openDialog } from "../ui/navigation/view-state.ts";
import type { Workspace } from "../core/store/workspace.ts";
import { isShortcut } from "../core/text/shortcut.ts";
import { toggleClusterDetails } from "../features/cluster/open-details.ts";
import { composerField } from "../ui/composer-field.ts";
import { useWorkspace } from "../ui/use-workspace.ts";
import { isTyping, stopTyping } from "../ui/typing-hand.ts";

const IS_MAC = /^(?:Mac|iP)/.test(navigator.platform);
const REGIONS = ["rooms", "huddle", "history", "composer", "call", "panel"];

export function useKeyboard(): void {
  const workspace = useWorkspace();
  useEffect(() => {
    const listener = (event: KeyboardEvent) => {
      // Dialogs handle their own keys.
      if (event.defaultPrevented || document.querySelector("dialog[open]") !== null) return;
      if (runShortcut(event, workspace)) {
        event.preventDefault();
        stopTyping();
        return;
      }
      if (isTyping()) return;
      const field = textFieldFor(event.target as Element);
      // The browser enters the character after this listener, so no character is lost.
      if (field !== null && entersText(event, IS_MAC)) field.focus();
    };
    addEventListener("keydown", listener);
    return () => removeEventListener("keydown", listener);
  }, [workspace]);
}

/** Returns false if the key is not a shortcut. */
function runShortcut(event: KeyboardEvent, workspace: Workspace): boolean {
  const { key, altKey, ctrlKey, metaKey, shiftKey } = event;
  if (isShortcut(event, "k")) {
    openDialog("palette");
    return true;
  }
  if (isShortcut(event, "/")) {
    openDialog("help");
    return true;
  }
  if (altKey && !ctrlKey && !metaKey && (key === "ArrowUp" || key === "ArrowDown")) {
    stepRoom(workspace, key === "ArrowDown" ? 1 : -1, shiftKey);
    return true;
  }
  if (isShortcut(event, ".")) {
    toggleClusterDetails();
    return true;
  }
  if (key === "F6") {
    stepRegion(shiftKey ? -1 : 1);
    return true;
  }
  return false;
}

/**
 * The text field for text that is typed outside of one: that of the panel if the focus is in it,
 * else the composer, or the panel if it covers the composer.
 */
function textFieldFor(target: Element): HTMLElement | null {
  if (target.closest("input, textarea, select, [contenteditable]") !== null) return null;
  // A reply must not end up in a field of a bot's message.
  const field = ":is([data-markdown], input):not(.blocks *)";
  const panel = document.querySelector<HTMLElement>('[data-region="panel"]');
  const near = target.closest('[data-region="panel"], .emoji-picker');
  const composer = composerField();
  return (
    near?.querySelector<HTMLElement>(field) ??
    (composer !== null && !isCovered(composer) ? composer : null) ??
    panel?.querySelector<HTMLElement>(field) ??
    null
  );
}

function isCovered(element: HTMLElement): boolean {
  const { left, top, width, height } = element.getBoundingClientRect();
  const above = document.elementFromPoint(left + width / 2, top + height / 2);
  return Boolean(above?.closest('[data-region="panel"]'));
}

function stepRoom(workspace: Workspace, step: 1 | -1, unread_only: boolean): void {
  const rooms = inSidebar(workspace.overview.value);
  const start = rooms.findIndex((room) => room.id === openRoom.value);
  for (let n = 1; n <= rooms.length; n += 1) {
    const room = rooms[(start + step * n + rooms.length * (n + 1)) % rooms.length];
    if (room === undefined || (unread_only && !workspace.isUnread(room))) continue;
    showFromSidebar(room.id);
    return;
  }
}

function stepRegion(step: 1 | -1): void {
  const here = document.activeElement?.closest("[data-region]")?.getAttribute("data-region") ?? "";
  const start = REGIONS.indexOf(here);
  for (let n = 1; n <= REGIONS.length; n += 1) {
    const name = REGIONS[(start + step * n + REGIONS.length * 2) % REGIONS.length];
    const region = document.querySelector<HTMLElement>(`[data-region="${name}"]`);
    // The open room, the focused message or the text field of the region, else the region itself.
    const target =
      region?.querySelector<HTMLElement>(':is([aria-current], article[tabindex="0"], [data-markdown], .panel-list):not(.blocks *)') ??
      region ??
      null;
    if (target === null || target.offsetParent === null) continue;
    target.focus();
    return;
  }
}
