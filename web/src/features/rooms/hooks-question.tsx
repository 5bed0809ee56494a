// Asks before a change of managers or members suspends a room's webhooks.

import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { Person, RoomId } from "../../generated/api.ts";
import { askDialog } from "../../ui/ask-dialog.tsx";
import { ConfirmActions } from "../../ui/confirm.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { hooksBy, StoppedHooks } from "../integrations/stopped-hooks.tsx";

export async function askAboutHooks(workspace: Workspace, room: RoomId, creator: Person): Promise<void> {
  const stopped = await hooksBy([creator], room);
  if (stopped.length === 0) return;
  const text = allWords.value.hooks;
  await askDialog<void>(workspace, (done, cancel) => (
    <Dialog title={text.stopTitle} close={cancel}>
      <StoppedHooks stopped={stopped} />
      <ConfirmActions
        action={text.stopAction}
        testid="suspend-hooks"
        cancel={cancel}
        // The second click of a double click was meant for the button that opened this dialog.
        confirm={({ detail }) => detail < 2 && done()}
      />
    </Dialog>
  ));
}
