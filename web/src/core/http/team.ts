// The default rooms, the address for calls, and the check of an invitation link, over HTTP
// (docs/protocol.md, section 1).

import type { ChangeTeam, InvitationCheck, TeamAnswer } from "../../generated/api.ts";
import { get, request, withBody } from "./api.ts";

export function team(minSlot: number): Promise<TeamAnswer> {
  return get(`api/v1/team?min_slot=${minSlot}`);
}

export async function changeTeam(body: ChangeTeam): Promise<void> {
  await request("api/v1/team", withBody("PATCH", body));
}

export function checkInvitation(invitation: string): Promise<InvitationCheck> {
  return request("api/v1/check-invitation", withBody("POST", { invitation }));
}
