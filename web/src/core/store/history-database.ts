// The history on the device in IndexedDB. An installation has one session cookie, so its database holds the
// history of one account at a time.

import type { HistoryStorage } from "../sync/device-history.ts";
import { storedName } from "./stored-name.ts";

const DATABASE = storedName("history");
const STORE = "records";

/** Keeps no connection open, because that would block another tab from deleting the database. */
export const historyDatabase: HistoryStorage = async (mode, use) => {
  const opening = indexedDB.open(DATABASE, 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore(STORE);
  const database = await resultOf(opening);
  try {
    const transaction = database.transaction(STORE, mode);
    const store = transaction.objectStore(STORE);
    const committed = new Promise((resolve, reject) => {
      transaction.oncomplete = resolve;
      transaction.onabort = () => reject(transaction.error);
    });
    const used = use({
      get: (key) => resultOf(store.get(key)),
      put: (key, json) => store.put(json, key),
      delete: (key) => store.delete(key),
      clear: () => store.clear(),
    });
    return (await Promise.all([used, committed]))[0];
  } finally {
    database.close();
  }
};

export async function deleteHistory(): Promise<void> {
  try {
    await resultOf(indexedDB.deleteDatabase(DATABASE));
  } catch {
    // A browser without IndexedDB has no history.
  }
}

function resultOf<Result>(request: IDBRequest<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}
