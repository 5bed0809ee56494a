// Lets code outside of a component wait for the user's answer to a dialog.

import { render, type VNode } from "preact";

import type { Workspace } from "../core/store/workspace.ts";
import { RequestCancelled } from "../core/sync/requests.ts";
import { WorkspaceContext } from "./use-workspace.ts";

/** Rejects with `RequestCancelled` if the dialog is cancelled, or if the session ends. */
export async function askDialog<Answer>(
  workspace: Workspace,
  dialog: (answer: (value: Answer) => void, cancel: () => void) => VNode,
): Promise<Answer> {
  const root = document.body.appendChild(document.createElement("div"));
  const open = new AbortController();
  try {
    return await new Promise<Answer>((resolve, reject) => {
      const cancel = () => reject(new RequestCancelled());
      workspace.stopped.addEventListener("abort", cancel, { signal: open.signal });
      render(
        <WorkspaceContext.Provider value={workspace}>{dialog(resolve, cancel)}</WorkspaceContext.Provider>,
        root,
      );
    });
  } finally {
    open.abort();
    render(null, root);
    root.remove();
  }
}
