// Downloads the whole chat.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";

import { teamExport } from "../../../http/moving.ts";
import { movingWords } from "../../../i18n/moving/words.ts";
import { SubmitButton } from "../../elements/buttons.tsx";
import { download } from "../../elements/download.ts";
import { CheckField } from "../../elements/labelled-controls.tsx";
import { tell } from "../../elements/toast.tsx";
import "../../styles/on-demand/moving.css";
import { useWorkspace } from "../../use-workspace.ts";
import { Failure } from "../failure.tsx";
import { useRequest } from "../use-request.ts";

export function Export(): VNode {
  const text = movingWords.value.exporting;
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
  return (
    <form class="moving" onSubmit={submit}>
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
}
