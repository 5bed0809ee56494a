// The form in which an admin grants permissions to a bot.

import { useSignal } from "@preact/signals";

import { setBotPermissions } from "../../core/http/administration.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import type { BotEntry, BotPermission } from "../../generated/api.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { Failure } from "../../ui/failure.tsx";
import { CheckField } from "../../ui/labelled-controls.tsx";
import { tell } from "../../ui/toast.tsx";
import { useUnsaved } from "../../ui/unsaved.ts";
import { useRequest } from "../../ui/use-request.ts";
import { botWords } from "./texts/words.ts";

const PERMISSIONS: readonly BotPermission[] = [
  "public_rooms",
  "people",
  "email_addresses",
  "manage_rooms",
  "notify_everyone",
];

export function describePermissions(granted: readonly string[] = []): string {
  const text = administration.value.botPermissions;
  const names = PERMISSIONS.filter((one) => granted.includes(one)).map((one) => text.names[one]);
  return names.length === 0 ? text.none : text.granted(names.join(" · "));
}

export function BotPermissions({ bot, close }: { bot: BotEntry; close(): void }) {
  const text = administration.value.botPermissions;
  const { account } = allWords.value.people;
  const granted = useSignal<readonly BotPermission[]>(bot.permissions ?? []);
  const { form, saved } = useUnsaved();
  const { busy, failure, send } = useRequest({ not_found: botWords.value.gone });
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    void send(
      () => setBotPermissions(bot.id, granted.value),
      () => {
        saved();
        tell(account.saved);
        close();
      },
    );
  };
  return (
    <form ref={form} class="bot-settings" aria-label={text.of(bot.name)} onSubmit={submit}>
      <fieldset>
        <legend>{text.title}</legend>
        <p class="hint">{text.lead}</p>
        {PERMISSIONS.map((permission) => (
          <CheckField
            key={permission}
            label={text.names[permission]}
            hint={text.hints[permission]}
            testid={`bot-permission-${permission}`}
            isChecked={granted.value.includes(permission)}
            change={(isChecked) => {
              const others = granted.value.filter((one) => one !== permission);
              granted.value = isChecked ? [...others, permission] : others;
            }}
          />
        ))}
      </fieldset>
      <Failure of={failure} />
      <div class="dialog-actions">
        <button type="button" class="button" onClick={close}>
          {allWords.value.cancel}
        </button>
        <SubmitButton class="button-primary" testid="bot-permissions-save" isBusy={busy.value}>
          {account.save}
        </SubmitButton>
      </div>
    </form>
  );
}
