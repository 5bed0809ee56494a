// The tab "Invitations": the open links, and forms that invite members and guests by link or by mail.

import { useSignal } from "@preact/signals";

import type { OwnInvitation } from "./own-invitation.ts";
import { ActiveInvitations } from "./active.tsx";
import { InviteByMail, useCanMail } from "./by-mail.tsx";
import { InvitationLink } from "./link.tsx";
import { NewLink } from "./new-link.tsx";
import { LinkNote, useSettings } from "./team-settings.tsx";

export function Invitations() {
  const link = useSignal<OwnInvitation | undefined>(undefined);
  const mailings = useSignal(0);
  const canMail = useCanMail();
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
      {canMail && <InviteByMail invited={() => mailings.value++} />}
      <ActiveInvitations link={link} mailings={mailings.value} />
    </>
  );
}
