// Tells the writer, above the message field, which mentions have notified no one.

import { useEffect, useLayoutEffect, useState } from "preact/hooks";

import { words } from "../../core/i18n/language.ts";
import { confirmGuests } from "../guests/confirm-guests.ts";
import { mentionWords } from "./texts/words.ts";
import { dismissNotices, type MentionNotice, mentionNotices } from "./mention-notices.ts";
import { isThreadOpen } from "../../ui/navigation/view-state.ts";
import { changesOf } from "../../core/sync/current-message.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";
import { announce } from "../../ui/announcer.tsx";
import { IconButton } from "../../ui/buttons.tsx";
import { CloseIcon } from "../../ui/icons.tsx";
import { reasonOf } from "../../ui/attempt.ts";
import { type Seq, threadOf } from "../../core/protocol/event.ts";
import "./mentions.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import { explain, type Remedy } from "./notice-text.ts";

/** Older ones appear when these are dismissed. */
const SHOWN_MAX = 3;
/** A notice that was shown this long goes with the next message. A fast writer may not have seen it before. */
const READING_MS = 10_000;

/** When a notice last sent its reply, which is no sign that the writer has passed over the others. */
let repliedMs = 0;

interface NoticesProps {
  room: RoomSync;
  /** The message that started the thread, if the field is that of a thread. */
  thread: Seq | undefined;
  /** Moves the focus from a notice that disappears to the field. */
  leave(): void;
}

export function MentionNotices({ room, thread, leave }: NoticesProps) {
  const here = mentionNotices.value.filter(
    ({ room: id, message }) => id === room.id && (thread === undefined || threadOf(message) === thread),
  );
  if (here.length === 0) return null;
  const changes = changesOf(room.log.pieces);
  const shown = here.filter(
    ({ message }) => !changes.get(message.seq)?.some(({ kind }) => kind === "deleted"),
  );
  // The field of the room also has the notices of its threads, unless their own field shows them.
  const own = shown.filter(
    ({ message }) => thread !== undefined || !isThreadOpen(room.id, threadOf(message)),
  );
  return (
    <>
      {own.slice(-SHOWN_MAX).map((notice) => (
        <Notice key={notice.id} room={room} notice={notice} leave={leave} />
      ))}
    </>
  );
}

function Notice({ room, notice, leave }: Omit<NoticesProps, "thread"> & { notice: MentionNotice }) {
  const workspace = useWorkspace();
  const text = mentionWords.value.notice;
  const { busy, failure, send, refuse } = useRequest();
  const { sentence, remedies = [] } = explain(workspace, room, notice);
  useEffect(() => announce(sentence), []);

  const dismiss = () => dismissNotices(({ id }) => id === notice.id);
  const [shownMs] = useState(Date.now);
  const isPassedOver = workspace.outbox.value.some(
    ({ stored }) => stored.room === room.id && stored.written_ms > Math.max(shownMs, repliedMs) + READING_MS,
  );
  useLayoutEffect(() => {
    if (isPassedOver) dismiss();
  }, [isPassedOver]);
  // Neither joining a room nor an edit notifies anyone, so a reply does it.
  const apply = async ({ people = [], mentions = [], addsMembers }: Remedy) => {
    const nameOf = (id: number) => workspace.named({ id, name: "" }).name;
    const mentioned = [...mentions];
    const failed: number[] = [];
    let reason = "";
    for (const id of addsMembers ? await confirmGuests(workspace, room, people) : people) {
      try {
        if (addsMembers) await workspace.engine.addMember(room.id, id);
        mentioned.push(`@${nameOf(id)}`);
      } catch (error) {
        failed.push(id);
        reason = text.notAdded({ name: nameOf(id), reason: reasonOf(error) });
      }
    }
    repliedMs = Date.now();
    if (mentioned.length > 0)
      await workspace.engine.send(room.id, text.reply(mentioned.join(", ")), threadOf(notice.message));
    if (failed.length === 0) return dismiss();
    refuse(reason);
    // Another attempt must not notify the others twice.
    const rest = { ...notice, unreached: { kind: "outside", people: failed } } as const;
    mentionNotices.value = mentionNotices.peek().map((one) => (one.id === notice.id ? rest : one));
  };
  const isOffered = remedies.length > 0 && !room.archived;
  return (
    <section class="field-note" data-testid="mention-notice" aria-label={text.label}>
      <div class="field-note-content">
        <p data-testid="mention-notice-text">{sentence}</p>
        {isOffered &&
          remedies.map((remedy) => (
            <button
              key={remedy.label}
              type="button"
              class="button button-small"
              data-testid="mention-remedy"
              aria-disabled={busy.value}
              onClick={() => {
                leave();
                void send(() => apply(remedy));
              }}
            >
              {remedy.label}
            </button>
          ))}
        <small class="mention-notice-hint">
          {text.label} {isOffered && `· ${text.byReply}`}{" "}
          {isOffered && remedies[0]?.addsMembers && room.kind === "private" && text.readsAll}
        </small>
        <Failure of={failure} />
      </div>
      <IconButton
        label={words.value.close}
        onClick={() => {
          leave();
          dismiss();
        }}
      >
        <CloseIcon />
      </IconButton>
    </section>
  );
}
