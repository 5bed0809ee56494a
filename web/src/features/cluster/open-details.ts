import { panel } from "../../ui/navigation/view-state.ts";
import { CLUSTER_PANEL_ID } from "./cluster-chip.tsx";

export function openClusterDetails(): void {
  // The popover returns the focus to its button, and so will the panel when it closes.
  document.getElementById(CLUSTER_PANEL_ID)?.hidePopover();
  panel.value = { kind: "cluster" };
}

export function toggleClusterDetails(): void {
  if (panel.value?.kind === "cluster") panel.value = undefined;
  else openClusterDetails();
}
