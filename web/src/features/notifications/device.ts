// The notifications of this device: the permission of the browser, and messages for a closed page.

import * as api from "../../core/http/notifications.ts";
import { newCid } from "../../core/store/session.ts";
import type { Workspace } from "../../core/store/workspace.ts";

/**
 * `installable`: an iPhone or iPad, which allows notifications only to a page on the home screen.
 * `insecure`: without HTTPS, no browser has notifications.
 */
export type Ability = "granted" | "denied" | "default" | "installable" | "insecure";

export function ability(): Ability {
  if ("Notification" in globalThis) return Notification.permission;
  return isSecureContext ? "installable" : "insecure";
}

/** Must be called by a click: browsers refuse other questions. */
export async function turnOn(workspace: Workspace): Promise<Ability> {
  if (ability() === "default") await Notification.requestPermission();
  if (ability() === "granted") {
    workspace.storage.notifications = "on";
    await subscribe();
  }
  return ability();
}

export async function turnOff(workspace: Workspace): Promise<void> {
  workspace.storage.notifications = "off";
  const subscription = await (await worker())?.pushManager?.getSubscription();
  await subscription?.unsubscribe();
  await api.unsubscribePush();
}

/** Repeated at each start, because browsers end subscriptions without a word. */
export async function subscribe(): Promise<void> {
  const push = (await worker())?.pushManager;
  const { push_key: applicationServerKey, subscribed } = await api.notifications();
  if (push === undefined || applicationServerKey === undefined) return;
  const before = await push.getSubscription();
  if (before !== null && subscribed) return;
  // A browser without a push service refuses. Notifications then need an open page.
  const options = { userVisibleOnly: true, applicationServerKey };
  const made = await push.subscribe(options).catch(async () => {
    // The cluster has another key than the one of the old subscription.
    await before?.unsubscribe();
    return push.subscribe(options).catch(() => undefined);
  });
  const { endpoint, keys } = made?.toJSON() ?? {};
  if (endpoint === undefined || keys === undefined) return;
  const { p256dh = "", auth = "" } = keys;
  await api.subscribePush({ cid: newCid(), endpoint, keys: { p256dh, auth } });
}

export async function worker(): Promise<ServiceWorkerRegistration | undefined> {
  const container: ServiceWorkerContainer | undefined = navigator.serviceWorker;
  return container?.getRegistration();
}
