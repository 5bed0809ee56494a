// Shows messages outside of the page while it is open, follows their edits, and takes them away when
// they are read or deleted, or when the user loses their room or the session.

import { effect } from "@preact/signals";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import { threadWords } from "../../core/i18n/threads/words.ts";
import { labelledName } from "../../ui/guest-label.tsx";
import { contentOf } from "../message-view/summary.ts";
import { openRoom, showMessage } from "../../ui/navigation/route.ts";
import { isSilenced } from "../../core/store/blocked.ts";
import { newEvents } from "../../core/store/session.ts";
import { teamSettings } from "../../core/store/team.ts";
import { isThreadOpen } from "../../ui/navigation/view-state.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { changesOf, currentMessage } from "../../core/sync/current-message.ts";
import type { MessageEvent, RoomEvent, RoomId, Seq } from "../../core/protocol/event.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { isAnswered } from "../../core/sync/unread.ts";
import { canSee, isAttended } from "../../ui/seen.ts";
import { ability, subscribe, worker } from "./device.ts";
import { currentPreferences, followPreferences, preferences } from "./preferences.ts";
import { notifies, ringingCall } from "./reason.ts";
import { ring } from "./ring.tsx";
import { playSound } from "./sound.ts";
import { followWaitingCalls } from "./waiting-calls.ts";

const TEXT_CHARS_MAX = 200;

/** What the service worker sends after a click on a notification. */
interface Opened {
  open: { room: number; seq: number };
}

/** The `data` of a notification. `edit`: the edit whose text it shows. */
interface Shown {
  room?: RoomId;
  seq?: Seq;
  edit?: Seq;
  /** A keyword in a thread that the user does not follow, where nothing counts as unread. */
  isUnfollowed?: boolean;
  /** It announces an incoming huddle, and stays on the screen. */
  ringing?: boolean;
}

/** The notifications of a browser without a service worker, which could list them. */
const withoutWorker = new Map<string, Notification>();

/** Returns what ends it. */
export function showNotifications(workspace: Workspace): () => void {
  const until = new AbortController();
  followPreferences(workspace, until.signal);
  if (ability() === "granted" && workspace.storage.notifications === "on") void subscribe().catch(() => {});
  const notifiedHuddles = new Map<RoomId, Seq>();
  newEvents.notify = async (room, event) => {
    if (event.kind === "message" && event.huddle !== undefined) notifiedHuddles.set(room.id, event.seq);
    if (isSilenced(workspace.blocked.peek(), room, event)) return;
    const current = await currentPreferences();
    if (!notifies(room, event, workspace.user.id, current, new Date())) return;
    const call = ringingCall(room, event, teamSettings.peek()?.call_url, new Date());
    if (call !== undefined) ring(workspace, { room, event, ...call, isInView: isInView(room, event) });
    if (isInView(room, event)) return;
    if (workspace.storage.has_sound && call === undefined) playSound();
    if (!isAttended() && workspace.storage.notifications === "on" && ability() === "granted")
      // The message may be deleted while its notification appears.
      void show(workspace, room, event, current.hide_text, call !== undefined).then(() => update(workspace));
  };
  until.signal.addEventListener("abort", followWaitingCalls(workspace, notifiedHuddles, newEvents.notify));
  navigator.serviceWorker?.addEventListener(
    "message",
    ({ data }: { data: Partial<Opened> }) => {
      if (data.open !== undefined) showMessage(data.open.room, data.open.seq);
    },
    { signal: until.signal },
  );
  const stop = effect(() => {
    void workspace.changes.value;
    void update(workspace);
    const { alerts } = workspace.overview.value;
    // On the icon of an installed page.
    void navigator.setAppBadge?.(alerts).catch(() => {});
  });
  return () => {
    until.abort();
    stop();
    newEvents.notify = () => {};
    // The next user of the device must not find them.
    void shownNotifications().then((all) => {
      for (const notification of all) notification.close();
    });
    void navigator.setAppBadge?.(0).catch(() => {});
  };
}

function isInView(room: RoomSync, { reply_to, thread_only }: MessageEvent): boolean {
  if (reply_to !== undefined && isThreadOpen(room.id, reply_to) && canSee("panel")) return true;
  return !thread_only && openRoom.value === room.id && canSee("room");
}

/** Whether the message of a notification was read, on this device or another one. */
function isRead(workspace: Workspace, room: RoomSync, event: RoomEvent | undefined, data: Shown): boolean {
  const threads = workspace.threads.peek();
  if (event?.kind === "message" && event.thread_only) {
    if (data.isUnfollowed) return isInView(room, event);
    const thread = threads?.of(room.id, event.reply_to ?? 0);
    return thread !== undefined && (thread.unread === 0 || thread.read >= event.seq);
  }
  // A message that is not loaded may be a reply.
  if (event === undefined && (threads?.unread.peek().some((one) => one.room.id === room.id) ?? true)) return false;
  if (event?.kind === "message") {
    if (workspace.engine.reads.of(room.id) >= event.seq) return true;
    if (isAnswered(event, changesOf(room.log.pieces), workspace.user.id)) return true;
  }
  return workspace.unread(room).count === 0;
}

async function show(
  workspace: Workspace,
  room: RoomSync,
  event: MessageEvent,
  hidesText: boolean,
  rings: boolean,
): Promise<void> {
  const ringing = rings && event.huddle !== undefined;
  const name = event.shown_name ?? labelledName(workspace, event.author);
  const where = room.kind === "direct" ? undefined : workspace.titleOf(room);
  const thread = event.thread_only && threadWords.value.repliedTo;
  const title = [name, where, thread].filter(Boolean).join(" · ");
  const text = allWords.value.notifications;
  const options = {
    // As the service worker names it, so that a message is shown once.
    tag: `room-${room.id}`,
    body: hidesText || ringing ? "" : contentOf(event, TEXT_CHARS_MAX),
    requireInteraction: ringing,
    icon: "icon-192.png",
    badge: "icon-192.png",
    data: {
      room: room.id,
      seq: event.seq,
      ringing,
      ...(event.thread_only && !event.following && { isUnfollowed: true }),
    },
  };
  const { calls } = teamWords.value;
  const [hidden, full] = ringing ? [calls.incoming, calls.calling(name)] : [text.message, title];
  const shown_title = hidesText ? hidden : full;
  const registration = await worker();
  if (registration !== undefined) {
    const others = await registration.getNotifications({ tag: options.tag });
    // Another tab shows it, or a newer one.
    if (others.some(({ data }) => (data as { seq: number }).seq >= event.seq)) return;
    // Otherwise the browser would replace the last one without a sign.
    const renotify = others.length > 0;
    return registration.showNotification(shown_title, { ...options, renotify } as NotificationOptions);
  }
  showWithoutWorker(shown_title, options);
}

function showWithoutWorker(title: string, options: NotificationOptions & { tag: string }): void {
  const notification = new Notification(title, options);
  withoutWorker.set(options.tag, notification);
  notification.onclose = () => {
    if (withoutWorker.get(options.tag) === notification) withoutWorker.delete(options.tag);
  };
  notification.onclick = () => {
    window.focus();
    showMessage(options.data.room, options.data.seq);
    notification.close();
  };
}

async function shownNotifications(): Promise<Notification[]> {
  return (await (await worker())?.getNotifications()) ?? [...withoutWorker.values()];
}

/** Brings the notifications up to date, also those that a push service has delivered. */
async function update(workspace: Workspace): Promise<void> {
  const registration = await worker();
  for (const notification of await shownNotifications()) {
    const data: Shown = notification.data ?? {};
    const room = workspace.room(data.room);
    if (room === undefined) {
      // The user has lost the room. Without a connection it may be one that the page does not know yet.
      if (data.room !== undefined && workspace.status.peek().kind === "ready") notification.close();
      continue;
    }
    const event = room.log.find(data.seq ?? 0);
    const message = event?.kind === "message" ? currentMessage(event, changesOf(room.log.pieces)) : undefined;
    if (message?.deleted || isRead(workspace, room, event, data)) {
      notification.close();
      continue;
    }
    const replace = async (title: string, body: string, changed: Shown) => {
      const { tag, icon } = notification;
      const options = { tag, icon, badge: icon, body, silent: true, data: { ...data, ...changed } };
      if (registration === undefined) showWithoutWorker(title, options);
      else await registration.showNotification(title, options);
    };
    if (data.ringing && event !== undefined && message?.huddle?.ended_ms !== undefined) {
      const caller = preferences.peek()?.hide_text === false ? labelledName(workspace, event.author) : "";
      await replace(teamWords.value.calls.missed, caller, { ringing: false });
    }
    // A notification without a text belongs to a user who hides texts.
    if (message?.edited !== undefined && message.edited.seq > (data.edit ?? 0) && notification.body !== "")
      await replace(notification.title, contentOf(message, TEXT_CHARS_MAX), { edit: message.edited.seq });
  }
}
