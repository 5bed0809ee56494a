// The banner above the room: a problem of the connection or the cluster.

import { useEffect } from "preact/hooks";

import { words } from "../core/i18n/language.ts";
import type { Banner as BannerState } from "../core/store/connection-report.ts";
import { CLUSTER_PANEL_ID } from "../features/cluster/cluster-chip.tsx";
import { announce } from "../ui/announcer.tsx";
import { CheckIcon, OfflineIcon, RetryIcon, WarningIcon } from "../ui/icons.tsx";
import { openRoom } from "../ui/navigation/route.ts";
import { useWorkspace } from "../ui/use-workspace.ts";

const ICONS = {
  back: CheckIcon,
  offline: OfflineIcon,
  loading: RetryIcon,
  reconnecting: RetryIcon,
  electing: RetryIcon,
  blocked: WarningIcon,
  "no-quorum": WarningIcon,
  stopped: WarningIcon,
};

export function Banner({ banner }: { banner: BannerState | undefined }) {
  const room = useWorkspace().room(openRoom.value);
  const note = room?.isStale && room.head > 0 ? ` ${words.value.connection.outdated}` : "";
  const text = banner === undefined ? "" : sentence(banner) + note;
  // Announced once per kind, not again whenever the number in it changes.
  useEffect(() => {
    if (text !== "") announce(text);
  }, [banner?.kind]);
  if (banner === undefined) return null;
  const Icon = ICONS[banner.kind];
  return (
    <div ref={reportHeight} class={`banner banner-${banner.kind}`} data-testid="banner" data-kind={banner.kind}>
      <Icon />
      <span title={banner.kind === "stopped" ? banner.reason : undefined}>{text}</span>
      {banner.kind === "no-quorum" && (
        <button type="button" class="button-text" popovertarget={CLUSTER_PANEL_ID}>
          {words.value.banner.details}
        </button>
      )}
      {banner.kind === "stopped" && (
        <button type="button" class="button button-small" onClick={() => location.reload()}>
          {words.value.banner.reload}
        </button>
      )}
    </div>
  );
}

/** Toasts appear below the banner, whose text may take several lines. */
function reportHeight(banner: HTMLElement | null) {
  if (banner === null) return undefined;
  // The variable restyles the whole page, which must not happen while the browser reports sizes: if one
  // changes then, it raises an error. In the next frame a removed banner has the height 0.
  const report = () =>
    requestAnimationFrame(() => document.body.style.setProperty("--banner-height", `${banner.offsetHeight}px`));
  const observer = new ResizeObserver(report);
  observer.observe(banner);
  return () => {
    observer.disconnect();
    report();
  };
}

function sentence(banner: BannerState): string {
  const { banner: text, connection } = words.value;
  switch (banner.kind) {
    case "stopped":
      return text.stopped;
    case "loading":
      return words.value.loading;
    case "reconnecting":
      return text.reconnecting;
    case "electing":
      return text.electing;
    case "blocked":
      return text.blocked;
    case "offline":
      return connection.offline;
    case "back":
      return [
        banner.from === "connection" ? text.back(banner.missed) : connection.resumed,
        banner.sent > 0 ? connection.sent(banner.sent) : "",
      ].join(" ");
    case "no-quorum": {
      const { cluster, waiting } = banner;
      const down = cluster === undefined ? 0 : cluster.voters - cluster.up;
      const problem =
        cluster === undefined || down < cluster.up ? text.noAnswer : text.noQuorum({ down, voters: cluster.voters });
      return `${problem} ${text.waiting(waiting)}`;
    }
  }
}
