// The list of all valid invitations, each with a button to revoke it.

import { type Signal, useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

import type { InvitationEntry, RoomSummary } from "../../generated/api.ts";
import * as accounts from "../../core/http/accounts.ts";
import * as api from "../../core/http/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { teamWords } from "../../core/i18n/team/words.ts";
import type { OwnInvitation } from "./own-invitation.ts";
import { tell } from "../../ui/toast.tsx";
import { reasonOf } from "../../ui/attempt.ts";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { roleAndRoom, usesAndEnd } from "./describe.ts";

interface ActiveInvitationsProps {
  /** The one that is offered for copying. */
  link: Signal<OwnInvitation | undefined>;
  /** Counts how often invitations were sent by mail. */
  mailings: number;
}

/** The list is loaded again when a property changes. */
export function ActiveInvitations({ link, mailings }: ActiveInvitationsProps) {
  const text = allWords.value.people.signUps;
  const found = useSignal<readonly InvitationEntry[] | undefined>(undefined);
  const rooms = useSignal<readonly RoomSummary[]>([]);
  const { failure, send, refuse } = useRequest();
  useEffect(() => {
    let isCurrent = true;
    const load = async () => {
      const invitations = await accounts.invitations();
      // Another admin's link may lead to a room that this user is not in.
      rooms.value = await api.roomsWithIds(invitations.flatMap(({ room }) => room ?? []));
      if (isCurrent) found.value = invitations;
    };
    load().catch((error: unknown) => refuse(reasonOf(error)));
    return () => {
      isCurrent = false;
    };
  }, [link.value, mailings]);
  const revoke = (id: number) =>
    send(
      () => accounts.revokeInvitation(id),
      () => {
        found.value = found.value?.filter((one) => one.id !== id);
        if (link.value?.id === id) link.value = undefined;
        tell(text.revoked);
      },
    );
  return (
    <section class="dialog-part">
      <h3>{text.list}</h3>
      <Failure of={failure} />
      <ul class="browse-list" data-testid="invitations">
        {found.value?.map((one) => {
          const room = rooms.value.find(({ id }) => id === one.room);
          const whom = `${roleAndRoom(one.role, room?.name)} · ${teamWords.value.invitations.by(one.created_by)}`;
          return (
            <li key={one.id}>
              <span class="browse-name">
                {usesAndEnd(one)} <span class="browse-members">{whom}</span>
              </span>
              <button
                type="button"
                class="button button-small"
                data-testid="invitation-revoke"
                aria-label={text.revokeOne(`${usesAndEnd(one)} · ${whom}`)}
                onClick={() => void revoke(one.id)}
              >
                {text.revoke}
              </button>
            </li>
          );
        })}
      </ul>
      {found.value?.length === 0 && <p class="hint">{text.none}</p>}
    </section>
  );
}
