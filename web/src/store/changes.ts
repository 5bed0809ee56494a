// Tells the parts of the page that a list of the whole team has changed on the server
// (docs/protocol.md, section 2.10).

import type { Workspace } from "./workspace.ts";

export type ListKind = "people" | "groups" | "emoji" | "settings";

/**
 * Calls `listener` when the list has changed, until the returned function is called. `slot` is the
 * `min_slot` for loading it. Changes are not replayed, so the listener is also called soon after
 * each connect. `workspace.people` keeps itself up to date.
 */
export function onListChanged(workspace: Workspace, kind: ListKind, listener: (slot?: number) => void): () => void {
  return workspace.directory.onChange((kinds) => {
    if (kinds?.includes(kind) ?? true) listener(workspace.engine.seen_slot);
  });
}
