// The status of the servers, at its button. It opens in plain words (safety.tsx) and has a second
// level for operators (panel-contents.tsx). Both are loaded when they are opened.

import { signal } from "@preact/signals";

import { words } from "../../core/i18n/language.ts";
import { onDemand } from "../../ui/on-demand.ts";
import { Popover } from "../../ui/popover.tsx";
import { CLUSTER_PANEL_ID } from "./cluster-chip.tsx";

const PanelContents = onDemand(() => import("./panel-contents.tsx"), "PanelContents");

export const is_detailed = signal(false);

/** Ctrl+. leads to the technical details at once. */
export function toggleClusterPanel(): void {
  is_detailed.value = true;
  document.getElementById(CLUSTER_PANEL_ID)?.togglePopover();
}

export function ClusterPanel() {
  return (
    <Popover
      id={CLUSTER_PANEL_ID}
      class={is_detailed.value ? "cluster-panel cluster-panel-detailed" : "cluster-panel"}
      label={words.value.cluster.title}
      closed={() => {
        is_detailed.value = false;
      }}
    >
      {() => <PanelContents is_detailed={is_detailed} />}
    </Popover>
  );
}
