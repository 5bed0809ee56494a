// A person in the list of the administration: role, deactivation, sign-in, picture, erasure.

import type { VNode } from "preact";
import { useState } from "preact/hooks";

import type { AccountRole, PeopleTableRow, PersonEntry } from "../../generated/api.ts";
import * as accounts from "../../core/http/accounts.ts";
import { removePicture } from "../../core/http/images.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { importExportWords } from "../import-export/texts/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { pictureWords } from "../profile-photos/texts/words.ts";
import { newCid } from "../../core/store/session.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { tell } from "../../ui/toast.tsx";
import { PersonIcon, RetryIcon } from "../../ui/icons.tsx";
import { MenuItem } from "../../ui/menu.tsx";
import { LeaveIcon, LockIcon, TrashIcon } from "../../ui/on-demand-icons.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Confirm } from "../../ui/confirm.tsx";
import { Failure } from "../../ui/failure.tsx";
import { EraseAccount } from "../import-export/erase-account.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { PersonSignIn } from "./person-sign-in.tsx";
import { DateCell, RowMenu } from "./table.tsx";

const ROLES: readonly AccountRole[] = ["owner", "admin", "moderator", "member", "guest"];

interface PersonRowProps {
  row: PeopleTableRow;
  /** The only owner keeps the role. */
  isOnlyOwner: boolean;
  changed(): void;
}

export function PersonRow({ row, isOnlyOwner, changed }: PersonRowProps): VNode {
  const me = useWorkspace().me.value;
  const text = allWords.value.people.accounts;
  const { people: own, access } = administration.value;
  const picture = pictureWords.value;
  const { erasure } = importExportWords.value;
  const { busy, failure, send } = useRequest();
  /** The user's own new role, until it is confirmed. */
  const [askedRole, setAskedRole] = useState<AccountRole>();
  const [dialog, setDialog] = useState<"sign-in" | "photo" | "deactivate" | "erase">();
  const close = (): void => setDialog(undefined);
  const { person } = row;
  const { id, name, active, role } = person;
  const outranks = me.role === "owner" || (me.role === "admin" && rank(role) > rank("admin"));
  const mayManage = outranks && !person.erased;
  const isBot = role === "bot";

  // Reloads after an error too, because another admin may have changed this person meanwhile.
  const submit = (request: () => Promise<unknown>, done: string): void =>
    void send(request, () => tell(done)).then(changed);
  const change = (request: { role: AccountRole } | { active: boolean }): void =>
    submit(() => accounts.changePerson(id, { cid: newCid(), ...request }), text.changed);
  const choose = (chosen: AccountRole): void =>
    id === me.id ? setAskedRole(chosen) : change({ role: chosen });

  return (
    <tr data-person={name} data-active={active}>
      <th scope="row">
        <div class="row-name">
          <Avatar id={id} name={name} colour={person.colour} />
          <div>
            <bdi>{name}</bdi>{" "}
            {!active && <span class="row-tag">{person.erased ? erasure.mark : text.inactive}</span>}
            <small>{row.email}</small>
          </div>
        </div>
        <Failure of={failure} />
      </th>
      <td data-label={own.role}>
        {mayManage && !isBot && !isOnlyOwner ? (
          <RoleField person={person} ownRole={me.role} isBusy={busy.value} choose={choose} />
        ) : (
          own.roles[role]
        )}
      </td>
      <DateCell label={own.created} ms={row.created_ms} />
      <DateCell label={own.activity} ms={row.active_ms} none={administration.value.table.noActivity} />
      <td>
        {mayManage && id !== me.id && (
          <RowMenu id={id} name={name}>
            {!isBot && (
              <MenuItem icon={LockIcon} testid="account-sign-in" run={() => setDialog("sign-in")}>
                {access.open}
              </MenuItem>
            )}
            {person.picture !== undefined && (
              <MenuItem icon={PersonIcon} testid="account-remove-picture" run={() => setDialog("photo")}>
                {picture.removeOther}
              </MenuItem>
            )}
            {active ? (
              <MenuItem
                icon={LeaveIcon}
                testid="account-deactivate"
                class="row-menu-danger"
                run={() => setDialog("deactivate")}
              >
                {text.deactivate}
              </MenuItem>
            ) : (
              <MenuItem icon={RetryIcon} testid="account-reactivate" run={() => change({ active: true })}>
                {text.activate}
              </MenuItem>
            )}
            {!isBot && (
              <MenuItem
                icon={TrashIcon}
                testid="account-erase"
                class="row-menu-danger"
                run={() => setDialog("erase")}
              >
                {erasure.open}
              </MenuItem>
            )}
          </RowMenu>
        )}
        {outranks && person.erased && (
          <RowMenu id={id} name={name}>
            <MenuItem
              icon={TrashIcon}
              testid="account-erase"
              class="row-menu-danger"
              run={() => setDialog("erase")}
            >
              {erasure.contentOpen}
            </MenuItem>
          </RowMenu>
        )}
        {dialog === "sign-in" && <PersonSignIn person={person} close={close} />}
        {dialog === "photo" && (
          <Confirm
            title={`${picture.removeOf(name)}?`}
            action={picture.removeOther}
            run={() => submit(() => removePicture(id), picture.removed)}
            close={close}
          >
            <p>{picture.removeWarning}</p>
          </Confirm>
        )}
        {dialog === "deactivate" && (
          <Confirm
            title={`${text.deactivateOne(name)}?`}
            action={text.deactivate}
            run={() => change({ active: false })}
            close={close}
          >
            <p>{isBot ? text.deactivateBotWarning : text.deactivateWarning}</p>
            {rank(role) <= rank("admin") && <p>{text.deactivateAdminWarning}</p>}
          </Confirm>
        )}
        {dialog === "erase" && (
          <EraseAccount
            person={person}
            close={() => {
              close();
              changed();
            }}
          />
        )}
        {askedRole !== undefined && (
          <Confirm
            title={own.ownRole}
            action={own.ownRoleAction}
            run={() => change({ role: askedRole })}
            close={() => setAskedRole(undefined)}
          >
            <p>{own.ownRoleWarning}</p>
          </Confirm>
        )}
      </td>
    </tr>
  );
}

interface RoleFieldProps {
  person: PersonEntry;
  ownRole: AccountRole;
  isBusy: boolean;
  choose(role: AccountRole): void;
}

function RoleField({ person, ownRole, isBusy, choose }: RoleFieldProps) {
  const text = allWords.value.people.accounts;
  const roles = ROLES.filter((role) => ownRole === "owner" || rank(role) > rank("admin"));
  return (
    <select
      class="row-select"
      data-testid="account-role"
      aria-label={text.roleOf(person.name)}
      aria-disabled={isBusy}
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
          {administration.value.people.roles[role]}
        </option>
      ))}
    </select>
  );
}

/** A lower rank has more permissions. */
function rank(role: AccountRole): number {
  return role === "bot" ? ROLES.length : ROLES.indexOf(role);
}
