// The signed-in user: loaded when the page starts, and again when a session ends.

import { effect, type ReadonlySignal, signal } from "@preact/signals";

import { browserClock } from "../clock/clock.ts";
import type { Cluster, Me, SettingsAnswer } from "../../generated/api.ts";
import * as api from "../http/api.ts";
import { browserRandomBytes, makeCid } from "../outbox/cid.ts";
import { browserTabs } from "../outbox/tabs.ts";
import { backoffMs } from "../socket/backoff.ts";
import type { RoomEvent, RoomId } from "../protocol/event.ts";
import { type DeviceHistory, loadHistory } from "../sync/device-history.ts";
import { FIRST_ROOM } from "../sync/first-room.ts";
import { RequestFailed, retryMsOf } from "../protocol/history.ts";
import type { RoomSync } from "../sync/room-sync.ts";
import { FIRST_FAILURES_MAX } from "./connection-report.ts";
import { historyDatabase } from "./history-database.ts";
import { cachedUser, cacheUser, clearCachedUser } from "./offline-cache.ts";
import { storedName } from "./stored-name.ts";
import { ANSWER_MS_MAX, Workspace } from "./workspace.ts";

export type Session =
  | { kind: "loading"; unreachable: boolean }
  | { kind: "signed-out"; has_expired: boolean }
  | { kind: "factor-missing"; user: Me }
  | { kind: "signed-in"; workspace: Workspace };

/** What the session needs from the browser window. */
interface SessionHost {
  openRoom: ReadonlySignal<RoomId | undefined>;
  /** The secret of the invitation link that the user has opened. */
  invitation: ReadonlySignal<string | undefined>;
  /** The secret of the password reset link that the user has opened. */
  passwordLink: ReadonlySignal<string | undefined>;
  started(workspace: Workspace): void;
  signedOut(): void;
}

export const session = signal<Session>({ kind: "loading", unreachable: false });

/** The cluster's state for the sign-in screen, which has no socket. */
export const clusterBeforeSignIn = signal<Cluster | undefined>(undefined);

/** The name of the team, and who can sign up; undefined until the gateway has answered. */
export const settings = signal<SettingsAnswer | undefined>(undefined);

const TEAM_KEY = storedName("team");

/** The name of the team, or of the product until it has one. Kept, so that it does not change while
 *  the page loads. */
export const team = signal(localStorage.getItem(TEAM_KEY) || "Chatterbox");

function showTeam(name: string): void {
  localStorage.setItem(TEAM_KEY, name);
  team.value = name || "Chatterbox";
}

const LOGO_KEY = storedName("logo");

/** The file id of the team logo, if there is one. It is stored for the same reason as the name. */
export const teamLogo = signal(localStorage.getItem(LOGO_KEY));

effect(() => {
  if (settings.value === undefined) return;
  const { team: name = "", logo = "" } = settings.value;
  showTeam(name);
  localStorage.setItem(LOGO_KEY, logo);
  teamLogo.value = logo;
});

/** The view sets `listener` to announce new messages to screen readers, and `notify` to show them outside
 *  of the page. */
export const newEvents: Record<"listener" | "notify", (room: RoomSync, event: RoomEvent) => void> = {
  listener: () => {},
  notify: () => {},
};

const RELOAD_DELAY_MS = 500;
/** Safari's IndexedDB sometimes never answers. */
const STORAGE_MS_MAX = 2_000;
/** The gateway may close its socket before it answers, which is no session that expired. */
let signing_out: Workspace | undefined;
/** Set by `startSession`. */
let host: SessionHost;
const tabs = browserTabs(makeCid(Date.now(), browserRandomBytes));

/** Loads the session, and sets it aside while a link for a new password is open: that may be another account's. */
export function startSession(sessionHost: SessionHost): void {
  host = sessionHost;
  host.passwordLink.subscribe((secret) => {
    const current = session.value;
    if (current.kind === "signed-in") current.workspace.stop();
    if (secret === undefined) void loadSession();
    else session.value = { kind: "signed-out", has_expired: false };
  });
}

/** Tries until a gateway answers. `has_expired`: a session has just ended. */
export async function loadSession(has_expired = false): Promise<void> {
  session.value = { kind: "loading", unreachable: false };
  for (let attempt = 0; !host.passwordLink.peek(); attempt += 1) {
    const answer = loadUser();
    // The failure is handled below.
    answer.catch(() => {});
    const lastVisit = await loadLastVisit();
    if (host.passwordLink.peek()) return;
    // An invitation is for someone without a session, who must not be told that it has expired.
    if (lastVisit?.history !== undefined && !host.invitation.peek()) return resume(lastVisit, answer);
    try {
      const user = await answer;
      if (!host.passwordLink.peek()) enter(user);
      return;
    } catch (error) {
      if (error instanceof RequestFailed && !error.temporary) {
        // With a cached user, the session has ended while the page was closed.
        session.value = { kind: "signed-out", has_expired: has_expired || (!!cachedUser() && !host.invitation.peek()) };
        await clearCachedUser();
        return;
      }
      if (lastVisit !== undefined && !host.passwordLink.peek()) return resume(lastVisit, answer);
      const isBusy = error instanceof RequestFailed && ["overloaded", "rate_limited"].includes(error.code);
      session.value = { kind: "loading", unreachable: !isBusy && attempt + 1 >= FIRST_FAILURES_MAX };
      await sleep(backoffMs(attempt, Math.random, retryMsOf(error)));
    }
  }
}

interface LastVisit {
  user: Me;
  history: DeviceHistory | undefined;
}

async function loadLastVisit(): Promise<LastVisit | undefined> {
  const user = cachedUser();
  if (user === undefined) return undefined;
  const history = await Promise.race([loadHistory(historyDatabase, user.id), sleep(STORAGE_MS_MAX)]);
  return { user, history: history ?? undefined };
}

/** Shows the last visit before the session is checked. If `answer` never comes, the socket checks it. */
function resume({ user, history }: LastVisit, answer: Promise<Me>): void {
  const workspace = createWorkspace(user);
  workspace.showLastVisit(history);
  openWorkspace(workspace);
  answer.then(
    (current) => {
      if (current.id !== user.id || current.second_factor_missing) endSession(workspace, 0);
    },
    (error: unknown) => {
      if (error instanceof RequestFailed && !error.temporary) endSession(workspace, 0);
    },
  );
}

/** The session of the workspace has expired or was revoked, or another account or cluster has replaced it. */
function endSession(workspace: Workspace, delayMs: number): void {
  if (signing_out === workspace || workspace.stopped.aborted) return;
  workspace.stop();
  session.value = { kind: "loading", unreachable: false };
  void clearCachedUser(workspace.user.id);
  browserClock.after(delayMs, () => void loadSession(true));
}

export async function loadSettings(): Promise<void> {
  try {
    settings.value = await api.settings();
  } catch {
    // The old value stays.
  }
}

/** Shows the chat to a user who has a session, unless they must set up a second factor first. */
export function enter(user: Me): void {
  if (user.second_factor_missing) {
    void clearCachedUser();
    session.value = { kind: "factor-missing", user };
  } else openWorkspace(createWorkspace(user));
}

/** `end`: a request that ends the session in another way, and that fails if the session has ended before. */
export async function signOut(workspace: Workspace, end?: () => Promise<void>): Promise<void> {
  signing_out = workspace;
  try {
    await (end ?? api.signOut)();
  } catch (error) {
    const has_ended = !end && error instanceof RequestFailed && error.code === "unauthenticated";
    if (!has_ended) {
      signing_out = undefined;
      throw error;
    }
  }
  await workspace.clearStorage().catch(() => {});
  workspace.stop();
  await Promise.race([clearCachedUser(workspace.user.id), sleep(STORAGE_MS_MAX)]);
  host.signedOut();
  session.value = { kind: "signed-out", has_expired: false };
}

export function createWorkspace(user: Me): Workspace {
  const workspace: Workspace = new Workspace(user, clusterBeforeSignIn.value, tabs, {
    // Delayed, to avoid a busy loop if the socket refuses a session that `me` accepts.
    ended: () => endSession(workspace, RELOAD_DELAY_MS),
    newEvent: (room, event) => {
      newEvents.listener(room, event);
      newEvents.notify(room, event);
    },
    team: showTeam,
  });
  return workspace;
}

export function openWorkspace(workspace: Workspace): void {
  if (cachedUser()?.id !== workspace.user.id) void clearCachedUser();
  cacheUser(workspace.user);
  session.value = { kind: "signed-in", workspace };
  // The room that will most likely be opened. Its messages then come without a further round trip.
  workspace.engine.setFocus(host.openRoom.peek() ?? workspace.storage.lastRoom ?? FIRST_ROOM);
  workspace.start();
  host.started(workspace);
}

/** Has a short timeout if there is a cached user, who can start offline. */
function loadUser(): Promise<Me> {
  const user = api.me();
  if (cachedUser() === undefined) return user;
  const timeout = sleep(ANSWER_MS_MAX).then(() => {
    throw new RequestFailed("internal", "no answer yet", true);
  });
  return Promise.race([user, timeout]);
}

/** For requests over HTTP. */
export function newCid(): string {
  return makeCid(Date.now(), browserRandomBytes);
}

function sleep(delay_ms: number): Promise<void> {
  return new Promise((resolve) => browserClock.after(delay_ms, resolve));
}
