// Tells the parts of the page that a list of the whole team has changed on the server
// (docs/protocol.md, section 2.10).

import { Loader } from "./loader.ts";
import type { Workspace } from "./workspace.ts";

/** `workspace.userCache` keeps the people up to date itself. */
export type ListKind = "groups" | "emoji" | "settings";

/** Calls `listener` when the list may have changed, until the returned function is called. */
export function onListChanged(workspace: Workspace, kind: ListKind, listener: () => void): () => void {
  return workspace.userCache.onChange((kinds) => {
    if (kinds.includes(kind)) listener();
  });
}

/**
 * Loads a list with retries, and again after each change, until the returned function is called. The first
 * load waits for the socket, because a change between an earlier load and the connect would be missed.
 */
export function followList(workspace: Workspace, kind: ListKind, load: () => Promise<void>): () => void {
  const loader = new Loader(workspace.retries, load);
  const stop = onListChanged(workspace, kind, () => void loader.load());
  if (workspace.userCache.hasStarted) void loader.load();
  return () => {
    stop();
    loader.stop();
  };
}
