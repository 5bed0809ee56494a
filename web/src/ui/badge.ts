// Unread counts as text, and on the icons of the tab and of the installed app.

import { useEffect } from "preact/hooks";

import { UNREAD_MAX } from "../core/sync/unread.ts";
import { useWorkspace } from "./use-workspace.ts";

/** "99+" from 100 on; empty for 0. `more`: there may be more than `count`. */
export function badge(count: number, more = false): string {
  if (count >= UNREAD_MAX) return `${UNREAD_MAX - 1}+`;
  if (more) return count === 0 ? "" : `${count}+`;
  return count === 0 ? "" : String(count);
}

/** The Badging API, which not all browsers have. */
interface Badging {
  setAppBadge?(count?: number): Promise<void>;
  clearAppBadge?(): Promise<void>;
}

/** Shows the number of mentions and direct messages, or a dot for other news. */
export function useIconBadge(): void {
  const workspace = useWorkspace();
  const { alerts, unreadConversations } = workspace.overview.value;
  const is_unread = unreadConversations > 0;
  useEffect(() => {
    show(is_unread, alerts);
    return () => show(false, 0);
  }, [is_unread, alerts]);
}

function show(is_unread: boolean, mentions: number): void {
  const icon = document.querySelector<HTMLLinkElement>('link[rel="icon"]');
  if (icon !== null) icon.href = iconOf(is_unread, mentions);
  const { setAppBadge, clearAppBadge } = navigator as Badging;
  // `undefined` shows a dot. Rejected if the page is not installed.
  const shown =
    is_unread || mentions > 0
      ? setAppBadge?.call(navigator, mentions > 0 ? mentions : undefined)
      : clearAppBadge?.call(navigator);
  void shown?.catch(() => {});
}

/** Static files: the content security policy forbids `data:` URLs, which drawn icons would need. */
export function iconOf(is_unread: boolean, mentions: number): string {
  if (mentions > 9) return "favicon-9-plus.svg";
  if (mentions > 0) return `favicon-${mentions}.svg`;
  return is_unread ? "favicon-unread.svg" : "favicon.svg";
}
