// The button below the message field that creates a poll.

import type { RoomId, Seq } from "../../core/protocol/event.ts";
import { IconButton } from "../../ui/buttons.tsx";
import { icon } from "../../ui/icons.tsx";
import { openPollDialog } from "./open-dialog.ts";
import { pollWords } from "./texts/words.ts";

const PollIcon = icon("M5 16v-5M10 16V4M15 16V8", 2.2);

export function PollButton({ room, thread }: { room: RoomId; thread: Seq | undefined }) {
  return (
    <IconButton
      label={pollWords.value.form.title}
      testid="composer-poll"
      onClick={() => openPollDialog({ room, thread })}
    >
      <PollIcon />
    </IconButton>
  );
}
