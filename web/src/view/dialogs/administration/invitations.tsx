// Who was invited, and new links.

import { useSignal } from "@preact/signals";

import type { OwnInvitation } from "../../../store/own-invitation.ts";
import { ActiveInvitations, InvitationLink, NewLink } from "../sign-ups.tsx";
import { LinkNote, useSettings } from "../team-settings.tsx";

export function Invitations() {
  const link = useSignal<OwnInvitation | undefined>(undefined);
  useSettings();
  return (
    <>
      <LinkNote />
      <NewLink link={link} />
      {link.value !== undefined && <InvitationLink link={link} />}
      <ActiveInvitations link={link} />
    </>
  );
}
