// Starts a call with the team's video call service, by posting a link to it.

import { words } from "../../core/i18n/language.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import { browserRandomBytes } from "../../core/outbox/cid.ts";
import type { RoomId } from "../../core/protocol/event.ts";
import { teamSettings } from "../../core/store/team.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { tell } from "../../ui/toast.tsx";
import { callLink, callMessage, randomCallName } from "./link.ts";

/** Returns whether the message is on its way. */
export async function postCallLink(workspace: Workspace, room: RoomId): Promise<boolean> {
  const link = callLink(teamSettings.value?.call_url ?? "", randomCallName(browserRandomBytes));
  if (link === undefined) return false;
  try {
    await workspace.engine.send(room, callMessage(teamWords.value.calls.started, link));
    return true;
  } catch {
    tell(words.value.composer.notStored, "failed");
    return false;
  }
}
