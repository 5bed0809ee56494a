// The providers and directories of the team, and which of them the user's account is linked to.

import { useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";

import type { ProviderName } from "../../../generated/api.ts";
import { linkDirectory, unlinkProvider } from "../http.ts";
import { words } from "../../../core/i18n/language.ts";
import { signInWords } from "../texts/words.ts";
import { goToProvider } from "../provider-trip.ts";
import { newCid } from "../../../core/store/session.ts";
import { methods } from "../state.ts";
import { ConfirmButton } from "../../../ui/confirm.tsx";
import { Dialog } from "../../../ui/dialog.tsx";
import { Failure } from "../../../ui/failure.tsx";
import { useRequest } from "../../../ui/use-request.ts";
import { SubmitButton } from "../../../ui/buttons.tsx";
import { entered, Field } from "../../../ui/field.tsx";
import { PasswordField } from "../../../ui/password-field.tsx";
import { tell } from "../../../ui/toast.tsx";
import type { PartProps } from "./section.tsx";

export function LinkedAccounts({ account, changed }: PartProps) {
  const text = signInWords.value.providers;
  // A linked provider may have been turned off since.
  const all = new Map(
    [...(methods.value?.providers ?? []), ...account.providers].map((one) => [one.id, one]),
  );
  if (all.size === 0) return null;
  return (
    <section class="dialog-part">
      <h4>{text.title}</h4>
      <p class="hint">{text.lead}</p>
      <ul>
        {[...all.values()].map((provider) => (
          <Row
            key={provider.id}
            provider={provider}
            isLinked={account.providers.some(({ id }) => id === provider.id)}
            isManaged={account.managed_by?.includes(provider.id) ?? false}
            changed={changed}
          />
        ))}
      </ul>
    </section>
  );
}

function Row({
  provider,
  isLinked,
  isManaged,
  changed,
}: {
  provider: ProviderName;
  isLinked: boolean;
  isManaged: boolean;
  changed(): void;
}) {
  const { providers: text, first, results } = signInWords.value;
  const { id, name, kind } = provider;
  const { busy, failure, send } = useRequest({ forbidden: text.last, bad_request: first.noAddress });
  const isAsking = useSignal(false);
  const close = () => {
    isAsking.value = false;
  };
  const done = (report: string) => {
    close();
    tell(report);
    changed();
  };
  const link = () => {
    if (kind === "directory") isAsking.value = true;
    else void send(() => goToProvider(id, "link"));
  };
  const unlink = () =>
    void send(
      () => unlinkProvider(id),
      () => done(text.unlinked),
    );
  return (
    <li class="sign-in-row" data-testid="linked-account" data-linked={isLinked}>
      <span class="browse-name">
        <bdi>{name}</bdi>
        <span class="browse-members">{isLinked ? text.linked : text.notLinked}</span>
        {isManaged && <span class="browse-members">{text.managed}</span>}
      </span>
      {!isManaged && (
        <ConfirmButton
          action={isLinked ? text.unlink : text.link}
          label={isLinked ? text.unlinkOne(name) : text.linkOne(name)}
          testid={isLinked ? "provider-unlink" : "provider-link"}
          title={text.unlinkTitle(name)}
          warning={isLinked ? text.unlinkWarning : undefined}
          isBusy={busy.value}
          run={isLinked ? unlink : link}
        />
      )}
      <Failure of={failure} />
      {isAsking.value && (
        <Dialog title={text.linkOne(name)} close={close}>
          <DirectoryForm directory={provider} linked={() => done(results.linked)} />
        </Dialog>
      )}
    </li>
  );
}

function DirectoryForm({ directory, linked }: { directory: ProviderName; linked(): void }) {
  const { providers: text, results } = signInWords.value;
  const { busy, failure, send, refuse } = useRequest({ name_taken: results.taken });
  const field = useRef<HTMLInputElement>(null);
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const [name, password] = [entered(event, "username"), field.current?.value ?? ""];
    if (name === "" || password === "") refuse(words.value.errors.wrong_credentials);
    else void send(() => linkDirectory(directory.id, { cid: newCid(), name, password }), linked);
  };
  return (
    <form noValidate onSubmit={submit}>
      <Field
        label={text.name(directory.name)}
        testid="directory-name"
        name="username"
        autocomplete="username"
        autocapitalize="none"
        spellcheck={false}
        data-autofocus
      />
      <PasswordField
        field={field}
        name="password"
        label={text.password(directory.name)}
        failure={failure.value}
        is_new={false}
        testid="directory-password"
      />
      <div class="dialog-actions">
        <SubmitButton class="button-primary" testid="directory-submit" isBusy={busy.value}>
          {text.link}
        </SubmitButton>
      </div>
    </form>
  );
}
