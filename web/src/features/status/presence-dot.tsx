// Beside a user's name: the dot that shows whether the user is online, and the status. Loaded on demand.

import { useEffect } from "preact/hooks";

import type { UserId } from "../../generated/api.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { UserStatus } from "../../ui/user-status.tsx";
import "./presence.css";
import { useWorkspace } from "../../ui/use-workspace.ts";

/** Each state also has a shape and a text, for users who cannot tell the colours apart. */
export function PresenceDot({ id }: { id: UserId }) {
  const workspace = useWorkspace();
  const activity = workspace.activity.value;
  useEffect(() => activity?.presence.watch([id]), [activity, id]);
  const presence = activity?.presenceOf(id);
  const text = presence && allWords.value.people.presence[presence];
  return (
    <>
      <UserStatus id={id} />
      {presence !== undefined && (
        <span class="presence" data-testid="presence" data-presence={presence} title={text}>
          <span class="hidden-visually">, {text}</span>
        </span>
      )}
    </>
  );
}
