// The status of the servers at its button, in plain words. The technical details are in the side panel.

import { words } from "../../core/i18n/language.ts";
import { onDemand } from "../../ui/on-demand.ts";
import { Popover } from "../../ui/popover.tsx";
import { CLUSTER_PANEL_ID } from "./cluster-chip.tsx";

const Safety = onDemand(() => import("./safety.tsx"), "Safety");

export function ClusterPopover() {
  return (
    <Popover id={CLUSTER_PANEL_ID} class="cluster-popover" label={words.value.cluster.title}>
      {() => <Safety />}
    </Popover>
  );
}
