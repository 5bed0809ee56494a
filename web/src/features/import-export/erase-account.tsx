// The confirmation before an account is erased, the user's own or another one.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";

import type { Person } from "../../generated/api.ts";
import { eraseAccount } from "./http.ts";
import { importExportWords } from "./texts/words.ts";
import { newCid, signOut } from "../../core/store/session.ts";
import { panel } from "../../ui/navigation/view-state.ts";
import { tell } from "../../ui/toast.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { ConfirmActions } from "../../ui/confirm.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { Choices } from "./choices.tsx";

export function EraseAccount({ person, close }: { person: Person; close(): void }): VNode {
  const workspace = useWorkspace();
  const text = importExportWords.value.erasure;
  // Nothing is chosen at first, so that no stray click erases an account.
  const messages = useSignal<"keep" | "remove" | undefined>(undefined);
  const { busy, failure, send, refuse } = useRequest();
  const request = (): Promise<void> =>
    eraseAccount(person.id, { cid: newCid(), messages: messages.value === "remove" });
  const erase = async (): Promise<void> => {
    if (person.id === workspace.user.id) {
      // Drafts and unsent messages leave this device too.
      await signOut(workspace, request);
      panel.value = undefined;
    } else {
      await request();
      void workspace.loadPeople();
    }
    tell(text.done);
  };
  return (
    <Dialog title={`${text.title(person.name)}?`} close={close}>
      <p class="warning">{text.warning}</p>
      <Choices
        legend={text.messages}
        testid="erase"
        options={[
          ["keep", text.keep],
          ["remove", text.remove],
        ]}
        chosen={messages}
      />
      <Failure of={failure} />
      <ConfirmActions
        action={text.action}
        testid="erase-confirm"
        is_busy={busy.value}
        cancel={close}
        confirm={() => (messages.value === undefined ? refuse(text.choose) : void send(erase, close))}
      />
    </Dialog>
  );
}
