// Accounts, sessions and invitations over HTTP (docs/protocol.md, section 1).

import type {
  ChangeMe,
  ChangePassword,
  ChangePerson,
  ChangeSettings,
  CreateInvitation,
  Deactivate,
  InvitationAnswer,
  InvitationEntry,
  InvitationsAnswer,
  ResetPassword,
  SessionEntry,
  SessionsAnswer,
} from "../../generated/api.ts";
import { get, request, withBody } from "./api.ts";

export async function changeMe(body: ChangeMe): Promise<void> {
  await request("api/v1/me", withBody("PATCH", body));
}

export async function changePassword(body: ChangePassword): Promise<void> {
  await request("api/v1/me/password", withBody("POST", body));
}

export async function deactivate(body: Deactivate): Promise<void> {
  await request("api/v1/me/deactivate", withBody("POST", body));
}

export async function sessions(): Promise<SessionEntry[]> {
  return (await get<SessionsAnswer>("api/v1/me/sessions")).sessions;
}

export async function revokeSession(id: string): Promise<void> {
  await request(`api/v1/me/sessions/${id}`, { method: "DELETE" });
}

export async function changePerson(id: number, body: ChangePerson): Promise<void> {
  await request(`api/v1/people/${id}`, withBody("PATCH", body));
}

export async function resetPassword(id: number, body: ResetPassword): Promise<void> {
  await request(`api/v1/people/${id}/password`, withBody("POST", body));
}

export async function changeSettings(body: ChangeSettings): Promise<void> {
  await request("api/v1/settings", withBody("PATCH", body));
}

export async function invitations(): Promise<InvitationEntry[]> {
  return (await get<InvitationsAnswer>("api/v1/invitations")).invitations;
}

/** Returns the id of the invitation. */
export async function createInvitation(body: CreateInvitation): Promise<number> {
  return (await request<InvitationAnswer>("api/v1/invitations", withBody("POST", body))).id;
}

export async function revokeInvitation(id: number): Promise<void> {
  await request(`api/v1/invitations/${id}`, { method: "DELETE" });
}
