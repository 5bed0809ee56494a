// The parts of the page that several views share, and that are loaded after it.

import { onDemand } from "../../ui/on-demand.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import type { MessageProps } from "../../ui/message-props.ts";

/** One handles an event of the page, the other the commands of the composer. */
export const HANDLERS = [
  () => import("./copy.ts"),
  () => import("../slash-commands/start-command.ts"),
];

const actions = () => import("./actions/index.ts");
export const ActionBar = onDemand(actions, "ActionBar");
export const DeleteMessage = onDemand(actions, "DeleteMessage");
export const EditBox = onDemand(actions, "EditBox");
export const MessageMenu = onDemand(actions, "MessageMenu");
export const PendingRequests = onDemand(actions, "PendingRequests");
export const FailedMessage = onDemand(actions, "FailedMessage");
export const GapRow = onDemand(actions, "GapRow");
export const LateReplies = onDemand(actions, "LateReplies");
export const PictureOffer = onDemand(() => import("../profile-photos/photo-offer.tsx"), "PictureOffer");
export const ProfileCard = onDemand(actions, "ProfileCard");
export const LaterNote = onDemand(() => import("../later/message-note.tsx"), "MessageNote");
export const EventLine = onDemand(() => import("../cluster/event-line.tsx"), "EventLine");
export const Topic = onDemand(() => import("../message-body/topic.tsx"), "Topic");
export const UserStatus = onDemand(() => import("../../ui/user-status.tsx"), "UserStatus");
export const Welcome = onDemand(() => import("../onboarding/welcome.tsx"), "Welcome");

/** Adds or removes a reaction. */
export async function react(workspace: Workspace, message: MessageProps, emoji: string): Promise<void> {
  await (await actions()).react(workspace, message, emoji);
}
