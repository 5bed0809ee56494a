// The address of the team's service for calls.

import { useSignal } from "@preact/signals";

import { administration } from "../../core/i18n/administration/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { changeTeam } from "../../core/store/team.ts";
import { SubmitButton } from "../../ui/buttons.tsx";
import { Field } from "../../ui/field.tsx";
import { tell } from "../../ui/toast.tsx";
import { useRequest } from "../../ui/use-request.ts";

export function CallAddress({ saved }: { saved: string }) {
  const text = administration.value.calls;
  const { account } = allWords.value.people;
  // Until the user types, the field follows what other admins save.
  const typed = useSignal<string | undefined>(undefined);
  const { busy, failure, send } = useRequest({ bad_request: text.refused });
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const sent = typed.value;
    void send(
      () => changeTeam({ call_url: (sent ?? saved).trim() }),
      () => {
        if (typed.value === sent) typed.value = undefined;
        tell(account.saved);
      },
    );
  };
  return (
    <form class="dialog-part" noValidate onSubmit={submit}>
      <Field
        label={text.address}
        testid="call-address"
        inputMode="url"
        autocapitalize="off"
        spellcheck={false}
        placeholder="https://meet.example.org"
        value={typed.value ?? saved}
        onInput={(event) => {
          typed.value = event.currentTarget.value;
        }}
        hint={text.hint}
        failure={failure.value}
      >
        <SubmitButton testid="call-address-save" isBusy={busy.value}>
          {account.save}
        </SubmitButton>
      </Field>
    </form>
  );
}
