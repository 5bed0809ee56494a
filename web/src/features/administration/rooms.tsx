// The table of the rooms that an admin can see.

import type { VNode } from "preact";
import { useState } from "preact/hooks";

import { roomTable, type TableQuery } from "../../core/http/administration.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { language } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { FIRST_ROOM } from "../../core/sync/first-room.ts";
import type { RoomTableAnswer, RoomTableRow } from "../../generated/api.ts";
import { Confirm } from "../../ui/confirm.tsx";
import { Failure } from "../../ui/failure.tsx";
import { MenuItem } from "../../ui/menu.tsx";
import { showRoom } from "../../ui/navigation/route.ts";
import { ArchiveIcon, LockIcon, NextIcon, TrashIcon } from "../../ui/on-demand-icons.ts";
import { useRequest } from "../../ui/use-request.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { DeleteRoomDialog, MakePrivateDialog } from "../room-controls/dialogs.tsx";
import { roomSymbol } from "../rooms/room-item.tsx";
import { DateCell, RowMenu, Table } from "./table.tsx";
import { useTable } from "./use-table.ts";

type Filter = keyof typeof administration.value.rooms.filters;

function load(query: TableQuery, filter: Filter): Promise<RoomTableAnswer> {
  return roomTable(query, filter === "all" ? {} : { archived: filter === "archived" });
}

export function Rooms({ close }: { close(): void }): VNode {
  const text = administration.value.rooms;
  const state = useTable(load);
  return (
    <>
      <Table
        testid="room-table"
        state={state}
        searchLabel={allWords.value.browse.find}
        filters={text.filters}
        columns={{ detail: text.members, created: text.created, activity: text.activity }}
        count={text.count}
      >
        {state.answer?.rows.map((row) => (
          <RoomRow
            key={row.room.id}
            row={row}
            changed={state.reload}
            open={() => {
              showRoom(row.room.id);
              close();
            }}
          />
        ))}
      </Table>
      <p class="hint">{text.lead}</p>
    </>
  );
}

function RoomRow({ row, changed, open }: { row: RoomTableRow; changed(): void; open(): void }): VNode {
  const { engine } = useWorkspace();
  const text = administration.value.rooms;
  const shared = allWords.value.people.room;
  const { room } = row;
  const { failure, send } = useRequest();
  const [dialog, setDialog] = useState<"archive" | "private" | "delete">();
  const close = (): void => setDialog(undefined);
  const archive = (archived: boolean): void =>
    void send(() => engine.archiveRoom(room.id, archived)).then(changed);
  return (
    <tr data-room={room.name}>
      <th scope="row">
        <span class="room-symbol" aria-hidden="true">
          {roomSymbol(room)}
        </span>
        <bdi>{room.name}</bdi> {room.kind === "private" && <span class="row-tag">{shared.private}</span>}{" "}
        {room.archived && <span class="row-tag">{shared.isArchived}</span>}
        <small>{room.topic}</small>
        <Failure of={failure} />
      </th>
      <td data-label={text.members}>{room.members.toLocaleString(language.value)}</td>
      <DateCell label={text.created} ms={row.created_ms} />
      <DateCell label={text.activity} ms={row.active_ms} none={text.noMessages} />
      <td>
        <RowMenu id={room.id} name={room.name}>
          <MenuItem icon={NextIcon} testid="room-table-open" run={open}>
            {text.open}
          </MenuItem>
          {room.id !== FIRST_ROOM && room.joined && (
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
          {room.id !== FIRST_ROOM && (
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
