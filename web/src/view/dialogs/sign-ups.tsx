// Inviting people, for owners and admins: the link to share comes first, everything else on demand.

import { type Signal, useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";

import type { InvitationEntry, RoomSummary } from "../../generated/api.ts";
import * as accounts from "../../http/accounts.ts";
import * as api from "../../http/api.ts";
import { allWords } from "../../i18n/on-demand/words.ts";
import { createInvitation, type OwnInvitation, ownInvitation } from "../../store/own-invitation.ts";
import { settings } from "../../store/session.ts";
import { openDialog } from "../../store/view-state.ts";
import { SubmitButton } from "../elements/buttons.tsx";
import { copyToClipboard } from "../elements/clipboard.ts";
import { Field } from "../elements/field.tsx";
import { tell } from "../elements/toast.tsx";
import { useWorkspace } from "../use-workspace.ts";
import { Dialog } from "./dialog.tsx";
import { Failure } from "./failure.tsx";
import { LinkNote, SignUpModes, TeamName, useSettings } from "./team-settings.tsx";
import { useLoaded, useRequest } from "./use-request.ts";

const USES_MAX = 1000;

export function SignUps({ close }: { close(): void }) {
  const workspace = useWorkspace();
  const text = allWords.value.people.signUps;
  const { found: link, failure, reload } = useLoaded(() => ownInvitation(workspace.user.id));
  const is_changing = useSignal(false);
  const settings_failure = useSettings();
  const is_owner = workspace.me.value.role === "owner";
  return (
    <Dialog title={text.title} close={close}>
      <p class="hint">{text.lead(settings.value?.team)}</p>
      <InvitationLink link={link} />
      <Failure of={failure} />
      {failure.value !== undefined && (
        <button type="button" class="button button-small" onClick={reload}>
          {allWords.value.failed.retry}
        </button>
      )}
      <p class="link-notes">
        {link.value !== undefined && <span>{text.forPeople(link.value.uses_left)}</span>}
        <button
          type="button"
          class="button-text"
          data-testid="invitation-change"
          aria-expanded={is_changing.value}
          onClick={() => {
            is_changing.value = !is_changing.value;
          }}
        >
          {text.change}
        </button>
        <button
          type="button"
          class="button-text"
          data-testid="manage-accounts"
          onClick={() => openDialog("administration")}
        >
          {allWords.value.people.accounts.open}
        </button>
      </p>
      <LinkNote />
      {is_changing.value && (
        <>
          <NewLink link={link} create={(uses) => createInvitation(workspace.user.id, uses)} />
          {is_owner && (
            <section class="dialog-part">
              <Failure of={settings_failure} />
              <SignUpModes />
            </section>
          )}
          {is_owner && (
            <section class="dialog-part">
              <TeamName />
            </section>
          )}
          <ActiveInvitations link={link} />
        </>
      )}
    </Dialog>
  );
}

export function InvitationLink({ link }: { link: Signal<OwnInvitation | undefined> }) {
  const text = allWords.value.people.signUps;
  const copied = useSignal<string | undefined>(undefined);
  const address = link.value?.address;
  const copy = async () => {
    if (address === undefined) return;
    if (await copyToClipboard(address)) {
      copied.value = address;
      tell(text.linkCopied);
    } else tell(allWords.value.failed.notCopied, "failed");
  };
  return (
    <div class="link-field">
      <input
        data-testid="invitation-link"
        readOnly
        aria-label={text.link}
        value={address ?? ""}
        onFocus={(event) => event.currentTarget.select()}
      />
      <button
        type="button"
        class="button button-primary"
        data-testid="invitation-copy"
        data-autofocus
        aria-disabled={address === undefined}
        onClick={() => void copy()}
      >
        {address !== undefined && copied.value === address ? text.copied : text.copyLink}
      </button>
    </div>
  );
}

interface NewLinkProps {
  link: Signal<OwnInvitation | undefined>;
  /** Resolves to `undefined` if it refuses what was entered in `children`. */
  create(uses: number, event: SubmitEvent): Promise<OwnInvitation | undefined>;
  /** Further fields, above the number of people. */
  children?: ComponentChildren;
}

export function NewLink({ link, create, children }: NewLinkProps) {
  const text = allWords.value.people.signUps;
  const uses = useRef<HTMLInputElement>(null);
  const { busy, failure, send, refuse } = useRequest();
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const count = Number(uses.current?.value);
    if (!Number.isInteger(count) || count < 1 || count > USES_MAX) {
      refuse(text.usesRefused(USES_MAX));
      return;
    }
    void send(
      () => create(count, event),
      (created) => {
        if (created === undefined) return;
        link.value = created;
        tell(text.created);
      },
    );
  };
  return (
    <form class="dialog-part" noValidate onSubmit={submit}>
      {children}
      <Field
        label={text.uses}
        testid="invitation-uses"
        field={uses}
        type="number"
        inputMode="numeric"
        min={1}
        max={USES_MAX}
        defaultValue="10"
        failure={failure.value}
      >
        <SubmitButton testid="invitation-create" isBusy={busy.value}>
          {text.create}
        </SubmitButton>
      </Field>
    </form>
  );
}

/** What the people who use a link become, such as "guest · #supplier". */
export function roleAndRoom(role: InvitationEntry["role"], roomName: string | undefined): string {
  const name = allWords.value.people.account.roles[role];
  return roomName === undefined ? name : `${name} · #${roomName}`;
}

/** All valid invitations; loaded again when the user has created another link. */
export function ActiveInvitations({ link }: { link: Signal<OwnInvitation | undefined> }) {
  const text = allWords.value.people.signUps;
  const found = useSignal<readonly InvitationEntry[]>([]);
  const rooms = useSignal<readonly RoomSummary[]>([]);
  const { failure, send } = useRequest();
  const load = () =>
    send(async () => {
      const invitations = await accounts.invitations();
      // Another admin's link may lead to a public room that this user is not in.
      if (invitations.some(({ room }) => room !== undefined)) rooms.value = await api.rooms();
      found.value = invitations;
    });
  useEffect(() => void load(), [link.value]);
  const revoke = (id: number) =>
    send(
      () => accounts.revokeInvitation(id),
      () => {
        found.value = found.value.filter((one) => one.id !== id);
        tell(text.revoked);
      },
    );
  return (
    <section class="dialog-part">
      <h3>{text.list}</h3>
      <Failure of={failure} />
      <ul class="browse-list" data-testid="invitations">
        {found.value.map((one) => {
          const room = rooms.value.find(({ id }) => id === one.room);
          const entry = `${text.entry(one.uses_left, one.created_by)} · ${roleAndRoom(one.role, room?.name)}`;
          return (
            <li key={one.id}>
              <span class="browse-name">{entry}</span>
              <button
                type="button"
                class="button button-small"
                aria-label={text.revokeOne(entry)}
                onClick={() => void revoke(one.id)}
              >
                {text.revoke}
              </button>
            </li>
          );
        })}
      </ul>
      {found.value.length === 0 && <p class="hint">{text.none}</p>}
    </section>
  );
}
