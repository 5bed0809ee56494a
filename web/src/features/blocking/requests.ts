// Hides conversations and blocks people, and keeps `workspace.blocked` in sync with the server.

import { effect, untracked } from "@preact/signals";

import { get, request, withBody } from "../../core/http/api.ts";
import { RequestFailed } from "../../core/protocol/history.ts";
import { Loader } from "../../core/store/loader.ts";
import { newCid, session } from "../../core/store/session.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { Person, UserId } from "../../generated/api.ts";
import { attempt, reasonOf } from "../../ui/attempt.ts";
import { openRoom, showRoom } from "../../ui/navigation/route.ts";
import { tell } from "../../ui/toast.tsx";
import { blockingWords } from "./texts/words.ts";

const PATH = "api/v1/me/blocked";

/** The limit of the state machine. */
const BLOCKED_MAX = 1_000;

export function followBlocked(): void {
  effect(() => {
    const current = session.value;
    return current.kind === "signed-in" ? untracked(() => follow(current.workspace)) : undefined;
  });
}

function follow({ engine, retries, blocked }: Workspace): () => void {
  let loads = 0;
  const loader = new Loader(retries, async () => {
    const own = ++loads;
    const { people } = await get<{ people: UserId[] }>(PATH);
    // A slow response must not replace a later one.
    if (own === loads) blocked.value = new Set(people);
  });
  if (engine.status.kind === "ready") void loader.load();
  const stop = engine.watchUser((frame) => {
    if (frame.t === "uev" ? frame.preferences : engine.hasMissedUserEvents || loads === 0) void loader.load();
  });
  const stopSharing = blocked.subscribe((people) => {
    engine.reads.blocked = people;
  });
  return () => {
    stopSharing();
    stop();
    loader.stop();
  };
}

/** Also hides the one-to-one conversation. Reports the result to the user. */
export async function block(workspace: Workspace, { id, name }: Person): Promise<void> {
  const text = blockingWords.value;
  try {
    await setBlocked(workspace, id, true);
  } catch (error) {
    const isRejected = error instanceof RequestFailed && ["bad_request", "forbidden"].includes(error.code);
    if (!isRejected) tell(reasonOf(error), "failed");
    else
      tell(
        workspace.blocked.peek().size >= BLOCKED_MAX ? text.limit(BLOCKED_MAX) : text.rejected(name),
        "failed",
      );
    return;
  }
  tell(text.blocked(name));
  const room = workspace.rooms.peek().find((one) => workspace.partnerIn(one) === id);
  if (room !== undefined) await attempt(setHidden(room, true));
}

/** Reports the result to the user, and returns whether it succeeded. */
export async function unblock(workspace: Workspace, { id, name }: Person): Promise<boolean> {
  const isDone = await attempt(setBlocked(workspace, id, false));
  if (isDone) tell(blockingWords.value.unblocked(name));
  return isDone;
}

/** Hiding the open conversation also closes it. Reports the result to the user. */
export async function toggleHidden(workspace: Workspace, room: RoomSync): Promise<void> {
  const hidden = !room.hidden;
  if (!(await attempt(setHidden(room, hidden))) || !hidden) return;
  tell(blockingWords.value.hidden);
  // While the sidebar still lists the conversation, it would open again as the default room.
  const stop = effect(() => {
    const { favourites, own, direct } = workspace.overview.value;
    const isListed = [favourites, ...own, direct].some(({ shown }) =>
      shown.some((entry) => entry.room === room),
    );
    if (isListed && openRoom.value === room.id) return;
    queueMicrotask(() => {
      stop();
      if (openRoom.peek() === room.id) showRoom(undefined, "replace");
    });
  });
}

async function setHidden({ id }: RoomSync, hidden: boolean): Promise<void> {
  await request(`api/v1/rooms/${id}/hidden`, withBody("PUT", { cid: newCid(), hidden }));
}

async function setBlocked(workspace: Workspace, user: UserId, blocked: boolean): Promise<void> {
  await request(`${PATH}/${user}`, withBody("PUT", { cid: newCid(), blocked }));
  const others = [...workspace.blocked.peek()].filter((id) => id !== user);
  workspace.blocked.value = new Set(blocked ? [...others, user] : others);
}
