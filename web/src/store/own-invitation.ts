// The invitation link that the user shares. The gateway keeps only a hash of its secret, so this device
// remembers it: who opens the dialog again gets the same link, not one more.

import type { UserId } from "../generated/api.ts";
import * as accounts from "../http/accounts.ts";
import { invitationAddress } from "./route.ts";
import { makeSecret, newCid } from "./session.ts";
import { accountName } from "./stored-name.ts";

const USES = 10;

export interface OwnInvitation {
  address: string;
  uses_left: number;
}

interface Stored {
  id: number;
  secret: string;
}

/** Rejects with `RequestFailed`. */
export async function ownInvitation(user: UserId): Promise<OwnInvitation> {
  const stored = read(user);
  if (stored === undefined) return createInvitation(user, USES);
  const valid = (await accounts.invitations()).find(({ id }) => id === stored.id);
  if (valid === undefined) return createInvitation(user, USES);
  return { address: invitationAddress(stored.secret), uses_left: valid.uses_left };
}

/** Rejects with `RequestFailed`. Replaces the link that the user shares; the old one stays valid. */
export async function createInvitation(user: UserId, uses: number): Promise<OwnInvitation> {
  const secret = makeSecret();
  const id = await accounts.createInvitation({ cid: newCid(), secret, uses, role: "member" });
  try {
    localStorage.setItem(keyOf(user), JSON.stringify({ id, secret } satisfies Stored));
  } catch {
    // Without storage the next visit creates another link.
  }
  return { address: invitationAddress(secret), uses_left: uses };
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
