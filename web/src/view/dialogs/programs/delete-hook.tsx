// Deletes a webhook or a slash command, after a question.

import { deleteHook } from "../../../http/hooks.ts";
import { words } from "../../../i18n/language.ts";
import { ConfirmButton } from "../confirm.tsx";
import { Failure } from "../failure.tsx";
import { useRequest } from "../use-request.ts";

interface DeleteHookProps {
  hook: { id: number; name: string };
  reload(): void;
}

export function DeleteHook({ hook, reload }: DeleteHookProps) {
  const text = words.value.hooks;
  const { failure, send } = useRequest();
  return (
    <>
      <ConfirmButton
        action={text.remove}
        testid="hook-delete"
        label={text.removeOne(hook.name)}
        title={`${text.removeOne(hook.name)}?`}
        warning={text.removeWarning}
        run={() => void send(() => deleteHook(hook.id), reload)}
      />
      <Failure of={failure} />
    </>
  );
}
