// The address with which the user signs in, and to which a link for a new password goes.

import { useSignal } from "@preact/signals";

import { setEmail } from "../../../core/http/notifications.ts";
import { removeAddress } from "../http.ts";
import { language } from "../../../core/i18n/language.ts";
import { allWords } from "../../../core/i18n/on-demand/words.ts";
import { signInWords } from "../texts/words.ts";
import { confirmFirst } from "../confirmation.ts";
import { methods } from "../state.ts";
import { ConfirmButton } from "../../../ui/confirm.tsx";
import { Failure } from "../../../ui/failure.tsx";
import { useUnsaved } from "../../../ui/unsaved.ts";
import { useRequest } from "../../../ui/use-request.ts";
import { announce } from "../../../ui/announcer.tsx";
import { SubmitButton } from "../../../ui/buttons.tsx";
import { entered, Field } from "../../../ui/field.tsx";
import type { PartProps } from "./section.tsx";

export function Address({ account: { email }, changed }: PartProps) {
  const { address: text, factors } = signInWords.value;
  const { busy, failure, send } = useRequest();
  const canMail = methods.value?.mail === true;
  return (
    <section class="dialog-part">
      <h4>{text.title}</h4>
      <p class="hint">{canMail || email !== undefined ? text.lead : text.noMail}</p>
      {email !== undefined && (
        <div class="sign-in-row">
          <span data-testid="address">{email}</span>
          <ConfirmButton
            action={factors.remove}
            label={factors.removeOne(email)}
            testid="address-remove"
            title={text.removeTitle}
            warning={text.removeWarning}
            isBusy={busy.value}
            run={() => void send(removeAddress, () => changed())}
          />
        </div>
      )}
      <Failure of={failure} />
      {canMail && <NewAddress key={email} label={email === undefined ? text.add : text.change} />}
    </section>
  );
}

function NewAddress({ label }: { label: string }) {
  const { notifications } = allWords.value;
  const { busy, failure, send, refuse } = useRequest({ bad_request: notifications.emailWrong });
  const { form, saved } = useUnsaved();
  const mailed = useSignal<string | undefined>(undefined);
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const email = entered(event, "email");
    if (!email.includes("@")) return refuse(notifications.emailWrong);
    void send(
      // Without a confirmed session, the address would only get mails about unread messages.
      () => confirmFirst().then(() => setEmail({ email, language: language.value })),
      () => {
        saved();
        mailed.value = notifications.emailSent(email);
        announce(mailed.value);
      },
    );
  };
  return (
    <form ref={form} class="sign-in-form" noValidate onSubmit={submit}>
      <Field
        label={label}
        testid="address-new"
        name="email"
        type="email"
        autocomplete="email"
        hint={mailed.value ?? signInWords.value.address.hint}
        failure={failure.value}
      />
      <SubmitButton class="button-small" testid="address-save" isBusy={busy.value}>
        {notifications.emailConfirm}
      </SubmitButton>
    </form>
  );
}
