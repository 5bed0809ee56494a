// Explains why a room's controls would reject a new message, while its text is still in the field.

import { words } from "../../core/i18n/language.ts";
import type { Names } from "../../core/markdown/mentions.ts";
import { mayMentionRoom, mayPost } from "../../core/store/room-controls.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import type { Me } from "../../generated/api.ts";
import { mentionedIn } from "../mentions/mentioned.ts";
import { mentionWords } from "../mentions/texts/words.ts";

export function objectionTo(
  text: string,
  names: Names,
  me: Pick<Me, "id" | "role">,
  room: Pick<RoomSync, "controls" | "managers">,
  inThread: boolean,
): string | undefined {
  if (!mayPost(me, room, inThread)) return words.value.composer.restricted;
  if (mayMentionRoom(me, room)) return undefined;
  const mention = mentionedIn(text, names).find(
    (part) => part.kind === "person" && (part.user ?? part.group) === undefined,
  );
  return mention && mentionWords.value.restricted(mention.text);
}
