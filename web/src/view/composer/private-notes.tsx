// What programs answered to this user alone, above the message field. Loaded on demand.

import { allWords } from "../../i18n/on-demand/words.ts";
import { dismissNote, private_notes } from "../../store/private-notes.ts";
import { IconButton } from "../elements/buttons.tsx";
import { CloseIcon } from "../elements/icons.tsx";
import { withEmojiPictures } from "../elements/pictures.tsx";
import { Body } from "../messages/message-body.tsx";
import "../styles/on-demand/private-notes.css";

export function PrivateNotes({ place }: { place: string }) {
  const text = allWords.value.programs;
  const notes = private_notes.value.filter((note) => note.place === place);
  return (
    <div class="private-notes">
      {notes.map((note) => (
        <section class="private-note" data-testid="private-note" aria-label={text.onlyYou}>
          <header>
            <span dir="auto">
              {withEmojiPictures(note.emoji, (plain) => !plain.startsWith(":") && plain)} <strong>{note.name}</strong>
            </span>
            <span class="hint">{text.onlyYou}</span>
            <IconButton label={allWords.value.close} onClick={() => dismissNote(note)}>
              <CloseIcon />
            </IconButton>
          </header>
          <Body text={note.text} />
          {note.reason !== undefined && <p class="hint">{note.reason}</p>}
        </section>
      ))}
    </div>
  );
}
