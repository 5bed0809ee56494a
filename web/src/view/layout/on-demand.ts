// Parts of the page that are not needed at first. They are loaded right after the page, so that
// they are available when the connection is lost later.

import { type ComponentType, createElement } from "preact";
import { lazy } from "preact/compat";
import { useState } from "preact/hooks";

import type { MessageProps } from "../messages/message-requests.ts";
import { NotLoaded, reloadOnce } from "./not-loaded.tsx";

const files: (() => Promise<unknown>)[] = [];

/**
 * A component whose file is loaded when it is shown for the first time, or by `loadAll`. Once it is
 * loaded, it is shown at once: what is typed after a shortcut must not end up in the message field.
 */
export function onDemand<File, Name extends keyof File>(load: () => Promise<File>, name: Name) {
  let loaded: File[Name] | undefined;
  const loadPart = async () => {
    const file = await load();
    loaded = file[name];
    return loaded;
  };
  files.push(loadPart);
  const Loading = lazy(async () => ({
    // The placeholder replaces any component: it uses `close`, if there is one.
    default: (await loadPart().catch(reloadOnce)) ?? (NotLoaded as unknown as File[Name]),
  }));
  const Part = (props: object) => {
    // Stays the same while it is shown: another component would lose its state.
    const [Shown] = useState(() => (loaded ?? Loading) as ComponentType);
    return createElement(Shown, props);
  };
  return Part as unknown as typeof Loading;
}

// These have no component: one handles an event of the page, the others the commands of the composer.
files.push(
  () => import("../messages/copy.ts"),
  () => import("../composer/run-command.ts"),
  () => import("../composer/run-program.ts"),
);

export function loadAll(): void {
  for (const load of files) void load().catch(() => {});
}

const actions = () => import("../messages/actions/index.ts");
export const ActionBar = onDemand(actions, "ActionBar");
export const DeleteMessage = onDemand(actions, "DeleteMessage");
export const EditBox = onDemand(actions, "EditBox");
export const MessageMenu = onDemand(actions, "MessageMenu");
export const PendingRequests = onDemand(actions, "PendingRequests");
export const FailedMessage = onDemand(actions, "FailedMessage");
export const GapRow = onDemand(actions, "GapRow");
export const LateReplies = onDemand(actions, "LateReplies");
export const MessageFiles = onDemand(() => import("../files/message-files.tsx"), "MessageFiles");
export const ProfileCard = onDemand(actions, "ProfileCard");
export const EventLine = onDemand(() => import("../cluster/event-line.tsx"), "EventLine");
export const UserStatus = onDemand(() => import("../elements/user-status.tsx"), "UserStatus");
export const Welcome = onDemand(() => import("./welcome.tsx"), "Welcome");

/** Adds or removes a reaction. */
export async function react(message: MessageProps, emoji: string): Promise<void> {
  await (await actions()).react(message, emoji);
}
