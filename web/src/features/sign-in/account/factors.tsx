// The user's second factors: the authenticator app, passkeys, and the recovery codes for both.

import { useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";

import type { TotpOffer } from "../../../generated/api.ts";
import * as routes from "../http.ts";
import { signInWords } from "../texts/words.ts";
import { newCid } from "../../../core/store/session.ts";
import { makeSecret } from "../../../core/store/secret.ts";
import { ConfirmButton } from "../../../ui/confirm.tsx";
import { Dialog } from "../../../ui/dialog.tsx";
import { Failure } from "../../../ui/failure.tsx";
import { useRequest } from "../../../ui/use-request.ts";
import { SubmitButton } from "../../../ui/buttons.tsx";
import { shortDate } from "../../../ui/dates.ts";
import { entered, Field } from "../../../ui/field.tsx";
import { tell } from "../../../ui/toast.tsx";
import { AppSetup } from "../app-setup.tsx";
import { createPasskey, hasPasskeys } from "../passkey.ts";
import type { PartProps } from "./section.tsx";

const PASSKEYS_MAX = 20;
const PASSKEY_NAME_CHARS_MAX = 64;
const FEW_CODES = 2;

export function App({ account, changed }: PartProps) {
  const text = signInWords.value.app;
  const { busy, failure, send } = useRequest();
  const offer = useSignal<TotpOffer | undefined>(undefined);
  const show = (next?: TotpOffer) => {
    offer.value = next;
  };
  const added = (codes: string[]) => {
    show();
    tell(text.added);
    changed(codes);
  };
  return (
    <section class="dialog-part">
      <h4>{text.title}</h4>
      {account.totp ? (
        <div class="sign-in-row">
          <span data-testid="app-on">{text.isOn}</span>
          <RemoveFactor
            account={account}
            changed={changed}
            name={text.title}
            testid="app-remove"
            title={text.removeTitle}
            warning={text.removeWarning}
            remove={routes.removeTotp}
          />
        </div>
      ) : (
        <>
          <p class="hint">{text.lead}</p>
          <button
            type="button"
            class="button button-small"
            data-testid="app-set-up"
            aria-disabled={busy.value}
            onClick={() => void send(routes.offerTotp, show)}
          >
            {text.setUp}
          </button>
        </>
      )}
      <Failure of={failure} />
      {offer.value !== undefined && (
        <Dialog title={text.title} close={() => show()}>
          <AppSetup offer={offer.value} added={added} />
        </Dialog>
      )}
    </section>
  );
}

export function Passkeys({ account, changed }: PartProps) {
  const text = signInWords.value.passkeys;
  const { busy, failure, send, refuse } = useRequest({
    bad_request: text.refused,
    wrong_credentials: text.refused,
    too_large: text.refused,
  });
  const form = useRef<HTMLFormElement>(null);
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    // The device would keep a passkey that the server then refuses.
    if (account.passkeys.length >= PASSKEYS_MAX) return refuse(text.full(PASSKEYS_MAX));
    const name = entered(event, "passkey") || text.unnamed;
    void send(
      () => createPasskey(name),
      (codes) => {
        form.current?.reset();
        tell(text.added);
        changed(codes);
      },
    );
  };
  return (
    <section class="dialog-part">
      <h4>{text.title}</h4>
      <p class="hint">{hasPasskeys() ? text.lead : text.unavailable}</p>
      <ul>
        {account.passkeys.map(({ id, name, created_ms, used_ms }) => (
          <li key={id} class="sign-in-row" data-testid="passkey">
            <span class="browse-name">
              <bdi>{name}</bdi>
              <span class="browse-members">
                {text.created(shortDate(created_ms))}
                {used_ms !== undefined && ` · ${text.used(shortDate(used_ms))}`}
              </span>
            </span>
            <RemoveFactor
              account={account}
              changed={changed}
              name={name}
              testid="passkey-remove"
              title={text.removeTitle(name)}
              warning={text.removeWarning}
              remove={() => routes.removePasskey(id)}
            />
          </li>
        ))}
      </ul>
      {hasPasskeys() && (
        <form ref={form} class="sign-in-form" noValidate onSubmit={submit}>
          <Field
            label={text.name}
            testid="passkey-name"
            name="passkey"
            placeholder={text.example}
            maxLength={PASSKEY_NAME_CHARS_MAX}
          />
          <SubmitButton class="button-small" testid="passkey-add" isBusy={busy.value}>
            {text.add}
          </SubmitButton>
          <Failure of={failure} />
        </form>
      )}
    </section>
  );
}

export function Recovery({ account, changed }: PartProps) {
  const text = signInWords.value.recovery;
  const { busy, failure, send } = useRequest();
  if (countFactors(account) === 0) return null;
  return (
    <section class="dialog-part">
      <h4>{text.title}</h4>
      <div class="sign-in-row">
        <span class={account.recovery_codes <= FEW_CODES ? "hint-error" : ""} data-testid="recovery-left">
          {text.left(account.recovery_codes)}
        </span>
        <ConfirmButton
          action={text.renew}
          testid="recovery-renew"
          title={text.renewTitle}
          warning={text.renewWarning}
          isBusy={busy.value}
          run={() =>
            void send(() => routes.renewRecoveryCodes({ cid: newCid(), secret: makeSecret() }), changed)
          }
        />
      </div>
      <Failure of={failure} />
    </section>
  );
}

interface RemoveFactorProps extends PartProps {
  name: string;
  testid: string;
  title: string;
  warning: string;
  remove(): Promise<void>;
}

function RemoveFactor({ account, changed, name, testid, title, warning, remove }: RemoveFactorProps) {
  const text = signInWords.value.factors;
  const { busy, failure, send, refuse } = useRequest({ forbidden: text.last });
  const isLast = countFactors(account) === 1;
  const mustStay = isLast && account.second_factor_required;
  const removed = () => {
    tell(text.removed);
    changed();
  };
  return (
    <>
      <ConfirmButton
        action={text.remove}
        label={text.removeOne(name)}
        testid={testid}
        title={title}
        warning={mustStay ? undefined : isLast ? `${warning} ${text.lastWarning}` : warning}
        isBusy={busy.value}
        run={() => (mustStay ? refuse(text.last) : void send(remove, removed))}
      />
      <Failure of={failure} />
    </>
  );
}

function countFactors({ totp, passkeys }: PartProps["account"]): number {
  return Number(totp) + passkeys.length;
}
