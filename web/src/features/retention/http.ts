// The requests for retention policies, legal holds and the export of selected messages.

import { get, request, withBody } from "../../core/http/api.ts";
import type { RoomId } from "../../core/protocol/event.ts";
import type {
  HeldPeopleAnswer,
  HeldPerson,
  HoldRoomsAnswer,
  RetentionAnswer,
  UserId,
} from "../../generated/api.ts";

export interface RetentionRule {
  /** Undefined: the rule of the team. */
  room: RoomId | undefined;
  /** 0: for ever, or for a room as long as the team says. */
  days: number;
}

export function retention(): Promise<RetentionAnswer> {
  return get("api/v1/retention");
}

/** What would be due with this rule. */
export function previewRetention({ room, days }: RetentionRule): Promise<RetentionAnswer> {
  return get(`api/v1/retention?days=${days}&room=${room ?? 0}`);
}

export async function setRetention({ room, days }: RetentionRule, cid: string): Promise<void> {
  const path = room === undefined ? "api/v1/retention" : `api/v1/rooms/${room}/retention`;
  await request(path, withBody("PUT", { cid, days }));
}

export async function loadHeldPeople(after = 0): Promise<{ items: HeldPerson[]; next: number | undefined }> {
  const { people, next } = await get<HeldPeopleAnswer>(`api/v1/legal-holds/people?after=${after}`);
  return { items: people, next };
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

/** Returns the address of an export of selected messages once the gateway is ready to send it. */
export async function messageExport(selection: Record<string, string>): Promise<string> {
  const address = `api/v1/export/messages?${new URLSearchParams(selection)}`;
  await get(`${address}&probe=true`);
  return address;
}
