// A person in the list of the administration: role, rooms, name, end date, sign-in, photo, deactivation, erasure.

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
import { EditIcon, PersonIcon, RetryIcon } from "../../ui/icons.tsx";
import { MenuItem } from "../../ui/menu.tsx";
import { HistoryIcon, LeaveIcon, ListIcon, LockIcon, TrashIcon } from "../../ui/on-demand-icons.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Confirm } from "../../ui/confirm.tsx";
import { Failure } from "../../ui/failure.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { shortDay } from "../../ui/dates.ts";
import { type AccountChange, isAdminRole, rolesGrantedBy } from "./changes.ts";
import { EndDate, RenamePerson } from "./edit-dialogs.tsx";
import { ErasePerson } from "./people-dialogs.tsx";
import { PersonRooms } from "./person-rooms.tsx";
import { manageWords } from "./texts/words.ts";
import { useRequest } from "../../ui/use-request.ts";
import { PersonSignIn } from "./person-sign-in.tsx";
import { DateCell, RowMenu } from "./table.tsx";

interface PersonRowProps {
  row: PeopleTableRow;
  /** The only owner keeps the role. */
  isOnlyOwner: boolean;
  isSelected: boolean;
  select(isSelected: boolean): void;
  /** Opens the dialog for a change that needs a confirmation. */
  ask(change: AccountChange): void;
  changed(): void;
}

export function PersonRow({ row, isOnlyOwner, isSelected, select, ask, changed }: PersonRowProps): VNode {
  const me = useWorkspace().me.value;
  const text = allWords.value.people.accounts;
  const { people: own, access } = administration.value;
  const picture = pictureWords.value;
  const { erasure } = importExportWords.value;
  const { busy, failure, send } = useRequest();
  const manage = manageWords.value;
  const [dialog, setDialog] = useState<"rooms" | "name" | "end-date" | "sign-in" | "photo" | "erase">();
  const close = (): void => setDialog(undefined);
  const closeAndReload = (): void => {
    close();
    changed();
  };
  const { person } = row;
  const { id, name, active, role } = person;
  const outranks = me.role === "owner" || (me.role === "admin" && !isAdminRole(role));
  const mayManage = outranks && !person.erased;
  const mayEdit = mayManage && id !== me.id;
  const isBot = role === "bot";

  // Reloads after an error too, because another admin may have changed this person meanwhile.
  const submit = (request: () => Promise<unknown>, done: string): void =>
    void send(request, () => tell(done)).then(changed);
  const change = (request: AccountChange): void =>
    submit(() => accounts.changePerson(id, { cid: newCid(), ...request }), text.changed);
  const choose = (chosen: AccountRole): void =>
    (id === me.id || chosen === "guest" ? ask : change)({ role: chosen });

  return (
    <tr data-person={name} data-active={active}>
      <th scope="row">
        <div class="row-name">
          <label class="row-check">
            <input
              type="checkbox"
              data-testid="account-select"
              aria-label={manage.selection.one(name)}
              checked={isSelected}
              onChange={({ currentTarget }) => select(currentTarget.checked)}
            />
          </label>
          <Avatar id={id} name={name} colour={person.colour} />
          <div>
            <bdi>{name}</bdi>{" "}
            {!active && <span class="row-tag">{person.erased ? erasure.mark : text.inactive}</span>}
            {row.until_ms !== undefined && (
              <span class="row-tag" data-testid="account-until">
                {manage.endDate.until(shortDay(row.until_ms))}
              </span>
            )}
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
        {!person.erased && (
          <RowMenu id={id} name={name}>
            {mayEdit && !isBot && (
              <MenuItem icon={LockIcon} testid="account-sign-in" run={() => setDialog("sign-in")}>
                {access.open}
              </MenuItem>
            )}
            <MenuItem icon={ListIcon} testid="account-rooms" run={() => setDialog("rooms")}>
              {manage.personRooms.open}
            </MenuItem>
            {mayEdit && !isBot && (
              <MenuItem icon={EditIcon} testid="account-rename" run={() => setDialog("name")}>
                {manage.name.open}
              </MenuItem>
            )}
            {mayEdit && role === "guest" && (
              <MenuItem icon={HistoryIcon} testid="account-end-date" run={() => setDialog("end-date")}>
                {manage.endDate.open}
              </MenuItem>
            )}
            {mayEdit && person.picture !== undefined && (
              <MenuItem icon={PersonIcon} testid="account-remove-picture" run={() => setDialog("photo")}>
                {picture.removeOther}
              </MenuItem>
            )}
            {mayEdit && active && (
              <MenuItem
                icon={LeaveIcon}
                testid="account-deactivate"
                class="row-menu-danger"
                run={() => ask({ active: false })}
              >
                {text.deactivate}
              </MenuItem>
            )}
            {mayEdit && !active && (
              <MenuItem icon={RetryIcon} testid="account-reactivate" run={() => change({ active: true })}>
                {text.activate}
              </MenuItem>
            )}
            {mayEdit && !isBot && (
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
        {dialog === "rooms" && (
          <Dialog title={manage.personRooms.title(name)} close={close}>
            <PersonRooms person={person} />
          </Dialog>
        )}
        {dialog === "name" && <RenamePerson person={person} close={closeAndReload} />}
        {dialog === "end-date" && <EndDate row={row} close={closeAndReload} />}
        {dialog === "erase" && <ErasePerson person={person} close={closeAndReload} />}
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
      {rolesGrantedBy(ownRole).map((role) => (
        <option key={role} value={role} selected={role === person.role}>
          {administration.value.people.roles[role]}
        </option>
      ))}
    </select>
  );
}
