// Appoints and dismisses the managers of a room.

import { request, withBody } from "../../core/http/api.ts";
import { canBeManager, managersOf } from "../../core/store/managers.ts";
import { newCid } from "../../core/store/session.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { UserId } from "../../generated/api.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { type Loss, losesHooks } from "./loses-hooks.ts";
import { managerWords } from "./texts/words.ts";

export async function setManager(room: RoomSync, user: UserId, manager: boolean): Promise<void> {
  await request(`api/v1/rooms/${room.id}/managers/${user}`, withBody("PUT", { cid: newCid(), manager }));
}

/** Names the webhooks that the change suspends. Rejects with `RequestCancelled` if the user changes their mind. */
export async function confirmHooks(
  workspace: Workspace,
  room: RoomSync,
  id: UserId,
  loss: Loss,
): Promise<void> {
  // A request to leave waits for the connection, so it must not fail here.
  if (room.kind === "direct" || workspace.status.peek().kind !== "ready") return;
  await workspace.userCache.require([id]);
  const person = workspace.userCache.get(id);
  if (person !== undefined && losesHooks(person, room, loss))
    await (await import("./hooks-question.tsx")).askAboutHooks(workspace, room.id, person);
}

/** Asks the room's only manager who takes over. Rejects with `RequestCancelled` if they change their mind. */
export async function handOver(workspace: Workspace, room: RoomSync): Promise<void> {
  const isAsked = room.managers.includes(workspace.user.id) && room.members > 1;
  // Nobody can be appointed offline, but a request to leave waits for the connection.
  if (!isAsked || workspace.status.peek().kind !== "ready") return;
  await workspace.userCache.require(room.managers);
  const [first, second] = managersOf(workspace, room);
  if (first?.id === workspace.user.id && second === undefined)
    await (await import("./successor.tsx")).askForSuccessor(workspace, room);
}

export function Unmanaged({ room }: { room: RoomSync }) {
  const { userCache } = useWorkspace();
  const hasManager = room.managers.map((id) => userCache.get(id)).some((one) => !one || canBeManager(one));
  if (hasManager) return null;
  return (
    <p class="hint" data-testid="no-manager">
      {managerWords.value.none}
    </p>
  );
}
