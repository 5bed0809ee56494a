// What programs said to this user alone, above the message field. Loaded on demand.

import { useLayoutEffect, useRef } from "preact/hooks";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import { plainText } from "../../core/markdown/plain-text.ts";
import { dismissNote, type PrivateNote, private_notes } from "../../core/store/private-notes.ts";
import { isThreadOpen, panel } from "../../ui/navigation/view-state.ts";
import type { RoomId, Seq } from "../../core/protocol/event.ts";
import { announce } from "../../ui/announcer.tsx";
import { IconButton } from "../../ui/buttons.tsx";
import { CloseIcon } from "../../ui/icons.tsx";
import { withEmojiPictures } from "../../ui/images.tsx";
import { isTouch } from "../../ui/typing-hand.ts";
import { Content } from "../blocks/message-content.tsx";
import "./private-notes.css";
import { composerField } from "../../ui/composer-field.ts";

/** Screen readers hear each version of a note once, not whenever its room is opened. */
const announced = new WeakSet<PrivateNote>();

export function PrivateNotes({ room, thread }: { room: RoomId; thread: Seq | undefined }) {
  const notes = private_notes.value.filter((note) => note.room === room);
  return (
    <div class="private-notes">
      {notes.map((note) => {
        if (note.thread === thread) return <Note key={note.id} note={note} />;
        // Nothing else in the room would tell that a closed thread has a note.
        if (thread !== undefined || note.thread === undefined || isThreadOpen(room, note.thread)) return null;
        return <InThread key={note.id} note={note} thread={note.thread} />;
      })}
    </div>
  );
}

function Note({ note }: { note: PrivateNote }) {
  const text = allWords.value.programs;
  const { room, name, emoji = "", body, blocks, proof, reason } = note;
  const section = useNote(note);
  return (
    <section ref={section} class="private-note" data-testid="private-note" aria-label={text.onlyYou} tabIndex={-1}>
      <header>
        <span dir="auto">
          {withEmojiPictures(emoji, (plain) => !plain.startsWith(":") && plain)} <strong>{name}</strong>
        </span>
        <span class="hint">{text.onlyYou}</span>
        <Dismiss note={note} />
      </header>
      <Content body={body} blocks={blocks} origin={{ room, proof, bot: name }} />
      {reason !== undefined && <p class="hint">{reason}</p>}
    </section>
  );
}

function InThread({ note, thread }: { note: PrivateNote; thread: Seq }) {
  const text = allWords.value.programs;
  const section = useNote(note);
  return (
    <section ref={section} class="private-note private-note-elsewhere" data-testid="note-in-thread">
      <p class="hint">{text.inThread(note.name)}</p>
      <button
        type="button"
        class="button button-small"
        onClick={() => {
          panel.value = { kind: "thread", room: note.room, seq: thread };
        }}
      >
        {text.openThread}
      </button>
      <Dismiss note={note} />
    </section>
  );
}

function Dismiss({ note }: { note: PrivateNote }) {
  return (
    <IconButton label={allWords.value.close} testid="dismiss-note" onClick={() => dismissNote(note.id)}>
      <CloseIcon />
    </IconButton>
  );
}

/** Makes a new note seen and heard, and passes the focus on when the note goes. Returns its reference. */
function useNote(note: PrivateNote) {
  const section = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    if (announced.has(note)) return;
    announced.add(note);
    announce(`${note.name}, ${allWords.value.programs.onlyYou}: ${plainText(note.body)}`);
  }, [note]);
  useLayoutEffect(() => {
    const element = section.current;
    if (element === null) return undefined;
    // Not while the user acts on an earlier note, whose controls would move away.
    if (!element.parentElement?.matches(":focus-within")) element.scrollIntoView({ block: "nearest" });
    return () => {
      if (element.matches(":focus-within") && !isTouch()) composerField(element)?.focus();
    };
  }, []);
  return section;
}
