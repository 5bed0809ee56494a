// Joins a huddle and mounts its panel. vite.config.ts keeps this file and its imports out of the first visit.

import { language } from "../../../core/i18n/language.ts";
import type { RoomId } from "../../../core/protocol/event.ts";
import { callRoom } from "../../../core/store/huddles.ts";
import type { Workspace } from "../../../core/store/workspace.ts";
import { huddlePanel } from "../../../ui/navigation/view-state.ts";
import { join } from "../call/call.ts";
import { HuddlePanel, isExpanded } from "./panel.tsx";
import { loadPanelWords } from "./texts/words.ts";

// If the new language cannot be loaded, the panel keeps the previous one.
language.subscribe(() => void loadPanelWords().catch(() => {}));

export async function openHuddle(workspace: Workspace, room: RoomId): Promise<void> {
  if (callRoom.peek() === room) {
    isExpanded.value = true;
    return;
  }
  await loadPanelWords();
  huddlePanel.value = HuddlePanel;
  // The user may have clicked again while the texts were loading.
  if (callRoom.peek() !== room) join(workspace, room);
}
