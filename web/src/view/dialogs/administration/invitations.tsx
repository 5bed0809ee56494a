// The tab "Invitations": the open links, and a form for new links for members and guests.

import { useSignal } from "@preact/signals";

import type { CreateInvitation } from "../../../generated/api.ts";
import * as accounts from "../../../http/accounts.ts";
import { administration } from "../../../i18n/administration/words.ts";
import { createInvitation, type OwnInvitation } from "../../../store/own-invitation.ts";
import { invitationAddress } from "../../../store/route.ts";
import { makeSecret, newCid } from "../../../store/session.ts";
import { announce } from "../../elements/announcer.tsx";
import { entered, SelectField } from "../../elements/field.tsx";
import { useWorkspace } from "../../use-workspace.ts";
import { Failure } from "../failure.tsx";
import { RoomField } from "../programs/room-field.tsx";
import { ActiveInvitations, InvitationLink, NewLink, roleAndRoom } from "../sign-ups.tsx";
import { LinkNote, useSettings } from "../team-settings.tsx";

export function Invitations() {
  const workspace = useWorkspace();
  const text = administration.value.invitations;
  const link = useSignal<OwnInvitation | undefined>(undefined);
  // The link has a caption, because the fields above it may have been changed after it was created.
  const caption = useSignal("");
  const roomFailure = useSignal<string | undefined>(undefined);
  useSettings();

  const create = async (uses: number, event: SubmitEvent) => {
    const role = entered(event, "role") === "guest" ? "guest" : "member";
    const room = workspace.rooms.value.find(({ id }) => String(id) === entered(event, "room"));
    roomFailure.value = undefined;
    if (role === "guest" && room === undefined) {
      roomFailure.value = text.roomRequired;
      announce(text.roomRequired);
      return undefined;
    }
    const created = await (room === undefined
      ? createInvitation(workspace.user.id, uses)
      : createRoomInvitation({ uses, role, room: room.id }));
    caption.value = roleAndRoom(role, room?.name);
    return created;
  };

  return (
    <>
      <LinkNote />
      <NewLink link={link} create={create}>
        <SelectField
          label={text.role}
          testid="invitation-role"
          name="role"
          options={Object.entries(text.roles)}
        />
        <RoomField testid="invitation-room" none={text.noRoom} />
        <Failure of={roomFailure} />
      </NewLink>
      {link.value !== undefined && (
        <>
          <InvitationLink link={link} />
          <p class="hint" data-testid="invitation-caption">
            {text.caption(caption.value)}
          </p>
        </>
      )}
      <ActiveInvitations link={link} />
    </>
  );
}

/** This device does not remember the link: "Invite" in the sidebar would offer it to every colleague. */
async function createRoomInvitation(terms: Omit<CreateInvitation, "cid" | "secret">): Promise<OwnInvitation> {
  const secret = makeSecret();
  await accounts.createInvitation({ cid: newCid(), secret, ...terms });
  return { address: invitationAddress(secret), uses_left: terms.uses };
}
