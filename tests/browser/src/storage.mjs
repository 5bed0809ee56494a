// What the web app has put into a browser's storage.

import { expect } from "../../support/expect.mjs";

/**
 * Every entry of localStorage, sessionStorage, IndexedDB and CacheStorage as one line. Leaves out the cached
 * files of the web app itself, which are the same for everyone.
 * @type {(page: import("@playwright/test").Page) => Promise<string[]>}
 */
export function storedIn(page) {
  return page.evaluate(async () => {
    const result = (request) =>
      new Promise((resolve, reject) => {
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(request.error);
      });
    const lines = [];
    for (const [name, storage] of Object.entries({ localStorage, sessionStorage }))
      for (const [key, value] of Object.entries(storage)) lines.push(`${name} ${key} ${value}`);
    for (const { name } of await indexedDB.databases()) {
      const opening = indexedDB.open(name);
      // The web app has deleted the database meanwhile, and this must not create it again.
      opening.onupgradeneeded = () => opening.transaction.abort();
      const database = await result(opening).catch(() => undefined);
      for (const store of database?.objectStoreNames ?? [])
        for (const row of await result(database.transaction(store).objectStore(store).getAll()))
          lines.push(`indexedDB ${name} ${typeof row === "string" ? row : JSON.stringify(row)}`);
      database?.close();
    }
    for (const name of await caches.keys())
      for (const { url } of await (await caches.open(name)).keys())
        if (!/\/(assets\/[\w.-]+|favicon[\w-]*\.svg|manifest\.webmanifest|retry\.js)?$/.test(url))
          lines.push(`caches ${name} ${url}`);
    return lines;
  });
}

/** Waits until the history on the device has this text. */
export async function untilStored({ page }, text) {
  const hasText = (line) => /^indexedDB \S+history /.test(line) && line.includes(text);
  await expect
    .poll(async () => (await storedIn(page)).some(hasText), { message: `"${text}" is stored` })
    .toBe(true);
}

/** Waits until no entry of any storage matches. */
export async function untilGone({ page }, pattern, timeout) {
  await expect
    .poll(async () => (await storedIn(page)).filter((line) => pattern.test(line)), { timeout })
    .toEqual([]);
}

/** What the sign-in screen stores by itself: the team's public name and logo, and empty placeholders. */
const SIGN_IN_SCREEN =
  /^(localStorage chatterbox\.(team|logo) .*|sessionStorage chatterbox\.[\w-]+ (false)?)$/;

/** The entries that a visitor who never signed in would not have. */
export async function leftIn(page) {
  return (await storedIn(page)).filter((line) => !SIGN_IN_SCREEN.test(line));
}
