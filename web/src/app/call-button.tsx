// The buttons in a room's header for a huddle, and for posting the link to a video call.

import { teamWords } from "../core/i18n/team/words.ts";
import { isDeserted } from "../core/store/deserted.ts";
import { huddles } from "../core/store/huddles.ts";
import { mayPost } from "../core/store/room-controls.ts";
import { teamSettings } from "../core/store/team.ts";
import type { Workspace } from "../core/store/workspace.ts";
import type { RoomSync } from "../core/sync/room-sync.ts";
import { HuddleButton } from "../features/huddles/button.tsx";
import { CameraIcon } from "../features/video-calls/call-card.tsx";
import { postCallLink } from "../features/video-calls/post-link.ts";
import { IconButton } from "../ui/buttons.tsx";
import { useWorkspace } from "../ui/use-workspace.ts";
import { openPane } from "./room-pane.tsx";

export function CallButton({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const team = teamSettings.value;
  if (team === undefined || room.archived || !hasSomeoneToCall(workspace, room)) return null;
  if (!mayPost(workspace.me.value, room))
    return huddles.value.has(room.id) ? <HuddleButton room={room.id} /> : null;
  const startCall = async (event: MouseEvent) => {
    // A double click would split the room between two calls.
    if (event.detail < 2 && (await postCallLink(workspace, room.id))) openPane.toLatest();
  };
  return (
    <>
      {team.huddles !== "off" && <HuddleButton room={room.id} />}
      {team.call_url !== undefined && (
        <IconButton
          label={teamWords.value.calls.start}
          testid="start-call"
          onClick={(event) => void startCall(event)}
        >
          <CameraIcon />
        </IconButton>
      )}
    </>
  );
}

/** Neither a bot nor a deactivated account joins a call. */
function hasSomeoneToCall(workspace: Workspace, room: RoomSync): boolean {
  const partner = workspace.partnerIn(room);
  const isWithBot = workspace.people.value.some(({ id, role }) => id === partner && role === "bot");
  return !isWithBot && !workspace.isNotes(room) && !isDeserted(workspace, room);
}
