// The content of a message, shared by a room's rows and by `MessageView`.

import { Suspense } from "preact/compat";

import { words } from "../../core/i18n/language.ts";
import { forwardIn } from "../../core/markdown/forward.ts";
import type { MessageEvent } from "../../core/protocol/event.ts";
import type { CurrentMessage } from "../../core/sync/current-message.ts";
import { fullDate } from "../../ui/dates.ts";
import type { MessageProps } from "../../ui/message-props.ts";
import { onDemand } from "../../ui/on-demand.ts";
import type { Origin } from "../blocks/actions.ts";
import { Content } from "../blocks/message-content.tsx";
import { MentionsMe } from "../mentions/mention.tsx";
import { WrittenAt, WrittenIn } from "../message-body/message-body.tsx";

const files = () => import("../files/message-files.tsx");
const MessageFiles = onDemand(files, "MessageFiles");
const MissingFiles = onDemand(files, "MissingFiles");
export const HeldMessage = onDemand(files, "HeldMessage");
export const WaitingFiles = onDemand(files, "WaitingFiles");
const LinkCards = onDemand(() => import("./link-cards.tsx"), "LinkCards");
const CallCard = onDemand(() => import("../video-calls/call-card.tsx"), "CallCard");
const PollCard = onDemand(() => import("../polls/poll-card.tsx"), "PollCard");
const HuddleCard = onDemand(() => import("../huddles/card/card.tsx"), "HuddleCard", { preloaded: false });

interface MessageTextProps {
  body: string;
  blocks: CurrentMessage["blocks"];
  /** Undefined for an unsent message. */
  event: MessageEvent | undefined;
  editedMs: number | undefined;
  /** The message is shown outside of its room, where a poll only shows its result. */
  isPreview?: boolean;
  origin: Origin;
  isMentioned: boolean;
}

/** Belongs in a `.message-line`. */
export function MessageText({
  body,
  blocks,
  event,
  editedMs,
  isPreview = false,
  origin,
  isMentioned,
}: MessageTextProps) {
  if (event?.huddle !== undefined) {
    const text = <p class="message-body">{words.value.timeline.huddle}</p>;
    return (
      <Suspense fallback={text}>
        <HuddleCard room={origin.room} event={event} fallback={text} />
      </Suspense>
    );
  }
  // An unsent message has no card yet, so it keeps its link.
  const forward = origin.seq === undefined ? undefined : forwardIn(body);
  return (
    <MentionsMe.Provider value={isMentioned}>
      <WrittenAt.Provider value={editedMs ?? event?.ts}>
        <WrittenIn.Provider value={origin.room}>
          <Content body={forward?.comment ?? body} blocks={blocks} origin={origin} />
        </WrittenIn.Provider>
        {event?.poll !== undefined && (
          <Suspense fallback={null}>
            <PollCard
              key={`${origin.room}/${event.seq}`}
              room={origin.room}
              event={event}
              poll={event.poll}
              isPreview={isPreview}
            />
          </Suspense>
        )}
        {event?.poll === undefined && body.includes("https://") && (
          <Suspense fallback={null}>
            <CallCard body={body} author={origin.bot} />
          </Suspense>
        )}
      </WrittenAt.Provider>
    </MentionsMe.Provider>
  );
}

export function Edited({ current }: { current: CurrentMessage }) {
  if (current.edited === undefined) return null;
  return (
    <span class="message-edited" title={fullDate(current.edited.ts)} data-testid="edited">
      {words.value.actions.edited}
    </span>
  );
}

/** Files, and the cards of links. */
export function Attachments(message: MessageProps) {
  const { event, current } = message;
  return (
    <>
      {current.files.length > 0 && (
        <Suspense fallback={null}>
          <MessageFiles files={current.files} />
        </Suspense>
      )}
      {event.missing_files && (
        <Suspense fallback={null}>
          <MissingFiles {...message} />
        </Suspense>
      )}
      {/https?:\/\//i.test(current.body) && (
        <Suspense fallback={null}>
          <WrittenAt.Provider value={event.ts}>
            <LinkCards {...message} />
          </WrittenAt.Provider>
        </Suspense>
      )}
    </>
  );
}
