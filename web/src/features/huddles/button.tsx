// The button in a room's header that starts or joins a huddle, and shows who is in it.

import { listOf } from "../../core/i18n/language.ts";
import type { RoomId } from "../../core/protocol/event.ts";
import { callRoom, huddles } from "../../core/store/huddles.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { IconButton } from "../../ui/buttons.tsx";
import { HeadphonesIcon } from "../../ui/icons.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";
import "./button.css";
import { joinHuddle } from "./join.ts";
import { huddleWords } from "./texts/words.ts";

const FACES_MAX = 3;

export function HuddleButton({ room }: { room: RoomId }) {
  const workspace = useWorkspace();
  const text = huddleWords.value;
  const people = huddles.value.get(room)?.people ?? [];
  const isJoined = callRoom.value === room;
  const action = isJoined ? text.show : people.length > 0 ? text.join : text.start;
  return (
    <IconButton
      class="huddle-button"
      testid="huddle-button"
      data-state={isJoined ? "joined" : people.length > 0 ? "running" : "none"}
      label={people.length > 0 ? `${action} (${listOf(people.map(({ name }) => name))})` : action}
      // The second click of a double click would expand the huddle.
      onClick={(event) => event.detail < 2 && void joinHuddle(workspace, room)}
    >
      <HeadphonesIcon />
      {people.length > 0 && (
        <>
          <span class="avatars only-wide">
            {people.slice(0, FACES_MAX).map(({ id, name }) => (
              <Avatar key={id} id={id} name={name} colour={workspace.colourOf(id)} small />
            ))}
          </span>
          <span data-count={people.length} />
        </>
      )}
    </IconButton>
  );
}
