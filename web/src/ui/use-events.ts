import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { RoomEvent } from "../core/protocol/event.ts";

/** Loads events, and loads them again whenever `version` changes. */
export function useEvents<Events = readonly RoomEvent[]>(
  load: () => Promise<Events>,
  version: unknown,
): { events: Events | undefined; has_failed: boolean } {
  const events = useSignal<Events | undefined>(undefined);
  const has_failed = useSignal(false);
  useEffect(() => {
    let is_current = true;
    load().then(
      (found) => {
        if (is_current) events.value = found;
      },
      () => {
        if (is_current) has_failed.value = true;
      },
    );
    return () => {
      is_current = false;
    };
  }, [version]);
  return { events: events.value, has_failed: has_failed.value };
}
