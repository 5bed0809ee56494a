// A webhook or a slash command in a list, with the button that deletes it.

import { deleteHook } from "./hooks-http.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useRequest } from "../../ui/use-request.ts";

interface HookRowProps {
  hook: { id: number; name: string; suspended?: boolean };
  /** Where it posts or listens. */
  note: string;
  onDeleted(): void;
}

export function HookRow({ hook, note, onDeleted }: HookRowProps) {
  const text = allWords.value.hooks;
  const { failure, send } = useRequest();
  return (
    <li data-hook={hook.name}>
      <span class="people-name">
        {hook.name} <span class="hint">{note}</span>
        {hook.suspended === true && <span class="hint hint-error hook-state">{text.suspended}</span>}
      </span>
      <ConfirmButton
        action={text.remove}
        testid="hook-delete"
        label={text.removeOne(hook.name)}
        title={`${text.removeOne(hook.name)}?`}
        warning={text.removeWarning}
        run={() => void send(() => deleteHook(hook.id), onDeleted)}
      />
      <Failure of={failure} />
    </li>
  );
}
