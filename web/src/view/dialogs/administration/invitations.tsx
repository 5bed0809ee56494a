// The tab "Invitations": the open links, and a form for new links for members and guests.

import { useSignal } from "@preact/signals";

import type { OwnInvitation } from "../../../store/own-invitation.ts";
import { ActiveInvitations } from "../invitations/active.tsx";
import { InvitationLink } from "../invitations/link.tsx";
import { NewLink } from "../invitations/new-link.tsx";
import { LinkNote, useSettings } from "../team-settings.tsx";

export function Invitations() {
  const link = useSignal<OwnInvitation | undefined>(undefined);
  useSettings();
  return (
    <>
      <LinkNote />
      <NewLink
        created={(created) => {
          link.value = created;
        }}
      />
      {link.value !== undefined && <InvitationLink link={link.value} />}
      <ActiveInvitations link={link} />
    </>
  );
}
