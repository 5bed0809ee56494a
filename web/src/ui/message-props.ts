// The props of a component that shows or acts on one message.

import type { MessageEvent, RoomId } from "../core/protocol/event.ts";
import type { CurrentMessage } from "../core/sync/current-message.ts";

export interface MessageProps {
  room: RoomId;
  event: MessageEvent;
  current: CurrentMessage;
}
