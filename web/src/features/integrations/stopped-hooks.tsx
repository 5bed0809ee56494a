// Names the incoming webhooks that are suspended when their creator loses a right.

import type { VNode } from "preact";

import { listOf } from "../../core/i18n/language.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { HookEntry, Person, RoomId } from "../../generated/api.ts";
import { hooks } from "./hooks-http.ts";

/** The working webhooks of these people. A webhook's entry has only its creator's name, which is unique. */
export async function hooksBy(people: readonly Person[], room?: RoomId): Promise<HookEntry[]> {
  const names = new Set(people.map(({ name }) => name));
  return (await hooks(room)).filter((hook) => !hook.suspended && names.has(hook.created_by));
}

export function StoppedHooks({ stopped }: { stopped: readonly HookEntry[] }): VNode | null {
  if (stopped.length === 0) return null;
  const names = stopped.map((hook) => (hook.room_name ? `${hook.name} (#${hook.room_name})` : hook.name));
  return (
    <p class="warning" data-testid="stopped-hooks">
      {allWords.value.hooks.stopWarning(listOf(names))}
    </p>
  );
}
