// A message in short, which opens its room at that place.

import type { File } from "../../generated/api.ts";
import { words } from "../../core/i18n/language.ts";
import { laterWords } from "./texts/words.ts";
import { plainText } from "../../core/markdown/plain-text.ts";
import { showMessage } from "../../ui/navigation/route.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { dayName, fullDate, timeOfDay } from "../../ui/dates.ts";
import { withEmojiPictures } from "../../ui/images.tsx";
import "./later.css";
import { useWorkspace } from "../../ui/use-workspace.ts";
import type { Found } from "./use-message.ts";

const TEXT_CHARS_MAX = 200;

export function excerpt({ body, files = [] }: { body: string; files?: readonly File[] }): string {
  const parts = [plainText(body, TEXT_CHARS_MAX), ...files.map(({ name }) => `📎 ${name}`)];
  return parts.filter((part) => part !== "").join(" ");
}

export function MessageLink({ found }: { found: Found }) {
  const workspace = useWorkspace();
  if (typeof found === "string") {
    const { unavailable, notLoaded } = laterWords.value;
    return (
      <p class="later-missing" data-testid="later-missing" data-state={found}>
        {{ loading: words.value.loading, failed: notLoaded, gone: unavailable }[found]}
      </p>
    );
  }
  const { event, current } = found;
  const author = workspace.authorOf(event);
  const room = workspace.room(found.room);
  return (
    <button
      type="button"
      class="later-message"
      data-testid="later-message"
      onClick={() => showMessage(found.room, event.seq)}
    >
      <Avatar {...author} colour={workspace.colourOf(author.id)} />
      <span class="later-about">
        <b dir="auto">{author.name}</b>
        {room !== undefined && room.kind !== "direct" && <span>{workspace.titleOf(room)}</span>}
        <time dateTime={new Date(event.ts).toISOString()} title={fullDate(event.ts)}>
          {dayName(event.ts)}, {timeOfDay(event.ts)}
        </time>
      </span>
      <span class="later-text" dir="auto">
        {withEmojiPictures(excerpt(current))}
      </span>
    </button>
  );
}
