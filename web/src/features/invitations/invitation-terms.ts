// The terms of an invitation link, and how to ask a cluster of any version for them.
// Tests: test/features/invitations/invitation-terms.test.ts

import type { CreateInvitation, InvitationEntry } from "../../generated/api.ts";
import { RequestFailed } from "../../core/protocol/history.ts";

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
/** Takes the place of the default during an upgrade, when a link needs a number and can have no end. */
export const UPGRADE_TERMS: Terms = { role: "member", uses: 50 };

/** Older gateways know only `uses`. They refuse `max_uses`, and so never drop an end without a word. */
export function requestFor(
  { role, room, uses, days }: Terms,
  nowMs: number,
): Omit<CreateInvitation, "cid" | "secret"> {
  const whom = { role, ...(room !== undefined && { room }) };
  if (days !== undefined) return { ...whom, max_uses: uses ?? 0, until_ms: nowMs + days * DAY_MS };
  return uses === undefined ? { ...whom, max_uses: 0 } : { ...whom, uses };
}

/** How an older gateway, and a current one in front of older replicas, refuse the newer terms. */
export function mayBeUpgrading(error: unknown): boolean {
  return error instanceof RequestFailed && (error.code === "bad_request" || error.code === "overloaded");
}

/** A link is offered again only in the first half of its life, so that its recipients have time to open it. */
export function isFresh(entry: Pick<InvitationEntry, "created_ms" | "until_ms">, nowMs: number): boolean {
  return !entry.until_ms || nowMs < (entry.created_ms + entry.until_ms) / 2;
}
