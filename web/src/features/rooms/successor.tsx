// Asks who manages a room after its only manager has left or stepped down.

import { useSignal } from "@preact/signals";

import { members } from "../../core/http/api.ts";
import { words } from "../../core/i18n/language.ts";
import { canBeManager } from "../../core/store/managers.ts";
import { membersOf } from "../../core/store/room-members.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { Person } from "../../generated/api.ts";
import { askDialog } from "../../ui/ask-dialog.tsx";
import { Avatar } from "../../ui/avatar.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { FindField, HiddenCount, useMatches } from "../../ui/find.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { useSearch } from "../../ui/use-search.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { setManager } from "./managers.tsx";
import "./successor.css";
import { managerWords } from "./texts/words.ts";

export async function askForSuccessor(workspace: Workspace, room: RoomSync): Promise<void> {
  const { items, hasMore } = await membersOf(workspace, room);
  await workspace.userCache.require(items.map(({ id }) => id));
  if (hasMore || candidates(workspace, items).length > 0)
    await askDialog<void>(workspace, (done, cancel) => <Successor room={room} done={done} cancel={cancel} />);
}

function candidates({ userCache, user }: Workspace, people: readonly Person[]) {
  return people.map(({ id }) => (id === user.id ? undefined : userCache.get(id))).filter(canBeManager);
}

function Successor({ room, done, cancel }: { room: RoomSync; done(): void; cancel(): void }) {
  const workspace = useWorkspace();
  const text = managerWords.value;
  const { find, notFound } = words.value.people.room;
  const { busy, failure, send } = useRequest({ invalid_manager: text.invalid });
  const typed = useSignal("");
  const list = useSearch(typed.value, (query) => members(room.id, workspace.engine.seen_slot, query));
  const matches = useMatches(typed.value, candidates(workspace, list.items.value), ({ name }) => name, list);
  return (
    <Dialog title={text.successor.title(workspace.titleOf(room))} close={cancel}>
      <p>{text.successor.lead}</p>
      <Failure of={failure} />
      <div class="field-row">
        <FindField typed={typed} label={find} testid="find-successor" keeps_focus />
        <ul class="people-list">
          {matches.shown.map(({ id, name, colour }) => (
            <li key={id}>
              <button
                type="button"
                class="people-button"
                data-testid="choose-successor"
                data-person={name}
                aria-disabled={busy.value}
                onClick={() => void send(() => setManager(room, id, true), done)}
              >
                <Avatar id={id} name={name} colour={colour} />
                <span class="people-name">{name}</span>
              </button>
            </li>
          ))}
        </ul>
        <HiddenCount count={matches.hidden_count} showMore={matches.showMore} />
        {matches.shown.length === 0 && <p class="browse-empty">{matches.pending ?? notFound}</p>}
      </div>
      <div class="dialog-actions successor-actions">
        <button type="button" class="button" onClick={cancel}>
          {words.value.cancel}
        </button>
        <button type="button" class="button" data-testid="skip-successor" onClick={() => done()}>
          {text.successor.skip}
        </button>
      </div>
    </Dialog>
  );
}
