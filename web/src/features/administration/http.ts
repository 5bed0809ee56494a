// What admins do to a room without joining it (docs/protocol.md, section 1).

import { request, withBody } from "../../core/http/api.ts";
import { newCid } from "../../core/store/session.ts";
import type { RoomId, UserId } from "../../generated/api.ts";

function change(method: "PUT" | "POST", room: RoomId, path: string, body: object = {}): Promise<void> {
  return request(`api/v1/rooms/${room}/${path}`, withBody(method, { cid: newCid(), ...body }));
}

export function renameRoom(room: RoomId, name: string): Promise<void> {
  return change("PUT", room, "name", { name });
}

export function archiveRoom(room: RoomId, archived: boolean): Promise<void> {
  return change("PUT", room, "archived", { archived });
}

export function setManager(room: RoomId, user: UserId, manager: boolean): Promise<void> {
  return change("PUT", room, `managers/${user}`, { manager });
}

export function removeMember(room: RoomId, user: UserId): Promise<void> {
  return change("POST", room, `members/${user}/remove`);
}
