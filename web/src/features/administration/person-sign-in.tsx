// How a person signs in, and what an admin can do to let them back in.

import { useRef } from "preact/hooks";

import type { PersonEntry } from "../../generated/api.ts";
import * as routes from "../../core/http/administration.ts";
import { administration } from "../../core/i18n/administration/words.ts";
import { allWords } from "../../core/i18n/on-demand/words.ts";
import { tell } from "../../ui/toast.tsx";
import { ConfirmButton } from "../../ui/confirm.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Failure } from "../../ui/failure.tsx";
import { useLoaded, useRequest } from "../../ui/use-request.ts";
import { PasswordReset } from "./password-reset.tsx";

export function PersonSignIn({ person, close }: { person: PersonEntry; close(): void }) {
  const text = administration.value.access;
  const { id, name } = person;
  const { found, failure: loadFailure, reload } = useLoaded(() => routes.personSignIn(id));
  const { busy, failure, send } = useRequest();
  const list = useRef<HTMLUListElement>(null);
  const remove = async (request: () => Promise<void>, done: string) => {
    await send(request, () => {
      // The button disappears with the focus in it.
      list.current?.focus();
      tell(done);
    });
    // Also after a refusal: another admin may have done it meanwhile.
    reload();
  };
  const ways = found.value;
  return (
    <Dialog title={text.title(name)} close={close}>
      <Failure of={loadFailure} />
      {loadFailure.value !== undefined && (
        <button type="button" class="button button-small" onClick={reload}>
          {allWords.value.failed.retry}
        </button>
      )}
      {ways?.rejected && <p class="warning">{text.rejected}</p>}
      {ways !== undefined && (
        <>
          <ul ref={list} class="browse-list person-ways" data-testid="person-ways" tabIndex={-1}>
            <li>
              <Way name={text.password} state={ways.has_password ? text.isSet : text.none} />
            </li>
            <li>
              <Way name={text.email} state={ways.email ?? text.none} />
            </li>
            <li>
              <Way name={text.secondFactor} state={ways.has_second_factor ? text.isSet : text.none} />
              {ways.has_second_factor && (
                <ConfirmButton
                  action={text.remove}
                  testid="person-remove-factor"
                  label={text.removeFactor(name)}
                  title={`${text.removeFactor(name)}?`}
                  warning={text.removeWarning}
                  isBusy={busy.value}
                  run={() => void remove(() => routes.clearSecondFactor(id), text.removed)}
                />
              )}
            </li>
            {ways.providers.map((provider) => (
              <li key={provider.id}>
                <Way name={provider.name} state={text.linked} />
                <ConfirmButton
                  action={text.unlink}
                  testid="person-unlink"
                  label={text.unlinkOne({ name, provider: provider.name })}
                  title={`${text.unlinkOne({ name, provider: provider.name })}?`}
                  warning={text.unlinkWarning}
                  isBusy={busy.value}
                  run={() => void remove(() => routes.unlinkProvider(id, provider.id), text.unlinked)}
                />
              </li>
            ))}
          </ul>
          <Failure of={failure} />
          <PasswordReset person={person} ways={ways} changed={reload} />
        </>
      )}
    </Dialog>
  );
}

function Way({ name, state }: { name: string; state: string }) {
  return (
    <span class="browse-name">
      <bdi>{name}</bdi> <span class="browse-members">{state}</span>
    </span>
  );
}
