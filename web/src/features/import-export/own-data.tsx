// The user's own data: its download, and the erasure of the account.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";

import { ownExport } from "./http.ts";
import { importExportWords } from "./texts/words.ts";
import { download } from "../../ui/download.ts";
import { tell } from "../../ui/toast.tsx";
import { useEveryone } from "../../ui/use-search.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { EraseAccount } from "./erase-account.tsx";

export function OwnData(): VNode {
  const workspace = useWorkspace();
  const { own: text, exporting } = importExportWords.value;
  const { busy, failure, send } = useRequest();
  const isAsking = useSignal(false);
  const me = workspace.me.value;
  const hasEveryone = useEveryone(me.role === "owner");
  const isOnlyOwner =
    hasEveryone &&
    me.role === "owner" &&
    !workspace.people.value.some(({ id, role, active }) => role === "owner" && active && id !== me.id);
  const save = (address: string): void => {
    download(address);
    tell(exporting.started);
  };
  return (
    <>
      <div class="dialog-part">
        <p class="hint">{text.downloadLead}</p>
        <button
          type="button"
          class="button button-small"
          data-testid="own-download"
          aria-disabled={busy.value}
          onClick={() => void send(ownExport, save)}
        >
          {text.download}
        </button>
        <Failure of={failure} />
      </div>
      <div class="dialog-part">
        <p class="hint">{text.eraseLead}</p>
        {isOnlyOwner && <p class="hint">{text.onlyOwner}</p>}
        <button
          type="button"
          class="button button-small"
          data-testid="own-erase"
          disabled={isOnlyOwner}
          onClick={() => {
            isAsking.value = true;
          }}
        >
          {text.erase}
        </button>
      </div>
      {isAsking.value && (
        <EraseAccount
          person={me}
          close={() => {
            isAsking.value = false;
          }}
        />
      )}
    </>
  );
}
