// The signed-in user: loaded when the page starts, and again when a session ends.

import { effect, signal } from "@preact/signals";

import { browserClock } from "../clock/clock.ts";
import type { Cluster, Me, SettingsAnswer, SignUp } from "../generated/api.ts";
import * as accounts from "../http/accounts.ts";
import * as api from "../http/api.ts";
import { browserRandomBytes, makeCid } from "../outbox/cid.ts";
import { browserTabs } from "../outbox/tabs.ts";
import { backoffMs } from "../socket/backoff.ts";
import type { RoomEvent } from "../sync/event.ts";
import { RequestFailed } from "../sync/history.ts";
import type { RoomSync } from "../sync/room-sync.ts";
import { cachedUser, cacheUser, clearCachedUser } from "./offline-cache.ts";
import { showFromSidebar } from "./open-list.ts";
import { invitation } from "./route.ts";
import { storedName } from "./stored-name.ts";
import { Workspace } from "./workspace.ts";

export type Session =
  | { kind: "loading"; unreachable: boolean }
  | { kind: "signed-out"; has_expired: boolean }
  | { kind: "signed-in"; workspace: Workspace };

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

effect(() => {
  if (settings.value !== undefined) showTeam(settings.value.team ?? "");
});

// The secret has left the address, so the tab keeps it for a reload.
const INVITATION_KEY = storedName("invitation");
invitation.value ??= sessionStorage.getItem(INVITATION_KEY) || undefined;
invitation.subscribe((secret = "") => sessionStorage.setItem(INVITATION_KEY, secret));

/** The view sets `listener` to announce new messages to screen readers, and `notify` to show them outside
 *  of the page. */
export const newEvents: Record<"listener" | "notify", (room: RoomSync, event: RoomEvent) => void> = {
  listener: () => {},
  notify: () => {},
};

const RELOAD_DELAY_MS = 500;
const ANSWER_MS_MAX = 3_000;
const SIGN_UP_KEY = storedName("sign-up");
/** The gateway may close its socket before it answers, which is no session that expired. */
let signing_out: Workspace | undefined;
const tabs = browserTabs(makeCid(Date.now(), browserRandomBytes));

/** Tries until a gateway answers. `has_expired`: a session has just ended. */
export async function loadSession(has_expired = false): Promise<void> {
  session.value = { kind: "loading", unreachable: false };
  void loadCluster();
  for (let attempt = 0; ; attempt += 1) {
    try {
      openWorkspace(createWorkspace(await loadUser()));
      return;
    } catch (error) {
      if (error instanceof RequestFailed && !error.temporary) {
        clearCachedUser();
        session.value = { kind: "signed-out", has_expired };
        return;
      }
      const cached = cachedUser();
      if (cached !== undefined) {
        // The socket reports later whether the session is still valid.
        openWorkspace(createWorkspace(cached), "offline");
        return;
      }
      session.value = { kind: "loading", unreachable: true };
      await sleep(backoffMs(attempt, Math.random));
    }
  }
}

export async function loadCluster(): Promise<void> {
  try {
    clusterBeforeSignIn.value = await api.cluster();
  } catch {
    // The old value stays; the sign-in screen loads it regularly.
  }
}

export async function loadSettings(): Promise<void> {
  try {
    settings.value = await accounts.settings();
  } catch {
    // The old value stays.
  }
}

/** Rejects with `RequestFailed`. A retry with the same name repeats the same request. */
export async function signUp(name: string, password: string, secret?: string): Promise<void> {
  const request = {
    ...signUpRequest(name),
    password,
    ...(secret !== undefined && { invitation: secret }),
  };
  const user = await api.signUp(request).catch((error: unknown) => {
    // A permanent error is final for its `cid`: the next attempt needs a new one.
    if (error instanceof RequestFailed && !error.temporary) sessionStorage.removeItem(SIGN_UP_KEY);
    throw error;
  });
  sessionStorage.removeItem(SIGN_UP_KEY);
  invitation.value = undefined;
  const workspace = createWorkspace(user);
  await workspace.clearStorage().catch(() => {
    // A browser without storage has no old data either.
  });
  workspace.storage.write("picture-offer", "due");
  openWorkspace(workspace);
}

/** Rejects with `RequestFailed`. Keeps the account's data on this device, such as drafts. */
export async function signIn(name: string, password: string): Promise<void> {
  const user = await accounts.signIn({ cid: newCid(), name, password, secret: makeSecret() });
  invitation.value = undefined;
  openWorkspace(createWorkspace(user));
}

export async function signOut(workspace: Workspace): Promise<void> {
  signing_out = workspace;
  try {
    await api.signOut();
  } catch (error) {
    const has_ended = error instanceof RequestFailed && error.code === "unauthenticated";
    if (!has_ended) {
      signing_out = undefined;
      throw error;
    }
  }
  await workspace.clearStorage().catch(() => {});
  workspace.stop();
  clearCachedUser();
  // The next user of this device may not be in the open room.
  showFromSidebar(undefined);
  session.value = { kind: "signed-out", has_expired: false };
  void loadCluster();
}

function createWorkspace(user: Me): Workspace {
  const workspace: Workspace = new Workspace(user, clusterBeforeSignIn.value, tabs, {
    ended: () => {
      if (signing_out === workspace) return;
      workspace.stop();
      session.value = { kind: "loading", unreachable: false };
      // Delayed, to avoid a busy loop if the socket refuses a session that `me` accepts.
      browserClock.after(RELOAD_DELAY_MS, () => void loadSession(true));
    },
    newEvent: (room, event) => {
      newEvents.listener(room, event);
      newEvents.notify(room, event);
    },
    team: showTeam,
  });
  return workspace;
}

function openWorkspace(workspace: Workspace, how: "online" | "offline" = "online"): void {
  cacheUser(workspace.user);
  session.value = { kind: "signed-in", workspace };
  void loadSettings();
  if (how === "online") workspace.start();
  else workspace.startOffline();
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

/** Stored until it is answered, so that a retry after a reload gets the same account. */
function signUpRequest(name: string): SignUp {
  const stored = sessionStorage.getItem(SIGN_UP_KEY);
  const before = stored === null ? undefined : (JSON.parse(stored) as SignUp);
  if (before?.name === name) return before;
  const request = { cid: makeCid(Date.now(), browserRandomBytes), name, secret: makeSecret() };
  sessionStorage.setItem(SIGN_UP_KEY, JSON.stringify(request));
  return request;
}

/** For requests over HTTP. */
export function newCid(): string {
  return makeCid(Date.now(), browserRandomBytes);
}

/** 48 characters of `A-Z a-z 0-9 - _`. */
export function makeSecret(): string {
  const bytes = browserRandomBytes(36);
  return btoa(String.fromCharCode(...bytes))
    .replaceAll("+", "-")
    .replaceAll("/", "_");
}

function sleep(delay_ms: number): Promise<void> {
  return new Promise((resolve) => browserClock.after(delay_ms, resolve));
}
