// Downloads the whole chat, and offers owners the export of selected messages.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";

import { ExportMessages } from "../retention/export-messages.tsx";
import { teamExport } from "./http.ts";
import { importExportWords } from "./texts/words.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { download } from "../../ui/download.ts";
import { CheckField } from "../../ui/labelled-controls.tsx";
import { tell } from "../../ui/toast.tsx";
import "../../ui/styles/data-pages.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";

export function Export(): VNode {
  const text = importExportWords.value.exporting;
  const isOwner = useWorkspace().me.value.role === "owner";
  const withPrivate = useSignal(false);
  const { busy, failure, send } = useRequest();
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    void send(
      () => teamExport(isOwner && withPrivate.value),
      (address) => {
        download(address);
        tell(text.started);
      },
    );
  };
  const team = (
    <form class="dialog-part" onSubmit={submit}>
      <h4>{text.title}</h4>
      <p class="hint">{text.lead}</p>
      {isOwner ? (
        <CheckField
          label={text.withPrivate}
          testid="export-private"
          hint={text.privateHint}
          isChecked={withPrivate.value}
          change={(isChecked) => {
            withPrivate.value = isChecked;
          }}
        />
      ) : (
        <p class="hint">{text.onlyOwners}</p>
      )}
      <SubmitButton testid="export-start" class="button-primary dialog-button" isBusy={busy.value}>
        {text.start}
      </SubmitButton>
      <Failure of={failure} />
    </form>
  );
  return (
    <div class="data-page">
      {team}
      {isOwner && <ExportMessages />}
    </div>
  );
}
