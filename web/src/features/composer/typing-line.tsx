// "Ann is typing…" above the composer. Loaded on demand.

import { useEffect, useRef } from "preact/hooks";

import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { RoomSync } from "../../core/sync/room-sync.ts";
import { announce } from "../../ui/announcer.tsx";
import "./typing.css";
import { labelledName } from "../../ui/guest-label.tsx";
import { useWorkspace } from "../../ui/use-workspace.ts";

/** Covers free space at the end of the history, so that no message moves when it appears. */
export function TypingLine({ room }: { room: RoomSync }) {
  const workspace = useWorkspace();
  const people = workspace.activity.value?.typingIn(room.id) ?? [];
  const text = sentenceOf(people.map((person) => labelledName(workspace, person)));
  const is_empty = people.length === 0;
  const announced = useRef("");
  useEffect(() => {
    // Announced only when the first user starts typing, not for each further one.
    if (is_empty) announced.current = "";
    else if (announced.current === "") announce((announced.current = text));
  }, [is_empty]);
  return (
    <p class="typing" data-testid="typing" data-quiet={is_empty} dir="auto">
      {text}
    </p>
  );
}

function sentenceOf([first, second, third]: readonly string[]): string {
  const text = allWords.value.people.typing;
  if (first === undefined) return "";
  if (second === undefined) return text.person(first);
  return third === undefined ? text.pair({ first, second }) : text.several;
}
