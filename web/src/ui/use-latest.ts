// Loads the newest events of a room when it is shown, because a start replays only the open room.

import { useLayoutEffect, useState } from "preact/hooks";

import { Loader } from "../core/store/loader.ts";
import type { RoomSync } from "../core/sync/room-sync.ts";
import { useWorkspace } from "./use-workspace.ts";

/** Returns true during the first attempt. After a failure, the view shows what it has while retries go on. */
export function useLatest(room: RoomSync | undefined): boolean {
  const { retries, status } = useWorkspace();
  const [hasFailed, setFailed] = useState(false);
  const isMissing = room?.missingLatest !== undefined;
  useLayoutEffect(() => {
    if (!isMissing) return;
    const loader = new Loader(retries, () =>
      room.loadLatest().catch((error: unknown) => {
        setFailed(true);
        throw error;
      }),
    );
    void loader.load();
    return () => loader.stop();
  }, [room, isMissing]);
  return isMissing && !hasFailed && status.value.kind === "ready";
}
