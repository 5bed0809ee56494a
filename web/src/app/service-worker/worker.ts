// The service worker: caches the page and its files, so that it starts without waiting for the network.
// It never caches messages; the page itself stores rooms and messages (localStorage, IndexedDB).

import { type Before, notificationOf, type MessageLink, type Ringing, replacing, type Shown } from "./notification.ts";
import { receiveShare } from "./share.ts";
import { filesOf, isApp, judge, strategyOf, wantsFreshPage } from "./strategy.ts";

/** After this time the page starts from the cache, even if the gateway accepted the request. */
const NETWORK_MS_MAX = 3_000;
/** On a slow link, a new version is cached for the next visit instead of interrupting this one. */
const UPDATE_MS_MAX = 30_000;
/** Open tabs may still need the files of an older version. */
const FILES_KEPT_MS = 30 * 24 * 60 * 60 * 1_000;
/** Firefox stops a worker 30 seconds after its last event. */
const RING_MS = 24_000;
const RING_CHECK_MS = 2_000;

/** Declared here, because TypeScript's types for service workers conflict with those for pages. */
interface WorkerScope {
  readonly location: { readonly href: string };
  readonly clients: {
    claim(): Promise<void>;
    get(id: string): Promise<WindowClient | undefined>;
    matchAll(options: { type: "window"; includeUncontrolled: boolean }): Promise<readonly WindowClient[]>;
    openWindow(url: string): Promise<unknown>;
  };
  readonly registration: Pick<ServiceWorkerRegistration, "getNotifications" | "showNotification">;
  skipWaiting(): Promise<void>;
  addEventListener(kind: "install" | "activate", run: (event: ExtendableEvent) => void): void;
  addEventListener(kind: "fetch", run: (event: FetchEvent) => void): void;
  addEventListener(kind: "push", run: (event: PushEvent) => void): void;
  addEventListener(kind: "notificationclick", run: (event: NotificationEvent) => void): void;
}
interface ExtendableEvent {
  waitUntil(done: Promise<unknown>): void;
}
interface PushEvent extends ExtendableEvent {
  readonly data: { json(): unknown } | null;
}
interface NotificationEvent extends ExtendableEvent {
  readonly notification: Notification;
}
interface WindowClient {
  readonly url: string;
  focus(): Promise<WindowClient>;
  postMessage(message: unknown): void;
}
interface FetchEvent extends ExtendableEvent {
  readonly request: Request;
  /** The window that a navigation creates. */
  readonly resultingClientId: string;
  respondWith(answer: Promise<Response>): void;
}

const scope = self as unknown as WorkerScope;

/** The address of the page, and its key in the cache. */
const INDEX = new URL(".", scope.location.href).href;
/** The language whose texts are cached: register.ts. */
const LANGUAGE = new URL(scope.location.href).searchParams.get("language") ?? "en";
/** All chats of one host share its caches: those below a path have it in the name. */
const CACHE = `chatterbox-shell${new URL(INDEX).pathname.slice(1)}`;

scope.addEventListener("install", (event) => {
  event.waitUntil(cacheShell().then(() => scope.skipWaiting()));
});

scope.addEventListener("activate", (event) => {
  event.waitUntil(scope.clients.claim());
});

scope.addEventListener("fetch", (event) => {
  const { request } = event;
  switch (strategyOf(request, INDEX)) {
    case "shell":
      event.respondWith(shell(event));
      return;
    case "asset":
      event.respondWith(asset(request));
      return;
    case "share":
      event.respondWith(receiveShare(request, INDEX));
      return;
    case "network":
      return;
  }
});

/** One notification after the other, because each looks at what is shown. */
let showing = Promise.resolve();

/** The last one of each room, which the person may have closed before it arrives again. */
const last = new Map<string, Before>();

// Browsers end the subscription of a page that shows nothing.
scope.addEventListener("push", (event) => {
  const next = notificationOf(event.data?.json());
  const shown = inTurn(() => show(next));
  event.waitUntil(shown.then(() => next.ringing && stopRinging(next, next.ringing)));
});

function inTurn(change: () => Promise<void>): Promise<void> {
  showing = showing.catch(() => {}).then(change);
  return showing;
}

/** No push message follows a call that the user answers on another device, so the worker asks the gateway. */
async function stopRinging({ options }: Shown, { user, afterwards }: Ringing): Promise<void> {
  const { room, seq } = options.data as MessageLink;
  const find = async () =>
    (await scope.registration.getNotifications({ tag: options.tag })).find(
      ({ data }) => data?.ringing && data.seq === seq,
    );
  let isAnswered = false;
  for (const endMs = Date.now() + RING_MS; !isAnswered && Date.now() < endMs; ) {
    await new Promise((resolve) => setTimeout(resolve, RING_CHECK_MS));
    if ((await find()) === undefined) return;
    const signal = AbortSignal.timeout(RING_CHECK_MS);
    const huddle: { people?: { id: number }[] } = await fetch(`${INDEX}api/v1/rooms/${room}/huddle`, { signal })
      .then((answer) => answer.json())
      .catch(() => ({}));
    isAnswered = huddle.people?.some(({ id }) => id === user) ?? false;
  }
  await inTurn(async () => {
    const ringing = await find();
    if (ringing === undefined || isAnswered) return ringing?.close();
    // It keeps `data.ringing`, so that "Missed call" can still replace it.
    const quiet = { ...options, body: afterwards.body, silent: true, requireInteraction: false };
    await scope.registration.showNotification(afterwards.title, quiet);
  });
}

scope.addEventListener("notificationclick", (event) => {
  event.notification.close();
  event.waitUntil(open((event.notification.data ?? {}) as Partial<MessageLink>));
});

async function show(next: Shown): Promise<void> {
  const { tag } = next.options;
  const shown = await scope.registration.getNotifications({ tag });
  const closed = shown.length === 0 ? last.get(tag) : undefined;
  const { title, options, count } = replacing(next, closed === undefined ? shown : [closed]);
  last.set(tag, { title, body: options.body ?? "", data: options.data });
  await scope.registration.showNotification(title, options);
  if (count !== undefined) await navigator.setAppBadge?.(count).catch(() => {});
}

async function open({ room, seq }: Partial<MessageLink>): Promise<void> {
  const windows = await scope.clients.matchAll({ type: "window", includeUncontrolled: true });
  const page = windows.find(({ url }) => isApp(url, INDEX));
  if (page === undefined) {
    await scope.clients.openWindow(room === undefined ? INDEX : `${INDEX}#/rooms/${room}/${seq}`);
    return;
  }
  await page.focus();
  if (room !== undefined) page.postMessage({ open: { room, seq } });
}

async function cacheShell(): Promise<void> {
  const index = await fetch(INDEX, { cache: "no-cache", redirect: "manual" });
  const html = await textOf(index);
  if (judge({ type: index.type, status: index.status, html }) !== "keep")
    throw new Error(`loading the page failed with status ${index.status}`);
  await updateCache(index, html);
}

/** Caches a page and the files that it refers to, and deletes those of old versions. */
async function updateCache(index: Response, html: string): Promise<void> {
  const cache = await caches.open(CACHE);
  const before = await (await cache.match(INDEX))?.text();
  const files = filesOf(html, LANGUAGE);
  const isCached = before === html && (await Promise.all(files.map((file) => cache.match(file)))).every(Boolean);
  if (!isCached) await cache.addAll(files);
  // Written last, so that a cached page always has all of its files. Its headers may have changed on their own.
  await cache.put(INDEX, index);
  if (isCached) return;
  const wanted = new Set(["", ...files].map((name) => new URL(name, INDEX).href));
  for (const request of await cache.keys()) {
    if (wanted.has(request.url)) continue;
    const loaded_ms = Date.parse((await cache.match(request))?.headers.get("date") ?? "");
    if (!(Date.now() - loaded_ms < FILES_KEPT_MS)) await cache.delete(request);
  }
}

/** Set from asking a page to reload until that reload, which not every browser marks as one. */
let isReloadDue = false;

async function shell(event: FetchEvent): Promise<Response> {
  const cached = isReloadDue || wantsFreshPage(event.request) ? undefined : await cachedShell();
  isReloadDue = false;
  if (cached === undefined) return freshShell(event);
  event.waitUntil(revalidate(event, cached.clone()).catch(() => {}));
  return cached;
}

/** Reloads a page that started from the cache if the network has another: a new version, or a proxy's sign-in. */
async function revalidate(event: FetchEvent, cached: Response): Promise<void> {
  const startMs = Date.now();
  const { answer, html, verdict } = await fetchShell(event.request.url, UPDATE_MS_MAX);
  if (verdict === "replace") return;
  if (html !== (await cached.text()) && Date.now() - startMs < NETWORK_MS_MAX) {
    isReloadDue = true;
    (await scope.clients.get(event.resultingClientId))?.postMessage("outdated");
  }
  if (verdict === "keep") await updateCache(answer, html);
}

async function fetchShell(url: string, timeoutMs: number) {
  const signal = AbortSignal.timeout(timeoutMs);
  const answer = await fetch(url, { cache: "no-cache", credentials: "same-origin", redirect: "manual", signal });
  const html = await textOf(answer);
  return { answer, html, verdict: judge({ type: answer.type, status: answer.status, html }) };
}

async function freshShell(event: FetchEvent): Promise<Response> {
  try {
    const { answer, html, verdict } = await fetchShell(event.request.url, NETWORK_MS_MAX);
    switch (verdict) {
      case "keep":
        event.waitUntil(updateCache(answer.clone(), html).catch(() => {}));
        return answer;
      case "show":
        return answer;
      case "replace":
        return (await cachedShell()) ?? answer;
    }
  } catch (error) {
    const answer = await cachedShell();
    if (answer === undefined) throw error;
    return answer;
  }
}

async function textOf(answer: Response): Promise<string> {
  return answer.status === 200 ? answer.clone().text() : "";
}

async function cachedShell(): Promise<Response | undefined> {
  return (await caches.open(CACHE)).match(INDEX);
}

async function asset(request: Request): Promise<Response> {
  const cache = await caches.open(CACHE);
  const found = await cache.match(request);
  if (found !== undefined) return found;
  const answer = await fetch(request);
  if (answer.ok && answer.type === "basic") await cache.put(request, answer.clone());
  return answer;
}
