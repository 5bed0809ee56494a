// Whom a change of accounts concerns, and which rooms it leaves without a manager.
// Tests: test/features/administration/changes.test.ts

import type { AccountRole, PersonEntry, RoomSummary, RoomTableRow, UserId } from "../../generated/api.ts";

export type AccountChange = { role: AccountRole } | { active: boolean };

export const ROLES: readonly AccountRole[] = ["owner", "admin", "moderator", "member", "guest"];

export const isAdminRole = (role: AccountRole): boolean => role === "owner" || role === "admin";

export function rolesGrantedBy(ownRole: AccountRole): AccountRole[] {
  return ROLES.filter((role) => ownRole === "owner" || !isAdminRole(role));
}

export function isChangedBy(change: AccountChange, { role, active, erased }: PersonEntry): boolean {
  if (erased) return false;
  return "role" in change ? role !== "bot" && role !== change.role : active !== change.active;
}

export function endsManaging(change: AccountChange): boolean {
  return "role" in change ? change.role === "guest" : !change.active;
}

/** Includes a room whose two managers leave together, although neither is its only manager. */
export function orphanedRooms(rows: readonly RoomTableRow[], leaving: ReadonlySet<UserId>): RoomTableRow[] {
  return rows.filter(
    ({ managers = [] }) => managers.length > 0 && managers.every(({ id }) => leaving.has(id)),
  );
}

/** A private room that the admin is not in. */
export const isClosed = ({ kind, joined }: RoomSummary): boolean => kind === "private" && !joined;
