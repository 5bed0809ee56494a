// Whether the user has chosen to be shown as away. The gateways know presence only per connection, so
// the choice is kept in this browser, for all its tabs, until the user ends it or signs out.

import { signal } from "@preact/signals";

import { accountName } from "../../core/store/stored-name.ts";
import type { Workspace } from "../../core/store/workspace.ts";

/** Increased when this tab or another one changes the choice. */
const changes = signal(0);

addEventListener("storage", ({ key }) => {
  if (key === null || key.endsWith(".away")) changes.value += 1;
});

/** Among the keys of device-storage.ts, which signing out deletes. */
const keyOf = ({ user }: Workspace) => `chatterbox.account.${accountName(user.id)}.away`;

/** A component that calls this is rendered again when the result changes. */
export function isAway(workspace: Workspace): boolean {
  void changes.value;
  return localStorage.getItem(keyOf(workspace)) !== null;
}

export function chooseAway(workspace: Workspace, isWanted: boolean): void {
  if (isWanted) localStorage.setItem(keyOf(workspace), "on");
  else localStorage.removeItem(keyOf(workspace));
  changes.value += 1;
}
