// The terms of an invitation link.
// Tests: test/features/invitations/invitation-terms.test.ts

import type { CreateInvitation, InvitationEntry } from "../../generated/api.ts";

const DAY_MS = 24 * 60 * 60 * 1000;

export interface Terms {
  role: "member" | "guest";
  room?: number | undefined;
  /** Undefined: any number of people. */
  uses?: number | undefined;
  /** Undefined: the link never expires. */
  days?: number | undefined;
}

export const DEFAULT_TERMS: Terms = { role: "member", days: 7 };

export function requestFor(
  { role, room, uses, days }: Terms,
  nowMs: number,
): Omit<CreateInvitation, "cid" | "secret"> {
  return {
    role,
    ...(room !== undefined && { room }),
    max_uses: uses ?? 0,
    ...(days !== undefined && { until_ms: nowMs + days * DAY_MS }),
  };
}

/** A link is offered again only in the first half of its life, so that its recipients have time to open it. */
export function isFresh(entry: Pick<InvitationEntry, "created_ms" | "until_ms">, nowMs: number): boolean {
  return !entry.until_ms || nowMs < (entry.created_ms + entry.until_ms) / 2;
}
