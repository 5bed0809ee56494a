// What a room's controls and its list of managers allow. The server enforces them; these checks only adapt the interface.

import type { Me, RoomControls, UserId } from "../../generated/api.ts";

type User = Pick<Me, "id" | "role">;
type Room = { readonly controls: RoomControls | undefined; readonly managers: readonly UserId[] };

/** Moderators, admins and owners have a manager's rights. `room` is undefined if the user is not a member. */
export function mayManage({ id, role }: User, room: Room | undefined): boolean {
  return role === "member" ? room?.managers.includes(id) === true : role !== "guest" && role !== "bot";
}

function isExempt(user: User, room: Room): boolean {
  return room.controls?.exempt.includes(user.id) || mayManage(user, room);
}

/** Outside a thread, this also covers pinning, setting the topic and the slash commands of integrations. */
export function mayPost(user: User, room: Room, inThread = false): boolean {
  const { controls } = room;
  return !controls?.announcement || (inThread && controls.allow_replies) || isExempt(user, room);
}

export function mayMentionRoom(user: User, room: Room): boolean {
  return !(room.controls?.announcement || room.controls?.restrict_mentions) || isExempt(user, room);
}
