// The camera in a room's header, which posts the link to a call, and the card that shows such a message.

import { callIn, callLink, callMessage, randomCallName } from "../../calls/link.ts";
import { words } from "../../i18n/language.ts";
import { teamWords } from "../../i18n/team/words.ts";
import { browserRandomBytes } from "../../outbox/cid.ts";
import { isDeserted } from "../../store/deserted.ts";
import { teamSettings } from "../../store/team.ts";
import type { Workspace } from "../../store/workspace.ts";
import type { RoomSync } from "../../sync/room-sync.ts";
import { IconButton } from "../elements/buttons.tsx";
import { tell } from "../elements/toast.tsx";
import { openPane } from "../layout/room-pane.tsx";
import "../styles/on-demand/calls.css";
import { useWorkspace } from "../use-workspace.ts";

export function CallButton({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const text = teamWords.value.calls;
  const address = teamSettings.value?.call_url;
  if (address === undefined || room.archived || !hasSomeoneToCall(workspace, room)) return null;
  const start = async (event: MouseEvent) => {
    const link = callLink(address, randomCallName(browserRandomBytes));
    // A double click would split the room between two calls.
    if (link === undefined || event.detail > 1) return;
    try {
      await workspace.engine.send(room.id, callMessage(text.started, link));
      openPane.toLatest();
    } catch {
      tell(words.value.composer.notStored, "failed");
    }
  };
  return (
    <IconButton label={text.start} testid="start-call" onClick={(event) => void start(event)}>
      <CameraIcon />
    </IconButton>
  );
}

/** Neither a bot nor a deactivated account joins a call. */
function hasSomeoneToCall(workspace: Workspace, room: RoomSync): boolean {
  const partner = workspace.partnerIn(room);
  const isWithBot = workspace.people.value.some(({ id, role }) => id === partner && role === "bot");
  return !isWithBot && !isDeserted(workspace, room);
}

/** A call never counts as ended, because only the service for calls knows who is in it. */
export function CallCard({ body }: { body: string }) {
  const text = teamWords.value.calls;
  const address = teamSettings.value?.call_url;
  const link = address === undefined ? undefined : callIn(body, address);
  if (link === undefined) return null;
  const { host } = new URL(link);
  return (
    <div class="call-card" data-testid="call-card">
      <CameraIcon />
      <div>
        <strong>{text.started}</strong>
        <span>{host}</span>
      </div>
      <a
        class="button button-primary"
        data-testid="join-call"
        href={link}
        target="_blank"
        rel="noopener noreferrer"
        aria-label={text.joinAt(host)}
      >
        {text.join}
      </a>
    </div>
  );
}

function CameraIcon() {
  return (
    <svg class="icon call-icon" viewBox="0 0 20 20" aria-hidden="true">
      <path d="M4.5 5h6a2 2 0 0 1 2 2v6a2 2 0 0 1-2 2h-6a2 2 0 0 1-2-2V7a2 2 0 0 1 2-2zM12.5 9l5-3v8l-5-3" />
    </svg>
  );
}
