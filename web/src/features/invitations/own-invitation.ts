// The invitation link that the user shares. The gateway keeps only a hash of its secret, so this device
// remembers it: who opens the dialog again gets the same link, not one more.

import type { InvitationEntry, UserId } from "../../generated/api.ts";
import * as accounts from "../../core/http/accounts.ts";
import { DEFAULT_TERMS, isFresh, requestFor, type Terms } from "./invitation-terms.ts";
import { newCid } from "../../core/store/session.ts";
import { makeSecret } from "../../core/store/secret.ts";
import { accountName } from "../../core/store/stored-name.ts";

export type OwnInvitation = Omit<InvitationEntry, "created_by" | "created_ms"> & { address: string };

interface Stored {
  id: number;
  secret: string;
}

/** Rejects with `RequestFailed`. */
export async function ownInvitation(user: UserId): Promise<OwnInvitation> {
  const stored = read(user);
  const valid = stored && (await accounts.invitations()).find(({ id }) => id === stored.id);
  if (stored && valid && isFresh(valid, Date.now())) return { ...valid, address: invitationAddress(stored.secret) };
  return createInvitation(user, DEFAULT_TERMS);
}

/**
 * Rejects with `RequestFailed`. Replaces the link that the user shares; the old one stays valid. A link to
 * a room is not remembered, because "Invite" would offer it to every colleague.
 */
export async function createInvitation(user: UserId, terms: Terms): Promise<OwnInvitation> {
  const secret = makeSecret();
  const request = requestFor(terms, Date.now());
  const id = await accounts.createInvitation({ cid: newCid(), secret, ...request });
  try {
    if (terms.room === undefined) localStorage.setItem(keyOf(user), JSON.stringify({ id, secret } satisfies Stored));
  } catch {
    // Without storage the next visit creates another link.
  }
  return {
    id,
    address: invitationAddress(secret),
    role: terms.role,
    uses_left: terms.uses ?? 0,
    unlimited: terms.uses === undefined,
    ...(terms.room !== undefined && { room: terms.room }),
    ...(request.until_ms && { until_ms: request.until_ms }),
  };
}

export function hasInvited(user: UserId): boolean {
  return read(user) !== undefined;
}

function read(user: UserId): Stored | undefined {
  const stored = localStorage.getItem(keyOf(user));
  return stored === null ? undefined : (JSON.parse(stored) as Stored);
}

/** With the prefix of `DeviceStorage`, so that signing out deletes it. */
function keyOf(user: UserId): string {
  return `chatterbox.account.${accountName(user)}.invitation`;
}

/** The secret follows `#`, so the browser never sends it to a server. */
function invitationAddress(secret: string): string {
  return `${location.origin}${location.pathname}#/invitation/${secret}`;
}
