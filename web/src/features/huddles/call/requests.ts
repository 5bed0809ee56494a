// The HTTP requests of a call.

import { request, withBody } from "../../../core/http/api.ts";
import type { RoomId } from "../../../core/protocol/event.ts";
import type { HuddleJoined, HuddleParticipant, RevokedHuddlePeers } from "../../../generated/api.ts";

/** Starts the room's huddle unless it is running. */
export function joinHuddle(room: RoomId, cid: string): Promise<HuddleJoined> {
  return request(`api/v1/rooms/${room}/huddle`, withBody("POST", { cid }));
}

/** Returns the peers whose user has left the room or whose session has ended. */
export async function revokedPeers(
  room: RoomId,
  listed: readonly HuddleParticipant[],
): Promise<readonly string[]> {
  const body = withBody("POST", { people: listed.map(({ id, peer }) => ({ id, peer })) });
  return (await request<RevokedHuddlePeers>(`api/v1/rooms/${room}/huddle/check`, body)).revoked;
}
