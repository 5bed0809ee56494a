// The card that replaces the text of a poll: its question, options, result and actions.

import { useSignal } from "@preact/signals";
import { createPortal } from "preact/compat";
import { useId, useRef } from "preact/hooks";

import { directionOf } from "../../core/markdown/direction.ts";
import type { MessageEvent, RoomId } from "../../core/protocol/event.ts";
import type { Poll } from "../../generated/api.ts";
import { Confirm } from "../../ui/confirm.tsx";
import { dayAndTime } from "../../ui/dates.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { Line } from "../message-body/message-body.tsx";
import { fullTime } from "../time/time-names.ts";
import { mayManage } from "../../core/store/room-controls.ts";
import { PollOption, stepOption } from "./poll-option.tsx";
import { pollWords } from "./texts/words.ts";
import { usePoll } from "./use-poll.ts";
import { Voters } from "./voters.tsx";
import "./poll-card.css";

/** The banners that mean that no request would arrive. During a shorter interruption, a vote just waits. */
const DISCONNECTED: readonly (string | undefined)[] = ["offline", "reconnecting", "blocked", "stopped"];

interface PollCardProps {
  room: RoomId;
  event: MessageEvent;
  poll: Poll;
  /** Shows only the result, because a click on the card opens the message. */
  isPreview: boolean;
}

export function PollCard({ room: roomId, event, poll, isPreview }: PollCardProps) {
  const workspace = useWorkspace();
  const text = pollWords.value.card;
  const id = useId();
  const card = useRef<HTMLDivElement>(null);
  const { ballot, counts, voters, people, endedMs } = usePoll(roomId, event, poll, card);
  const showsVoters = useSignal(false);
  const isConfirming = useSignal(false);

  const room = workspace.room(roomId);
  const partner = room && workspace.partnerIn(room);
  const isBlocked = partner !== undefined && workspace.blocked.value.has(partner);
  const isOpen = endedMs === undefined && !isPreview && !isBlocked && room?.archived === false;
  const isOffline = DISCONNECTED.includes(workspace.report.banner.value?.kind);
  const mayEnd =
    event.author.id === workspace.user.id || (room?.kind !== "direct" && mayManage(workspace.me.value, room));
  const { choices } = ballot;
  const isPending = ballot.pending.value !== undefined;
  const isClosing = ballot.isClosing.value;
  const isWaiting = isOffline || ballot.isRetrying.value;
  const hasNames = !poll.anonymous && voters > 0;
  const highest = Math.max(...counts);

  const facts = [
    text.voters(voters),
    poll.multiple && text.multiple,
    poll.anonymous ? text.anonymous : text.named,
    endedMs === undefined
      ? poll.ends_ms && text.ends(fullTime(poll.ends_ms))
      : text.ended(dayAndTime(endedMs)),
  ];
  const status = () => {
    if (isPreview) return undefined;
    if (!isPending && !isClosing) return isOpen && isOffline ? text.offline : undefined;
    if (isWaiting) return text.waiting;
    return isPending ? text.saving : text.ending;
  };
  /** A button that is about to disappear must not take the keyboard focus with it. */
  const keepFocus = () => card.current?.closest("article")?.focus({ preventScroll: true });
  const direction = directionOf([poll.question, ...poll.options].join(" "));

  return (
    <div
      ref={card}
      class="poll"
      data-testid="poll"
      data-ended={endedMs !== undefined}
      data-pending={isPending}
    >
      <p id={id} class="poll-question" dir={directionOf(poll.question)}>
        <Line text={poll.question} />
      </p>
      {/* biome-ignore lint/a11y: The role depends on the kind of poll. */}
      <div
        class="poll-options"
        dir={direction}
        role={isOpen && !poll.multiple ? "radiogroup" : "group"}
        aria-labelledby={id}
        aria-describedby={`${id}-facts`}
        onKeyDown={stepOption}
      >
        {poll.options.map((option, index) => {
          const count = counts[index] ?? 0;
          const choose = (isChosen: boolean) =>
            poll.multiple ? ballot.set(index, isChosen) : ballot.replace([index]);
          return (
            <div key={option}>
              <PollOption
                text={option}
                count={count}
                share={voters === 0 ? 0 : count / voters}
                isChosen={choices.includes(index)}
                isWinner={endedMs !== undefined && count > 0 && count === highest}
                control={
                  isOpen
                    ? { type: poll.multiple ? "checkbox" : "radio", name: id, isDisabled: isOffline, choose }
                    : undefined
                }
              />
              {showsVoters.value && count > 0 && (
                <Voters
                  room={roomId}
                  seq={event.seq}
                  option={option}
                  index={index}
                  count={count}
                  first={people?.[index] ?? []}
                />
              )}
            </div>
          );
        })}
      </div>
      <p id={`${id}-facts`} class="poll-facts" data-testid="poll-facts">
        {facts.filter(Boolean).join(" · ")}
      </p>
      {!isPreview && (isOpen || hasNames || isPending) && (
        <div class="poll-actions">
          {hasNames && (
            <button
              type="button"
              data-testid="poll-show-voters"
              aria-expanded={showsVoters.value}
              onClick={() => {
                showsVoters.value = !showsVoters.value;
              }}
            >
              {showsVoters.value ? text.hideVoters : text.showVoters}
            </button>
          )}
          {isOpen && !isOffline && choices.length > 0 && (
            <button
              type="button"
              data-testid="poll-withdraw"
              onClick={() => {
                keepFocus();
                ballot.replace([]);
              }}
            >
              {text.withdraw}
            </button>
          )}
          {isOpen && !isOffline && mayEnd && !isClosing && (
            <button
              type="button"
              data-testid="poll-end"
              onClick={() => {
                keepFocus();
                isConfirming.value = true;
              }}
            >
              {text.end}
            </button>
          )}
          {isOpen && !isOffline && choices.length === 0 && !mayEnd && !hasNames && (
            <span>{poll.multiple ? text.chooseAny : text.chooseOne}</span>
          )}
          <span role="status" data-testid="poll-status" data-brief={!isWaiting && (isPending || isClosing)}>
            {status()}
          </span>
        </div>
      )}
      {isConfirming.value &&
        isOpen &&
        // Outside of the history, which would treat the dialog's clicks and keys as its own.
        createPortal(
          <Confirm
            title={text.endTitle}
            action={text.end}
            run={() => ballot.close()}
            close={() => {
              isConfirming.value = false;
            }}
          >
            <p>{text.endWarning}</p>
          </Confirm>,
          document.body,
        )}
    </div>
  );
}
