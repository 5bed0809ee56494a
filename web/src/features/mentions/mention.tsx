// A mention of people in the text of a message.

import { createContext } from "preact";
import { Suspense } from "preact/compat";
import { useContext } from "preact/hooks";

import type { UserId } from "../../generated/api.ts";
import type { Part } from "../../core/markdown/mentions.ts";
import { ownId } from "../../core/store/names.ts";
import { ROOM_MENTION } from "../../core/sync/unread.ts";
import { onDemand } from "../../ui/on-demand.ts";

const GroupMention = onDemand(() => import("./group-mention.tsx"), "GroupMention");

/** Whether the message around a text has notified the user. */
export const MentionsMe = createContext(false);

/** Only the server knows who was online or in a group, so its `mentions` decide and never the text. */
export function mentionsMe(author: UserId, mentions: readonly UserId[] = []): boolean {
  return author !== ownId.value && mentions.some((user) => user === ownId.value || user === ROOM_MENTION);
}

export function Mention({ text, user, group }: Extract<Part, { kind: "person" }>) {
  const isMentioned = useContext(MentionsMe);
  const isOwn = isMentioned && (user ?? ownId.value) === ownId.value;
  const plain = (
    <span
      class={isOwn ? "mention mention-own" : "mention"}
      dir="auto"
      data-testid="mention"
      data-own={isOwn}
      // pointer.ts opens the profile.
      data-user={user}
    >
      {text}
    </span>
  );
  if (group === undefined) return plain;
  return (
    <Suspense fallback={plain}>
      <GroupMention id={group} text={text} isMentioned={isMentioned} />
    </Suspense>
  );
}
