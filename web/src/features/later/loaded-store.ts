// Lets message rows read the Later store without adding its code to the first bundle.

import { type Signal, signal } from "@preact/signals";

import type { Later } from "./store.ts";
import type { Workspace } from "../../core/store/workspace.ts";

const stores = new WeakMap<Workspace, Signal<Later | undefined>>();

/** The value is undefined until `laterOf` has created the store. */
export function loadedLater(workspace: Workspace): Signal<Later | undefined> {
  const store = stores.get(workspace) ?? signal<Later>();
  stores.set(workspace, store);
  return store;
}
