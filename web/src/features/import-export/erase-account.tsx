// The confirmation before an account is erased, the user's own or another one. For an account that is
// already erased, it offers to delete what the erasure has kept.

import { useSignal } from "@preact/signals";
import type { ComponentChildren, VNode } from "preact";

import type { PersonEntry } from "../../generated/api.ts";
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
import { Choices } from "../../ui/choices.tsx";

type Extent = "keep" | "remove" | "purge";

interface EraseAccountProps {
  person: Pick<PersonEntry, "id" | "name" | "erased">;
  /** `children` still load a further question. */
  isLoading?: boolean;
  /** Carries out the answer to that question. */
  erased?(): Promise<void>;
  close(): void;
  children?: ComponentChildren;
}

export function EraseAccount({ person, isLoading, erased, close, children }: EraseAccountProps): VNode {
  const workspace = useWorkspace();
  const text = importExportWords.value.erasure;
  const isOwn = person.id === workspace.user.id;
  const options: [Extent, string][] = [["remove", text.remove]];
  if (!person.erased) options.unshift(["keep", text.keep]);
  if (!isOwn) options.push(["purge", text.purge]);
  // Nothing is chosen at first, so that no stray click erases an account.
  const messages = useSignal<Extent | undefined>(undefined);
  const { busy, failure, send, refuse } = useRequest(isOwn ? { forbidden: text.ownForbidden } : {});
  const request = (): Promise<void> =>
    eraseAccount(person.id, {
      cid: newCid(),
      messages: messages.value !== "keep",
      rooms: messages.value === "purge",
    });
  const erase = async (): Promise<void> => {
    if (isOwn) {
      // Drafts and unsent messages leave this device too.
      await signOut(workspace, request);
      panel.value = undefined;
    } else {
      await request();
      await erased?.();
      void workspace.loadPeople();
    }
    tell(person.erased ? text.contentDone : text.done);
  };
  return (
    <Dialog title={`${(person.erased ? text.contentTitle : text.title)(person.name)}?`} close={close}>
      <p class="warning">{person.erased ? text.contentWarning : text.warning}</p>
      <Choices legend={text.messages} testid="erase" options={options} chosen={messages} />
      {messages.value === "purge" && (
        <p class="warning" role="alert" data-testid="erase-purge-warning">
          {text.purgeWarning}
        </p>
      )}
      {children}
      <Failure of={failure} />
      <ConfirmActions
        action={person.erased ? text.contentAction : text.action}
        testid="erase-confirm"
        is_busy={busy.value || isLoading === true}
        cancel={close}
        confirm={() => {
          if (messages.value === undefined) refuse(text.choose);
          else if (!isLoading) void send(erase, close);
        }}
      />
    </Dialog>
  );
}
