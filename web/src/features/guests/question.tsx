// Says what adding guests opens to them, or who may add them.

import { listOf, words } from "../../core/i18n/language.ts";
import { managersOf } from "../../core/store/managers.ts";
import { mayManage } from "../../core/store/room-controls.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { UserId } from "../../generated/api.ts";
import { askDialog } from "../../ui/ask-dialog.tsx";
import { ConfirmActions } from "../../ui/confirm.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { guestWords } from "./texts/words.ts";

export async function askAboutGuests(
  workspace: Workspace,
  room: RoomSync,
  people: readonly UserId[],
  guests: readonly UserId[],
): Promise<readonly UserId[]> {
  const text = guestWords.value;
  const mayAdd = room.kind !== "private" || mayManage(workspace.me.value, room);
  if (!mayAdd) await workspace.userCache.require(room.managers);
  const managers = mayAdd ? [] : managersOf(workspace, room).map(({ name }) => name);
  const names = listOf(guests.map((id) => workspace.named({ id, name: "" }).name));
  const count = guests.length;
  const added = mayAdd ? people : people.filter((id) => !guests.includes(id));
  return askDialog(workspace, (answer, cancel) => (
    <Dialog
      title={mayAdd ? text.title({ count, room: workspace.titleOf(room) }) : text.needsManager}
      close={cancel}
    >
      <p data-testid="guest-question">
        {text.areGuests({ names, count })} {mayAdd ? text.history : words.value.errors.guestNeedsManager}{" "}
        {!mayAdd && text.askManager(listOf(managers, "disjunction"))}
      </p>
      {added.length > 0 ? (
        <ConfirmActions
          action={mayAdd ? text.add(count) : text.addOthers}
          testid="confirm"
          is_harmless
          cancel={cancel}
          // The second click of a double click was meant for the button that opened this dialog.
          confirm={({ detail }) => detail < 2 && answer(added)}
        />
      ) : (
        <div class="dialog-actions">
          <button type="button" class="button" data-autofocus onClick={cancel}>
            {words.value.close}
          </button>
        </div>
      )}
    </Dialog>
  ));
}
