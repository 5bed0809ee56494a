// Keeps `workspace.sections` in sync with the server.

import { get, request, withBody } from "../../core/http/api.ts";
import { Loader } from "../../core/store/loader.ts";
import { newCid } from "../../core/store/session.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { SectionsAnswer, SidebarSection } from "../../generated/api.ts";
import { type Change, keepRooms } from "./section-changes.ts";

const PATH = "api/v1/me/sections";

let queue: Promise<void> = Promise.resolve();

/** Runs one request at a time, so that an older response cannot replace a newer one. */
function update(workspace: Workspace, run: () => Promise<SidebarSection[]>): Promise<void> {
  const done = queue.then(async () => {
    if (workspace.stopped.aborted) return;
    const sections = await run();
    if (workspace.stopped.aborted) return;
    workspace.sections.value = sections;
    workspace.cacheRooms();
  });
  queue = done.catch(() => {});
  return done;
}

async function load(): Promise<SidebarSection[]> {
  return (await get<SectionsAnswer>(PATH)).sections;
}

/** Starts from the server's sections, so that a device that was offline does not undo other devices' changes. */
export function changeSections(workspace: Workspace, change: Change): Promise<void> {
  return update(workspace, async () => {
    let sections = change(await load());
    // Rooms that the user has left must not count towards the limit. Only a connected client knows them.
    const joined = new Set(workspace.rooms.peek().map(({ id }) => id));
    if (workspace.status.peek().kind === "ready") sections = keepRooms((id) => joined.has(id))(sections);
    await request(PATH, withBody("PUT", { cid: newCid(), sections }));
    return sections;
  });
}

export function followSections(workspace: Workspace, until: AbortSignal): void {
  const { engine, retries } = workspace;
  let hasStarted = false;
  const loader = new Loader(retries, () => {
    hasStarted = true;
    return update(workspace, load);
  });
  if (engine.status.kind === "ready") void loader.load();
  const stop = engine.watchUser((frame) => {
    if (frame.t === "uev" ? frame.preferences : engine.hasMissedUserEvents || !hasStarted) void loader.load();
  });
  until.addEventListener("abort", () => {
    stop();
    loader.stop();
  });
}
