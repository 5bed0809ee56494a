// Decides which tab sends a message or another request. A tab sends what was made in it, and holds a
// Web Lock until it is closed. The next tab that gets the lock takes over what remains. So nothing is
// stuck in a closed tab.
//
// Web Locks exist only on secure pages (HTTPS or localhost). Elsewhere tabs ask each other whether they
// are open. A browser may suspend a tab, which then does not answer: what it sends later, too, takes
// effect once because of its `cid`.

import { browserClock, type Cancel, type Clock } from "../clock/clock.ts";

const ANSWER_MS_MAX = 1_000;

export interface Tabs {
  /** The id of this tab; a reload creates a new one. */
  readonly own: string;
  /**
   * Calls `takeOver` once, after the tab `owner` was closed. Other tabs wait until the returned
   * promise has settled.
   */
  whenClosed(owner: string, takeOver: () => Promise<void>): Cancel;
}

export function browserTabs(own: string, clock: Clock = browserClock): Tabs {
  const locks: LockManager | undefined = navigator.locks;
  if (locks === undefined) return askingTabs(own, clock);
  // The promise never settles, so the lock is held until the page is closed.
  void locks.request(lockName(own), () => new Promise<void>(() => {}));
  return {
    own,
    whenClosed: (owner, takeOver) => {
      const abort_controller = new AbortController();
      locks.request(lockName(owner), { signal: abort_controller.signal }, takeOver).catch(() => {
        // Aborted by `Cancel`, or the storage failed: the next page load tries again.
      });
      return () => abort_controller.abort();
    },
  };
}

interface TabMessage {
  kind: "question" | "answer";
  tab: string;
}

function askingTabs(own: string, clock: Clock): Tabs {
  const channel = new BroadcastChannel("chatterbox-tabs");
  const say = (kind: TabMessage["kind"], tab: string) =>
    channel.postMessage({ kind, tab } satisfies TabMessage);
  channel.addEventListener("message", ({ data }: MessageEvent<TabMessage>) => {
    if (data.kind === "question" && data.tab === own) say("answer", own);
  });
  return {
    own,
    whenClosed: (owner, takeOver) => {
      let is_open = false;
      const answered = ({ data }: MessageEvent<TabMessage>) => {
        if (data.kind === "answer" && data.tab === owner) is_open = true;
      };
      let cancel: Cancel = () => {};
      const end = () => {
        cancel();
        channel.removeEventListener("message", answered);
      };
      const ask = () => {
        is_open = false;
        say("question", owner);
        cancel = clock.after(ANSWER_MS_MAX, () => {
          if (is_open) return ask();
          end();
          void takeOver().catch(() => {});
        });
      };
      channel.addEventListener("message", answered);
      ask();
      return end;
    },
  };
}

function lockName(tab: string): string {
  return `chatterbox-tab-${tab}`;
}
