// The frames of huddles.

import type { UserId } from "../../generated/api.ts";
import type { RoomId, Seq } from "./event.ts";

export interface Participant {
  id: UserId;
  name: string;
  peer: string;
}

export type HuddleFrame =
  | { t: "huddle"; room: RoomId; seq: Seq; people: Participant[] }
  | { t: "huddle_signal"; from: string; data: string }
  | { t: "huddle_rejected"; room: RoomId; reason: "ended" | "full" | "moved" | "not_member" };
