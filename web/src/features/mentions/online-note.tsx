// How many people `@here` would notify, beside its suggestion.

import { useEffect } from "preact/hooks";

import type { UserId } from "../../generated/api.ts";
import { mentionWords } from "./texts/words.ts";
import { useWorkspace } from "../../ui/use-workspace.ts";

/** In a larger room they are not counted: a page can watch 500 people, and the sidebar needs some. */
const COUNTED_MAX = 300;

export function OnlineNote({ members }: { members: readonly UserId[] }) {
  const activity = useWorkspace().activity.value;
  const text = mentionWords.value.completion;
  const isCounted = members.length <= COUNTED_MAX;
  useEffect(() => (isCounted ? activity?.presence.watch(members) : undefined), [activity, members.join()]);
  const states = members.map((id) => activity?.presenceOf(id));
  const isKnown = isCounted && !states.includes(undefined);
  return (
    <span class="completion-note">
      {isKnown ? text.notifies(states.filter((state) => state === "online").length) : text.online}
    </span>
  );
}
