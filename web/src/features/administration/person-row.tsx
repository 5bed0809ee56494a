// A person in the list of the administration: role, deactivation, sign-in, picture, erasure.

import { useSignal } from "@preact/signals";

import type { AccountRole, PersonEntry } from "../../generated/api.ts";
import * as accounts from "../../core/http/accounts.ts";
import { removePicture } from "../../core/http/images.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { importExportWords } from "../import-export/texts/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { pictureWords } from "../profile-photos/texts/words.ts";
import { newCid } from "../../core/store/session.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { tell } from "../../ui/toast.tsx";
import { isPhone } from "../../ui/widths.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Confirm, ConfirmButton } from "../../ui/confirm.tsx";
import { Failure } from "../../ui/failure.tsx";
import { EraseAccount } from "../import-export/erase-account.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { PersonSignIn } from "./person-sign-in.tsx";

const ROLES: readonly AccountRole[] = ["owner", "admin", "moderator", "member", "guest"];

interface PersonRowProps {
  person: PersonEntry;
  /** The only owner keeps the role. */
  is_only_owner: boolean;
}

export function PersonRow({ person, is_only_owner }: PersonRowProps) {
  const workspace = useWorkspace();
  const { accounts: text, account } = allWords.value.people;
  const { people: own, access } = administration.value;
  const picture = pictureWords.value;
  const { busy, failure, send } = useRequest();
  /** The user's own new role, until it is confirmed. */
  const askedRole = useSignal<AccountRole | undefined>(undefined);
  const showsSignIn = useSignal(false);
  const showsErasure = useSignal(false);
  const { erasure } = importExportWords.value;
  const me = workspace.me.value;
  const { id, name, active, role } = person;
  const outranks = me.role === "owner" || (me.role === "admin" && rank(role) > rank("admin"));
  const may_manage = outranks && !person.erased;
  const is_bot = role === "bot";

  const change = async (request: { role: AccountRole } | { active: boolean }) => {
    await send(
      () => accounts.changePerson(id, { cid: newCid(), ...request }),
      () => tell(text.changed),
    );
    // Also after a refusal: another admin may have changed this person meanwhile.
    void workspace.loadPeople();
  };
  const removePhoto = async () => {
    await send(
      () => removePicture(id),
      () => tell(picture.removed),
    );
    void workspace.loadPeople();
  };
  const choose = (chosen: AccountRole) => {
    if (id === me.id) askedRole.value = chosen;
    else void change({ role: chosen });
  };

  const warnings = [is_bot ? text.deactivateBotWarning : text.deactivateWarning];
  if (rank(role) <= rank("admin")) warnings.push(text.deactivateAdminWarning);
  const asked = askedRole.value;
  const photoButton = may_manage && id !== me.id && person.picture !== undefined && (
    <ConfirmButton
      action={picture.removeOther}
      testid="account-remove-picture"
      label={`${picture.removeOther}, ${name}`}
      title={`${picture.removeOf(name)}?`}
      warning={picture.removeWarning}
      isBusy={busy.value}
      run={() => void removePhoto()}
    />
  );
  return (
    <li data-person={name} data-active={active}>
      <Avatar id={id} name={name} colour={person.colour} />
      <span class="people-name">
        <bdi>{name}</bdi>
        {!active && <span class="hint"> {person.erased ? erasure.mark : text.inactive}</span>}
      </span>
      {/* Only some rows have it, so it stands before the columns that all rows share. */}
      {!isPhone.value && photoButton}
      {may_manage && !is_bot && !is_only_owner ? (
        <RoleField person={person} own_role={me.role} is_busy={busy.value} choose={choose} />
      ) : (
        <span class="hint">{is_only_owner ? own.onlyOwner : account.roles[role]}</span>
      )}
      {may_manage && id !== me.id && (
        <span class="accounts-actions">
          {isPhone.value && photoButton}
          {!is_bot && (
            <button
              type="button"
              class="button button-small"
              data-testid="account-sign-in"
              aria-label={`${access.open}, ${name}`}
              onClick={() => {
                showsSignIn.value = true;
              }}
            >
              {access.open}
            </button>
          )}
          <ConfirmButton
            action={active ? text.deactivate : text.activate}
            testid="account-active"
            label={active ? text.deactivateOne(name) : text.activateOne(name)}
            title={`${text.deactivateOne(name)}?`}
            warning={active ? warnings.join(" ") : undefined}
            isBusy={busy.value}
            run={() => void change({ active: !active })}
          />
          {!is_bot && (
            <button
              type="button"
              class="button button-small"
              data-testid="account-erase"
              aria-label={`${erasure.open}, ${name}`}
              onClick={() => {
                showsErasure.value = true;
              }}
            >
              {erasure.open}
            </button>
          )}
        </span>
      )}
      <Failure of={failure} />
      {showsSignIn.value && (
        <PersonSignIn
          person={person}
          close={() => {
            showsSignIn.value = false;
          }}
        />
      )}
      {showsErasure.value && (
        <EraseAccount
          person={person}
          close={() => {
            showsErasure.value = false;
          }}
        />
      )}
      {asked !== undefined && (
        <Confirm
          title={own.ownRole}
          action={own.ownRoleAction}
          run={() => void change({ role: asked })}
          close={() => {
            askedRole.value = undefined;
          }}
        >
          <p>{own.ownRoleWarning}</p>
        </Confirm>
      )}
    </li>
  );
}

interface RoleFieldProps {
  person: PersonEntry;
  own_role: AccountRole;
  is_busy: boolean;
  choose(role: AccountRole): void;
}

function RoleField({ person, own_role, is_busy, choose }: RoleFieldProps) {
  const { accounts: text, account } = allWords.value.people;
  const roles = ROLES.filter((role) => own_role === "owner" || rank(role) > rank("admin"));
  return (
    <select
      class="field field-small"
      data-testid="account-role"
      aria-label={text.roleOf(person.name)}
      aria-disabled={is_busy}
      value={person.role}
      onChange={(event) => {
        const chosen = event.currentTarget.value as AccountRole;
        // Shows the new role only when it is true: the change can be refused or cancelled.
        event.currentTarget.value = person.role;
        choose(chosen);
      }}
    >
      {roles.map((role) => (
        <option key={role} value={role} selected={role === person.role}>
          {account.roles[role]}
        </option>
      ))}
    </select>
  );
}

/** A lower rank has more permissions. */
function rank(role: AccountRole): number {
  return role === "bot" ? ROLES.length : ROLES.indexOf(role);
}
