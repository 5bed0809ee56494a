// The routes of polls (docs/protocol.md, section 1.10).

import { get, request, withBody } from "../../core/http/api.ts";
import type { RoomId, Seq } from "../../core/protocol/event.ts";
import type { OnlyCid, NewPoll, PollResult, PollVote, Posted, UserId } from "../../generated/api.ts";

const pathOf = (room: RoomId, seq: Seq) => `api/v1/rooms/${room}/messages/${seq}/poll`;

export function createPoll(room: RoomId, poll: NewPoll): Promise<Posted> {
  return request(`api/v1/rooms/${room}/polls`, withBody("POST", poll));
}

/** `page` selects the voters that the result lists. By default, these are the first few of each option. */
export function getPoll(
  room: RoomId,
  seq: Seq,
  minSlot: number,
  page?: { after: UserId | undefined; limit: number },
): Promise<PollResult> {
  const voters = page ? `&limit=${page.limit}${page.after ? `&after=${page.after}` : ""}` : "";
  return get(`${pathOf(room, seq)}?min_slot=${minSlot}${voters}`);
}

export function voteInPoll(room: RoomId, seq: Seq, vote: PollVote): Promise<PollResult> {
  return request(`${pathOf(room, seq)}/vote`, withBody("PUT", vote));
}

export function closePoll(room: RoomId, seq: Seq, body: OnlyCid): Promise<PollResult> {
  return request(`${pathOf(room, seq)}/close`, withBody("POST", body));
}
