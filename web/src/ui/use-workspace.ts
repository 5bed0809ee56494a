// Gives every component below the shell the workspace of the signed-in user.

import { createContext } from "preact";
import { useContext } from "preact/hooks";

import type { Workspace } from "../core/store/workspace.ts";

export const WorkspaceContext = createContext<Workspace | undefined>(undefined);

export function useWorkspace(): Workspace {
  const workspace = useContext(WorkspaceContext);
  if (workspace === undefined) throw new Error("useWorkspace needs a signed-in user: call it below Shell");
  return workspace;
}
