// The notification for a message that a push service has delivered, and which notifications call the
// person again. Tests: test/app/service-worker/notification.test.ts

/** Where a click leads. */
export interface MessageLink {
  room: number;
  seq: number;
}

/** As the gateway writes it (notifications/outbox.rs). */
interface Payload extends MessageLink {
  /** Empty if the user hides texts. */
  title: string;
  body: string;
  count: number;
}

/** The service worker has no texts of the page. */
const TEXTS = {
  en: { message: "New message", messages: (count: number) => `${count} new messages` },
  de: { message: "Neue Nachricht", messages: (count: number) => `${count} neue Nachrichten` },
};

export type Before = Pick<Notification, "title" | "body" | "data">;

export interface Shown {
  title: string;
  /** TypeScript does not know `renotify`. */
  options: NotificationOptions & { tag: string; renotify?: boolean };
}

/**
 * `others`: what is or was shown for the same room. A message may arrive twice, or after a newer one: then
 * the newer one stays, without a sound.
 */
export function replacing(next: Shown, others: readonly Before[]): Shown {
  const seqOf = (data: unknown) => (data as Partial<MessageLink> | null | undefined)?.seq ?? 0;
  const newer = others.find(({ data }) => seqOf(data) >= seqOf(next.options.data));
  if (newer === undefined) return { ...next, options: { ...next.options, renotify: others.length > 0 } };
  const { title, body, data } = newer;
  return { title, options: { ...next.options, body, data, silent: true } };
}

export function notificationOf(received: unknown, language: string): Shown {
  const { room, seq, title = "", body = "", count = 1 } = (received ?? {}) as Partial<Payload>;
  const text = language.startsWith("de") ? TEXTS.de : TEXTS.en;
  const several = count > 1 ? text.messages(count) : "";
  return {
    title: title || several || text.message,
    options: {
      body: title === "" ? "" : [several, body].filter(Boolean).join(": "),
      icon: "favicon.svg",
      // The next message of the room replaces this one.
      tag: room === undefined ? "chat" : `room-${room}`,
      data: { room, seq },
    },
  };
}
