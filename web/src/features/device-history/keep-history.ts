// Saves the recent history of the signed-in user on the device, unless the team has turned that off.
// Tests: tests/browser/outages/device-history.test.mjs

import { computed, effect, untracked } from "@preact/signals";

import { browserClock } from "../../core/clock/clock.ts";
import { Throttle } from "../../core/clock/throttle.ts";
import { deleteHistory, historyDatabase } from "../../core/store/history-database.ts";
import { Loader } from "../../core/store/loader.ts";
import { cachedUser } from "../../core/store/offline-cache.ts";
import { session } from "../../core/store/session.ts";
import { teamSettings } from "../../core/store/team.ts";
import { LARGE_RELOAD_MS_MAX } from "../../core/store/user-cache.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { HistoryWriter } from "../../core/sync/history-writer.ts";
import { openRoom } from "../../ui/navigation/route.ts";

const SAVE_INTERVAL_MS = 1_000;
/** Lets the screen be painted first, and collects the events of a replay. */
const SAVE_DELAY_MS = 200;

const isTurnedOff = computed(() => teamSettings.value?.device_history === false);

export function keepHistory(): void {
  effect(() => {
    const current = session.value;
    if (isTurnedOff.value) void deleteHistory();
    else if (current.kind === "signed-in") return untracked(() => follow(current.workspace));
    return undefined;
  });
}

function follow(workspace: Workspace): () => void {
  const { engine, userCache, user } = workspace;
  let isStopped = false;
  const writer = new HistoryWriter({
    storage: historyDatabase,
    user: user.id,
    connectedTo: () => {
      // Another tab may have signed out, which this one learns a moment later.
      const mayWrite = !isStopped && engine.status.kind === "ready" && cachedUser()?.id === user.id;
      return mayWrite ? engine.identity : undefined;
    },
    mayAddRooms: () => teamSettings.peek() !== undefined,
    room: (id) => workspace.room(id),
    personOf: (id) => userCache.byId.peek().get(id),
  });
  const save = () =>
    writer.save().catch(() => {
      // Most likely the disk is full. Unsent messages need the space more, so this page saves nothing further.
      isStopped = true;
      return deleteHistory();
    });
  const saving = new Throttle(browserClock, () => SAVE_INTERVAL_MS, save);

  // In a large team the user cache has only the people who were shown, but any stored author may have been erased.
  const peopleLoader = new Loader(workspace.retries, () => userCache.require(writer.people));
  const peopleCheck = new Throttle(
    browserClock,
    () => 0,
    () => void peopleLoader.load(),
  );

  // A previewed room is not stored until the user joins it.
  const joinedRoom = computed(() => workspace.room(openRoom.value));
  const effects = [
    effect(() => {
      if (joinedRoom.value !== undefined) writer.roomOpened(joinedRoom.value.id);
    }),
    effect(() => {
      for (const source of [openRoom, teamSettings, workspace.status, workspace.changes, userCache.byId])
        source.value;
      saving.request(SAVE_DELAY_MS);
    }),
    effect(() => {
      userCache.byId.value;
      if (userCache.isPartial.value)
        peopleCheck.request(2 * SAVE_INTERVAL_MS + Math.random() * LARGE_RELOAD_MS_MAX);
    }),
  ];
  // A phone may end a hidden page without further notice.
  const flush = () => saving.flush();
  document.addEventListener("visibilitychange", flush);
  return () => {
    isStopped = true;
    for (const dispose of effects) dispose();
    document.removeEventListener("visibilitychange", flush);
    saving.cancel();
    peopleCheck.cancel();
    peopleLoader.stop();
  };
}
