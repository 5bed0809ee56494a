// The confirmation before signing out: what is deleted from this device, and whether the user can
// return. Stays open until the gateway has answered.

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { signOut } from "../../core/store/session.ts";
import { panel } from "../../ui/navigation/view-state.ts";
import { useOtherWayIn } from "./account/use-other-way-in.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { ConfirmActions } from "../../ui/confirm.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";

export function SignOut({ close }: { close(): void }) {
  const workspace = useWorkspace();
  const text = allWords.value.signOut;
  const { busy, failure, send } = useRequest();
  const unsent = workspace.outbox.value.length;
  const changes = workspace.pending_requests.value.length;
  const drafts = workspace.storage.draft_count;
  // The files of an unsent message count as part of that message.
  const files = workspace.attachments.value.filter((file) => file.place !== undefined).length;
  const { has_password } = workspace.me.value;
  const hasOtherWayIn = useOtherWayIn();
  const canReturn = has_password || hasOtherWayIn !== false;
  return (
    <Dialog title={text.title} close={close}>
      <p class={canReturn ? "" : "warning"}>{canReturn ? text.back : text.text}</p>
      {unsent > 0 && <p class="warning">{text.waiting(unsent)}</p>}
      {changes > 0 && <p class="warning">{text.changes(changes)}</p>}
      {drafts > 0 && <p class="warning">{text.drafts(drafts)}</p>}
      {files > 0 && <p class="warning">{text.files(files)}</p>}
      <Failure of={failure} />
      <ConfirmActions
        action={text.confirm}
        testid="sign-out-confirm"
        is_harmless={canReturn && unsent + changes + drafts + files === 0}
        is_busy={busy.value}
        cancel={close}
        confirm={() => void send(() => signOut(workspace).then(closePanel))}
      />
    </Dialog>
  );
}

/** The search belongs to no room, so it would stay open for the next user. */
function closePanel(): void {
  panel.value = undefined;
}
