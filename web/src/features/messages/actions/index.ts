// One chunk, loaded after the first screen: on-demand.ts.

export { FailedMessage } from "../failed-message.tsx";
export { GapRow } from "../gap-row.tsx";
export { LateReplies } from "../late-replies.tsx";
export { react } from "./reactions.ts";
export { ProfileCard } from "../profile-card.tsx";
export { ActionBar } from "./bar.tsx";
export { DeleteMessage } from "./delete-message.tsx";
export { EditBox } from "./edit-box.tsx";
export { MessageMenu } from "./menu.tsx";
export { PendingRequests } from "./pending-requests.tsx";
