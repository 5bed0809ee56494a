// The message that started a huddle: who is in it now, or how it ended.

import type { ComponentChildren } from "preact";

import { language, listOf } from "../../../core/i18n/language.ts";
import { teamWords } from "../../../core/i18n/team/words.ts";
import type { MessageEvent, RoomId } from "../../../core/protocol/event.ts";
import { callRoom, huddles } from "../../../core/store/huddles.ts";
import { changesOf, currentMessage } from "../../../core/sync/current-message.ts";
import { Avatar } from "../../../ui/avatar.tsx";
import { labelledName } from "../../../ui/guest-label.tsx";
import { HeadphonesIcon } from "../../../ui/icons.tsx";
import { useWorkspace } from "../../../ui/use-workspace.ts";
import { joinHuddle } from "../join.ts";
import { durationOf, outcomeOf } from "./outcome.ts";
import { huddleCardWords } from "./texts/words.ts";
import "../../video-calls/video-calls.css";
import "./card.css";

interface HuddleCardProps {
  room: RoomId;
  event: MessageEvent;
  /** Shown by `onDemand` if this file cannot be loaded. */
  fallback: ComponentChildren;
}

export function HuddleCard({ room: roomId, event }: HuddleCardProps) {
  const workspace = useWorkspace();
  const text = huddleCardWords.value;
  const { calls } = teamWords.value;
  const room = workspace.readableRoom(roomId);
  const { huddle = {} } = currentMessage(event, changesOf(room?.log.pieces ?? []));
  const live = huddle.ended_ms === undefined ? huddles.value.get(roomId) : undefined;
  const people = live?.seq === event.seq ? live.people.map((person) => workspace.named(person)) : [];
  const outcome = outcomeOf(huddle, {
    roomKind: room?.kind,
    isCaller: event.author.id === workspace.user.id,
    isCallerAlone: people.length === 1 && people[0]?.id === event.author.id,
  });
  const name = labelledName(workspace, event.author);
  const title = {
    running: text.startedBy(name),
    calling: calls.calling(name),
    ended: text.startedBy(name),
    missed: calls.missed,
    noAnswer: text.noAnswer,
  }[outcome];
  const lastedMs = (huddle.ended_ms ?? 0) - event.ts;
  // A result in the search may be outdated, so only a huddle with participants can be joined.
  const canJoin = people.length > 0;
  return (
    <div class="call-card huddle-card" data-testid="huddle-card" data-outcome={outcome}>
      <HeadphonesIcon />
      <div>
        <strong>{title}</strong>
        {outcome === "ended" && lastedMs > 0 && (
          <span>{text.lasted(durationOf(lastedMs, language.value))}</span>
        )}
        {outcome === "running" && people.length > 0 && (
          <p data-testid="huddle-card-people">
            {people.map((person) => (
              <Avatar key={person.id} {...person} colour={workspace.colourOf(person.id)} small />
            ))}
            <span>{listOf(people.map((person) => labelledName(workspace, person)))}</span>
          </p>
        )}
      </div>
      {canJoin && callRoom.value !== roomId && (
        <button
          type="button"
          class="button button-primary"
          data-testid="huddle-card-join"
          onClick={() => void joinHuddle(workspace, roomId)}
        >
          {outcome === "calling" ? calls.answer : calls.join}
        </button>
      )}
    </div>
  );
}
