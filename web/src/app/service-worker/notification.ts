// The notification for a message that a push service has delivered, and which notifications call the
// person again. Tests: test/app/service-worker/notification.test.ts

/** Where a click leads. */
export interface MessageLink {
  room: number;
  seq: number;
}

/** As the gateway writes it (notifications/payload.rs). */
interface Payload extends MessageLink {
  /** In the user's language. */
  notification: { title: string; body: string; lang?: string };
  app_badge: number;
  ringing: Ringing;
}

/** Present for an incoming huddle. */
export interface Ringing {
  /** The user who is being called. */
  user: number;
  /** The text that replaces "Ann is calling" when the ringing stops. */
  afterwards: { title: string; body: string };
}

export type Before = Pick<Notification, "title" | "body" | "data">;

export interface Shown {
  title: string;
  /** TypeScript does not know `renotify`. */
  options: NotificationOptions & { tag: string; renotify?: boolean };
  /** The count for the app icon. A late or repeated notification has none, because its count is outdated. */
  count?: number | undefined;
  ringing?: Ringing;
}

/**
 * `others`: what is or was shown for the same room. A message may arrive twice, or after a newer one: then
 * the newer one stays, without a sound.
 */
export function replacing(next: Shown, others: readonly Before[]): Shown {
  const seq = next.options.data?.seq ?? 0;
  // A test notification has no `seq`, and always alerts.
  const newer = others.find(({ data }) => seq > 0 && rankOf(data) >= rankOf(next.options.data));
  if (newer === undefined) return { ...next, options: { ...next.options, renotify: others.length > 0 } };
  const { title, body, data } = newer;
  return { title, options: { ...next.options, body, data, silent: true, ...(next.ringing && { requireInteraction: !!data.ringing }) } };
}

/** A missed call has the `seq` of the call that it replaces. */
function rankOf(data: { seq?: number; ringing?: boolean } | null): number {
  return (data?.seq ?? 0) - (data?.ringing ? 0.5 : 0);
}

export function notificationOf(received: unknown): Shown {
  const payload = (received ?? {}) as Partial<Payload>;
  const { room, seq, notification, ringing } = payload;
  return {
    title: notification?.title || "Chatterbox",
    count: payload.app_badge,
    ...(ringing && { ringing }),
    options: {
      body: notification?.body ?? "",
      lang: notification?.lang ?? "",
      icon: "icon-192.png",
      // Android shows its silhouette in the status bar.
      badge: "icon-192.png",
      // The next message of the room replaces this one.
      tag: room === undefined ? "test" : `room-${room}`,
      data: { room, seq, ...(ringing && { ringing: true }) },
      ...(ringing && { requireInteraction: true }),
    },
  };
}
