// Rings for an incoming call, and shows who started it. It never takes the focus, because the user may be typing.

import { effect } from "@preact/signals";
import type { ComponentChildren } from "preact";

import { teamWords } from "../../core/i18n/team/words.ts";
import type { MessageEvent, RoomId } from "../../core/protocol/event.ts";
import { callRoom, huddles } from "../../core/store/huddles.ts";
import { newCid } from "../../core/store/session.ts";
import { accountName } from "../../core/store/stored-name.ts";
import type { Workspace } from "../../core/store/workspace.ts";
import { changesOf, currentMessage } from "../../core/sync/current-message.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { announce } from "../../ui/announcer.tsx";
import { labelledName } from "../../ui/guest-label.tsx";
import { HeadphonesIcon } from "../../ui/icons.tsx";
import { showRoom } from "../../ui/navigation/route.ts";
import { urgentNotice } from "../../ui/toasts.tsx";
import { joinHuddle } from "../huddles/join.ts";
import { CameraIcon, JoinLink } from "../video-calls/call-card.tsx";
import { preferences } from "./preferences.ts";
import { notifies } from "./reason.ts";
import { playRing } from "./sound.ts";

const RING_MS = 45_000;
const REPEAT_MS = 2_500;

interface Call {
  room: RoomSync;
  event: MessageEvent;
  /** Undefined for a huddle. */
  link?: string;
  /** Such a message is marked as read at once, which must not stop the ringing. */
  isInView: boolean;
}

/** The calls that are ringing, oldest first. Only the newest one is shown. */
const ringing = new Map<RoomId, { stop(): void; notice: ComponentChildren }>();

/** Replaces any call that is still ringing in the same room. */
export function ring(workspace: Workspace, call: Call): void {
  if (workspace.stopped.aborted) return;
  const { room, event, link } = call;
  ringing.get(room.id)?.stop();
  const own = new AbortController();
  const { signal } = own;
  const stop = () => own.abort();
  const tabs = new BroadcastChannel(`${accountName(workspace.user.id)}.call.${room.id}`);
  tabs.onmessage = stop;
  const dismiss = () => {
    void stopOtherDevices(workspace, call).catch(() => {});
    if (!signal.aborted) tabs.postMessage(null);
    stop();
  };
  const accept = () => {
    workspace.engine.reads.markRead(room.id, event.seq);
    dismiss();
  };
  const answer = () => {
    accept();
    showRoom(room.id);
    void joinHuddle(workspace, room.id);
  };
  // The message has a Join link too.
  const noticeJoin = ({ target }: MouseEvent) => {
    if (link !== undefined && (target as Element).closest("a")?.href === link) setTimeout(accept);
  };
  addEventListener("click", noticeJoin, { signal, capture: true });
  workspace.stopped.addEventListener("abort", stop, { signal });
  const repeat = setInterval(() => urgentNotice.peek() === notice && playRing(), REPEAT_MS);
  const timeout = setTimeout(stop, RING_MS);
  const unwatch = effect(() => {
    if (isOver(workspace, call)) setTimeout(stop);
  });
  signal.addEventListener("abort", () => {
    clearInterval(repeat);
    clearTimeout(timeout);
    unwatch();
    tabs.close();
    ringing.delete(room.id);
    urgentNotice.value = [...ringing.values()].at(-1)?.notice ?? null;
  });

  const text = teamWords.value.calls;
  // The account's name, because a bot can post under any name.
  const title = text.calling(labelledName(workspace, event.author));
  const notice = (
    <div class="call-card incoming-call" data-testid="incoming-call" data-region="call" tabIndex={-1}>
      {link === undefined ? <HeadphonesIcon /> : <CameraIcon />}
      <div>
        <strong>{title}</strong>
        {room.people.length > 2 && <span>{workspace.nameOf(room)}</span>}
      </div>
      <button type="button" class="button" data-testid="dismiss-call" onClick={dismiss}>
        {text.dismiss}
      </button>
      {link === undefined ? (
        <button type="button" class="button button-primary" data-testid="answer-call" onClick={answer}>
          {text.answer}
        </button>
      ) : (
        <JoinLink link={link} testid="answer-call" />
      )}
    </div>
  );
  ringing.set(room.id, { stop, notice });
  urgentNotice.value = notice;
  announce(title);
  playRing();
}

/** Moves the read marker past the call, and then back if that has marked other messages as read. */
async function stopOtherDevices(workspace: Workspace, { room, event }: Call): Promise<void> {
  const { reads, requests } = workspace.engine;
  const [before, { count }] = [reads.of(room.id), workspace.unread(room)];
  if (before >= event.seq) return;
  await requests.send({ t: "read", cid: newCid(), room: room.id, seq: event.seq });
  if (count > 1) await requests.send({ t: "read", cid: newCid(), room: room.id, seq: before, unread: true });
}

function isOver(workspace: Workspace, { room, event, isInView }: Call): boolean {
  const current = preferences.value;
  const { deleted, huddle } = currentMessage(event, changesOf(room.log.pieces));
  const hasJoined =
    callRoom.value === room.id ||
    huddles.value.get(room.id)?.people.some(({ id }) => id === workspace.user.id);
  return (
    (!isInView && workspace.readSeq(room) >= event.seq) ||
    deleted ||
    (huddle !== undefined && (hasJoined || huddle.ended_ms !== undefined)) ||
    (current !== undefined && !notifies(room, event, workspace.user.id, current, new Date()))
  );
}
