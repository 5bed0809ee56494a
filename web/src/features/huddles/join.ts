// The entry to a huddle. The media engine, the panel and their texts are loaded at the first use.

import { words } from "../../core/i18n/language.ts";
import type { RoomId } from "../../core/protocol/event.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { reloadOnce } from "../../ui/not-loaded.tsx";
import { tell } from "../../ui/toast.tsx";

/** Starts or joins the room's huddle, or expands it if this tab is already in it. Reports its own failures. */
export async function joinHuddle(workspace: Workspace, room: RoomId): Promise<void> {
  try {
    const { openHuddle } = await import("./panel/open.ts");
    await openHuddle(workspace, room);
  } catch {
    await reloadOnce();
    tell(words.value.recovery.notLoaded, "failed");
  }
}
