// The requests for retention policies and legal holds.

import { get, request, withBody } from "../../core/http/api.ts";
import type { RoomId } from "../../core/protocol/event.ts";
import type { HeldPeopleAnswer, HoldRoomsAnswer, RetentionAnswer, UserId } from "../../generated/api.ts";

export interface RetentionRule {
  /** Undefined: the rule of the team. */
  room: RoomId | undefined;
  /** 0: for ever, or for a room as long as the team says. */
  days: number;
  /** A request with false leaves the room's hold unchanged. Only `setHold` lifts a hold. */
  hold: boolean;
}

export function retention(): Promise<RetentionAnswer> {
  return get("api/v1/retention");
}

/** What would be due with this rule. */
export function previewRetention({ room, days, hold }: RetentionRule): Promise<RetentionAnswer> {
  return get(`api/v1/retention?days=${days}&room=${room ?? 0}${hold ? "&hold=true" : ""}`);
}

export async function setRetention({ room, days, hold }: RetentionRule, cid: string): Promise<void> {
  if (room === undefined) await request("api/v1/retention", withBody("PUT", { cid, days }));
  else await request(`api/v1/rooms/${room}/retention`, withBody("PUT", { cid, days, ...(hold && { hold }) }));
}

export function heldPeople(after = 0): Promise<HeldPeopleAnswer> {
  return get(`api/v1/legal-holds/people?after=${after}`);
}

export interface HoldRoomFilter {
  /** Only rooms with a hold of their own. */
  held?: boolean;
  person?: UserId | undefined;
  name?: string;
}

export function holdRooms(filter: HoldRoomFilter, after = 0): Promise<HoldRoomsAnswer> {
  const { held = false, person = 0, name = "" } = filter;
  return get(
    `api/v1/legal-holds/rooms?held=${held}&person=${person}&q=${encodeURIComponent(name)}&after=${after}`,
  );
}

export async function setHold(
  list: "people" | "rooms",
  id: number,
  hold: boolean,
  cid: string,
): Promise<void> {
  await request(`api/v1/legal-holds/${list}/${id}`, withBody("PUT", { cid, hold }));
}
