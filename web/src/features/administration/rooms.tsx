// The table of the team's rooms, which admins manage without joining them.

import type { VNode } from "preact";
import { Suspense } from "preact/compat";
import { useState } from "preact/hooks";

import { type RoomFilter, roomTable } from "../../core/http/administration.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { language, listOf } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { FIRST_ROOM } from "../../core/sync/first-room.ts";
import type { RoomTableAnswer, RoomTableRow } from "../../generated/api.ts";
import { Confirm } from "../../ui/confirm.tsx";
import { Failure } from "../../ui/failure.tsx";
import { MenuItem } from "../../ui/menu.tsx";
import { showRoom } from "../../ui/navigation/route.ts";
import { ArchiveIcon, InviteIcon, LockIcon, NextIcon, TrashIcon } from "../../ui/on-demand-icons.ts";
import { useRequest } from "../../ui/use-request.ts";
import { EditIcon, PeopleIcon } from "../../ui/icons.tsx";
import { CheckField } from "../../ui/labelled-controls.tsx";
import { PasteIntoRoom } from "../bulk/paste-into-room.ts";
import { bulkWords } from "../bulk/texts/words.ts";
import { DeleteRoomDialog, MakePrivateDialog } from "../room-controls/dialogs.tsx";
import { isClosed } from "./changes.ts";
import { plainTopic } from "../message-body/topic.tsx";
import { RenameRoom } from "./edit-dialogs.tsx";
import { archiveRoom } from "./http.ts";
import { RoomSymbol } from "./pickers.tsx";
import { RoomManagers } from "./room-managers.tsx";
import { manageWords } from "./texts/words.ts";
import { DateCell, RowMenu, Table } from "./table.tsx";
import { useTable } from "./use-table.ts";

export { loadWords } from "./texts/words.ts";

type Filter = keyof typeof administration.value.rooms.filters;

const FILTERS: Record<Filter, RoomFilter> = {
  all: {},
  active: { archived: false },
  archived: { archived: true },
  unmanaged: { archived: false, unmanaged: true },
};

export function Rooms({ leave }: { leave(): void }): VNode {
  const text = administration.value.rooms;
  const manage = manageWords.value.rooms;
  const [hasPrivate, setHasPrivate] = useState(false);
  const state = useTable<RoomTableAnswer, Filter>((query, filter) =>
    roomTable(query, { ...FILTERS[filter], ...(hasPrivate && { private: true }) }),
  );
  return (
    <Table
      testid="room-table"
      state={state}
      searchLabel={allWords.value.browse.find}
      filters={text.filters}
      columns={{ detail: text.members, created: text.created, activity: text.activity }}
      count={text.count}
      tools={
        <CheckField
          label={manage.showPrivate}
          hint={manage.showPrivateHint}
          testid="room-table-closed"
          isChecked={hasPrivate}
          change={(isChecked) => {
            setHasPrivate(isChecked);
            state.change({});
          }}
        />
      }
    >
      {state.answer?.rows.map((row) => (
        <RoomRow
          key={row.room.id}
          row={row}
          changed={state.reload}
          open={() => {
            showRoom(row.room.id);
            leave();
          }}
        />
      ))}
    </Table>
  );
}

function RoomRow({ row, changed, open }: { row: RoomTableRow; changed(): void; open(): void }): VNode {
  const manage = manageWords.value;
  const text = administration.value.rooms;
  const shared = allWords.value.people.room;
  const { room, managers = [] } = row;
  const isOpen = !isClosed(room);
  const { failure, send } = useRequest();
  const [dialog, setDialog] = useState<"managers" | "people" | "name" | "archive" | "private" | "delete">();
  const close = (): void => setDialog(undefined);
  const closeAndReload = (): void => {
    close();
    changed();
  };
  const archive = (archived: boolean): void => void send(() => archiveRoom(room.id, archived)).then(changed);
  return (
    <tr data-room={room.name}>
      <th scope="row">
        <RoomSymbol room={room} />
        <bdi>{room.name}</bdi> {room.kind === "private" && <span class="row-tag">{shared.private}</span>}{" "}
        {room.archived && <span class="row-tag">{shared.isArchived}</span>}
        <small>{plainTopic(room.topic ?? "")}</small>
        <small data-testid="room-table-managed">
          {managers.length === 0
            ? manage.managers.none
            : manage.managers.list({
                count: managers.length,
                names: listOf(managers.map(({ name }) => name)),
              })}
        </small>
        <Failure of={failure} />
      </th>
      <td data-label={text.members}>{room.members.toLocaleString(language.value)}</td>
      <DateCell label={text.created} ms={row.created_ms} />
      <DateCell
        label={text.activity}
        ms={row.active_ms}
        none={isOpen ? text.noMessages : manage.rooms.hidden}
      />
      <td>
        <RowMenu id={room.id} name={room.name}>
          {isOpen && (
            <MenuItem icon={NextIcon} testid="room-table-open" run={open}>
              {text.open}
            </MenuItem>
          )}
          <MenuItem icon={PeopleIcon} testid="room-table-managers" run={() => setDialog("managers")}>
            {manage.managers.open}
          </MenuItem>
          {isOpen && !room.archived && (
            <MenuItem icon={InviteIcon} testid="room-table-people" run={() => setDialog("people")}>
              {bulkWords.value.paste.open}
            </MenuItem>
          )}
          {!room.archived && (
            <MenuItem icon={EditIcon} testid="room-table-rename" run={() => setDialog("name")}>
              {manage.rooms.rename}
            </MenuItem>
          )}
          {room.id !== FIRST_ROOM && (
            <MenuItem
              icon={ArchiveIcon}
              testid="room-table-archive"
              run={() => (room.archived ? archive(false) : setDialog("archive"))}
            >
              {room.archived ? shared.restore : shared.archive}
            </MenuItem>
          )}
          {room.id !== FIRST_ROOM && room.kind !== "private" && (
            <MenuItem
              icon={LockIcon}
              testid="room-table-private"
              class="row-menu-danger"
              run={() => setDialog("private")}
            >
              {text.makePrivate}
            </MenuItem>
          )}
          {room.id !== FIRST_ROOM && isOpen && (
            <MenuItem
              icon={TrashIcon}
              testid="room-table-delete"
              class="row-menu-danger"
              run={() => setDialog("delete")}
            >
              {text.delete}
            </MenuItem>
          )}
        </RowMenu>
        {dialog === "managers" && <RoomManagers row={row} changed={changed} close={close} />}
        {dialog === "people" && (
          <Suspense fallback={null}>
            <PasteIntoRoom room={room.id} name={room.name} close={closeAndReload} />
          </Suspense>
        )}
        {dialog === "name" && <RenameRoom room={room} close={closeAndReload} />}
        {dialog === "archive" && (
          <Confirm
            title={shared.archiveTitle(`#${room.name}`)}
            action={shared.archive}
            run={() => archive(true)}
            close={close}
          >
            <p>{shared.archiveHint}</p>
          </Confirm>
        )}
        {dialog === "private" && <MakePrivateDialog room={room} onClose={close} onDone={changed} />}
        {dialog === "delete" && <DeleteRoomDialog room={room} onClose={close} onDone={changed} />}
      </td>
    </tr>
  );
}
