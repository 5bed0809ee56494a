// A person in the list of the administration: role, deactivation, password reset, picture.

import { useSignal } from "@preact/signals";

import type { AccountRole, PersonEntry } from "../../../generated/api.ts";
import * as accounts from "../../../http/accounts.ts";
import { removePicture } from "../../../http/pictures.ts";
import { administration } from "../../../i18n/administration/words.ts";
import { allWords } from "../../../i18n/on-demand/words.ts";
import { pictureWords } from "../../../i18n/pictures/words.ts";
import { browserRandomBytes } from "../../../outbox/cid.ts";
import { newCid } from "../../../store/session.ts";
import { Avatar } from "../../elements/avatar.tsx";
import { tell } from "../../elements/toast.tsx";
import { isPhone } from "../../layout/widths.ts";
import { useWorkspace } from "../../use-workspace.ts";
import { Confirm, ConfirmButton } from "../confirm.tsx";
import { Failure } from "../failure.tsx";
import { useRequest } from "../use-request.ts";

const ROLES: readonly AccountRole[] = ["owner", "admin", "moderator", "member", "guest"];
/** Without characters that look alike. */
const LETTERS = "abcdefghjkmnpqrstuvwxyz23456789";

/** Four groups of four characters, easy to read out; 79 bits of entropy. */
function makePassword(): string {
  const groups: string[] = [];
  while (groups.length < 4) {
    // Skips the highest bytes, so that all characters are equally likely.
    const bytes = [...browserRandomBytes(16)].filter((byte) => byte < 8 * LETTERS.length);
    const letters = bytes.slice(0, 4).map((byte) => LETTERS[byte % LETTERS.length]);
    if (letters.length === 4) groups.push(letters.join(""));
  }
  return groups.join("-");
}

interface PersonRowProps {
  person: PersonEntry;
  /** The only owner keeps the role. */
  is_only_owner: boolean;
  /** Called with the new password. */
  onReset(password: string): void;
}

export function PersonRow({ person, is_only_owner, onReset }: PersonRowProps) {
  const workspace = useWorkspace();
  const { accounts: text, account } = allWords.value.people;
  const { people: own } = administration.value;
  const picture = pictureWords.value;
  const { busy, failure, send } = useRequest();
  /** The user's own new role, until it is confirmed. */
  const askedRole = useSignal<AccountRole | undefined>(undefined);
  const me = workspace.me.value;
  const { id, name, active, role } = person;
  const may_manage = me.role === "owner" || (me.role === "admin" && rank(role) > rank("admin"));
  const is_bot = role === "bot";

  const change = async (request: { role: AccountRole } | { active: boolean }) => {
    await send(
      () => accounts.changePerson(id, { cid: newCid(), ...request }),
      () => tell(text.changed),
    );
    // Also after a refusal: another admin may have changed this person meanwhile.
    void workspace.loadPeople();
  };
  const reset = () => {
    const password = makePassword();
    return send(
      () => accounts.resetPassword(id, { cid: newCid(), password }),
      () => onReset(password),
    );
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
        {!active && <span class="hint"> {text.inactive}</span>}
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
            <ConfirmButton
              action={text.reset}
              testid="account-reset"
              label={`${text.reset}, ${name}`}
              title={`${text.resetOne(name)}?`}
              warning={text.resetWarning}
              isBusy={busy.value}
              run={() => void reset()}
            />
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
        </span>
      )}
      <Failure of={failure} />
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
