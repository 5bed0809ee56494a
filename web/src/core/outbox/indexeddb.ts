// Unsent messages and requests in IndexedDB: one object store for all tabs, ordered by an auto-incremented key.

import type { ItemStorage, StoredItem } from "./storage.ts";

const DATABASE = "chatterbox";
const STORE = "outbox";
/** Safari sometimes never answers after the device has slept. */
const ANSWER_MS_MAX = 3_000;

interface RowFields {
  order?: number;
  account: string;
}

/**
 * `account` separates the users of one device, and the messages of a user from the requests, which
 * share the object store: a newer version of the database would lock out pages of older releases.
 */
export function indexedDbStorage<Item extends StoredItem>(
  account: string,
  name = DATABASE,
): ItemStorage<Item> {
  type Row = Item & RowFields;
  let opened: Promise<IDBDatabase> | undefined;

  const attempt = async <Result>(
    mode: IDBTransactionMode,
    use: (rows: IDBObjectStore) => IDBRequest<Result>,
  ): Promise<Result> => {
    const database = await (opened ??= open(name, () => {
      opened = undefined;
    }));
    // "strict" reports success only once the data is on disk, not in the cache of the system.
    const transaction = database.transaction(STORE, mode, { durability: "strict" });
    const request = use(transaction.objectStore(STORE));
    await committed(transaction);
    return request.result;
  };

  /**
   * Tries twice: systems end the browser's database process while the page is in the background,
   * and the page learns of it only when its next transaction fails.
   */
  const run: typeof attempt = async (mode, use) => {
    try {
      return await inTime(attempt(mode, use));
    } catch {
      void opened?.then((database) => database.close()).catch(() => {});
      opened = undefined;
      return inTime(attempt(mode, use));
    }
  };

  return {
    async add(item) {
      keepStorage();
      await run("readwrite", (rows) => rows.add({ ...item, account } satisfies Row)).catch(
        (error: unknown) => {
          // The first attempt has stored the item, but its answer was lost.
          if (!(error instanceof DOMException && error.name === "ConstraintError")) throw error;
        },
      );
    },
    async replace(item) {
      await run("readwrite", (rows) => {
        const found = rows.index("cid").getKey([account, item.cid]);
        found.onsuccess = () => {
          if (typeof found.result !== "number") return;
          rows.put({ ...item, account, order: found.result } satisfies Row);
        };
        return found;
      });
    },
    async remove(cid) {
      await run("readwrite", (rows) => {
        const found = rows.index("cid").getKey([account, cid]);
        found.onsuccess = () => {
          if (found.result !== undefined) rows.delete(found.result);
        };
        return found;
      });
    },
    async load() {
      const found = await run(
        "readonly",
        (rows) => rows.index("account").getAll(account) as IDBRequest<Row[]>,
      );
      return found.map(({ order: _order, account: _account, ...item }) => item as unknown as Item);
    },
    async removeAll() {
      await run("readwrite", (rows) => {
        const found = rows.index("account").getAllKeys(account);
        found.onsuccess = () => {
          for (const key of found.result) rows.delete(key);
        };
        return found;
      });
    },
  };
}

let has_asked = false;

/**
 * Asks the browser not to delete unsent messages when the disk is full. Not on plain HTTP. Once,
 * because some browsers ask the user.
 */
function keepStorage(): void {
  if (has_asked) return;
  has_asked = true;
  const storage: StorageManager | undefined = navigator.storage;
  void storage?.persist().catch(() => {});
}

function open(name: string, lost: () => void): Promise<IDBDatabase> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open(name, 1);
    request.onupgradeneeded = () => {
      const rows = request.result.createObjectStore(STORE, {
        keyPath: "order",
        autoIncrement: true,
      });
      rows.createIndex("account", "account");
      rows.createIndex("cid", ["account", "cid"], { unique: true });
    };
    request.onsuccess = () => {
      const database = request.result;
      // A newer page in another tab upgrades the schema, which needs all connections closed.
      database.onversionchange = () => {
        database.close();
        lost();
      };
      database.onclose = lost;
      resolve(database);
    };
    request.onerror = () => reject(request.error);
  });
}

function committed(transaction: IDBTransaction): Promise<void> {
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve();
    // Also follows the error of a request.
    transaction.onabort = () => reject(transaction.error);
  });
}

function inTime<Result>(work: Promise<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error("no answer")), ANSWER_MS_MAX);
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
