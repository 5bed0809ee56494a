// Shows messages outside of the page while it is open, and takes them away when they are read.

import { effect } from "@preact/signals";

import type { NotificationPreferences } from "../generated/api.ts";
import { notifications } from "../http/notifications.ts";
import { allWords } from "../i18n/on-demand/words.ts";
import { plainText } from "../markdown/plain-text.ts";
import { openRoom, showMessage } from "../store/route.ts";
import { newEvents } from "../store/session.ts";
import type { Workspace } from "../store/workspace.ts";
import type { MessageEvent } from "../sync/event.ts";
import type { RoomSync } from "../sync/room-sync.ts";
import { ability, subscribe, worker } from "./device.ts";
import { notifies } from "./reason.ts";
import { playSound } from "./sound.ts";

const TEXT_CHARS_MAX = 200;
const NONE: NotificationPreferences = {
  paused_until_ms: 0,
  quiet_from: 0,
  quiet_until: 0,
  time_zone: "",
  keywords: [],
  hide_text: false,
};

/** What the service worker sends after a click on a notification. */
interface Opened {
  open: { room: number; seq: number };
}

let preferences = NONE;

export function preferencesChanged(changed: NotificationPreferences): void {
  preferences = changed;
}

/** Returns what ends it. */
export function showNotifications(workspace: Workspace): () => void {
  const until = new AbortController();
  void notifications().then(({ preferences }) => preferencesChanged(preferences), () => {});
  if (ability() === "granted" && workspace.storage.notifications === "on") void subscribe().catch(() => {});
  newEvents.notify = (room, event) => {
    const now = new Date();
    if (!notifies(room, event, workspace.user.id, preferences, now)) return;
    const is_seen = document.visibilityState === "visible" && document.hasFocus();
    if (is_seen && openRoom.value === room.id) return;
    if (workspace.storage.has_sound) playSound();
    if (!is_seen && workspace.storage.notifications === "on" && ability() === "granted")
      void show(workspace, room, event);
  };
  navigator.serviceWorker?.addEventListener(
    "message",
    ({ data }: { data: Partial<Opened> }) => {
      if (data.open !== undefined) showMessage(data.open.room, data.open.seq);
    },
    { signal: until.signal },
  );
  const stop = effect(() => {
    void workspace.changes.value;
    void closeRead(workspace);
    const { calls } = workspace.overview.value;
    // On the icon of an installed page.
    void navigator.setAppBadge?.(calls).catch(() => {});
  });
  return () => {
    until.abort();
    stop();
    newEvents.notify = () => {};
  };
}

async function show(workspace: Workspace, room: RoomSync, event: MessageEvent): Promise<void> {
  const { name } = workspace.authorOf(event);
  const file = event.files?.[0]?.name ?? "";
  const title = room.kind === "direct" ? name : `${name} · ${workspace.titleOf(room)}`;
  const text = allWords.value.notifications;
  const options = {
    // As the service worker names it, so that a message is shown once.
    tag: `room-${room.id}`,
    body: preferences.hide_text ? "" : plainText(event.body, TEXT_CHARS_MAX) || file,
    icon: "favicon.svg",
    data: { room: room.id, seq: event.seq },
  };
  const shown_title = preferences.hide_text ? text.message : title;
  const registration = await worker();
  if (registration !== undefined) {
    const others = await registration.getNotifications({ tag: options.tag });
    // Another tab shows it, or a newer one.
    if (others.some(({ data }) => (data as { seq: number }).seq >= event.seq)) return;
    // Otherwise the browser would replace the last one without a sign.
    const renotify = others.length > 0;
    return registration.showNotification(shown_title, { ...options, renotify } as NotificationOptions);
  }
  const notification = new Notification(shown_title, options);
  notification.onclick = () => {
    window.focus();
    showMessage(room.id, event.seq);
    notification.close();
  };
}

/** Also what was read on another device. */
async function closeRead(workspace: Workspace): Promise<void> {
  const shown = (await (await worker())?.getNotifications()) ?? [];
  for (const notification of shown) {
    const { room: id } = (notification.data ?? {}) as { room?: number };
    const room = workspace.rooms.peek().find((one) => one.id === id);
    if (room !== undefined && workspace.unread(room).count === 0) notification.close();
  }
}
