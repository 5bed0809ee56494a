// Which messages a block keeps from alerting the user. Tests: test/core/store/blocked.test.ts

import type { RoomKind, UserId } from "../../generated/api.ts";
import type { RoomEvent } from "../protocol/event.ts";

/** A blocked person can still write in an existing group conversation. Shared rooms are not affected. */
export function isSilenced(
  blocked: ReadonlySet<UserId>,
  room: { kind: RoomKind },
  { author }: RoomEvent,
): boolean {
  return room.kind === "direct" && blocked.has(author.id);
}
